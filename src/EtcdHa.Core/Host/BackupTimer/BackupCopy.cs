using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.BackupTimer;

/// <summary>
/// The part of <see cref="BackupScript"/> that copies backups to other storage with the operator's command. A copy has the same layout as a
/// backup on the workstation: the snapshot, and the folder <c>NAME.cluster</c> next to it.
/// </summary>
internal static partial class BackupCopy
{
    /// <summary>The folder that has one subfolder for each backup that the host has not copied yet.</summary>
    public const string QueuePath = "/var/lib/etcdha/copy-queue";

    /// <summary>The file that holds the time of the host's last successful copy, and the error of the last attempt.</summary>
    public const string StatusPath = "/var/lib/etcdha/copy.status";

    /// <summary>The file that holds the output of the last copy command. The output may contain credentials.</summary>
    public const string LogPath = "/var/lib/etcdha/copy.log";

    /// <summary>The backups are kept.</summary>
    public const string Clear = $"rm -rf -- {QueuePath} {StatusPath} {LogPath}";

    /// <summary>Returns the shell functions <c>enqueue</c> and <c>copy_queued</c>, which the backup script calls.</summary>
    public static string Functions(EtcdTopology topology, EtcdMember member, EtcdBackupScheduleSettings schedule)
    {
        if (schedule.Copy is not { } copy)
        {
            return $"enqueue() {{ :; }}\ncopy_queued() {{ {Clear}; }}\n";
        }

        string names = $"\"cluster\": {JsonSerializer.Serialize(topology.ToString())}, \"source\": {JsonSerializer.Serialize(member.Name)}";

        // Only the snapshot is encrypted, so the files beside it must have no secrets.
        EtcdTopology saved = Portable(copy.EncryptionCertificate is null ? topology : SecretVariables.Hide(topology));
        return string.Create(CultureInfo.InvariantCulture, $"""
            queue={QueuePath} copy_status={StatusPath} copy_log={LogPath} copy_timeout={(int)copy.Timeout.TotalSeconds}
            manifest={MemberItems.ManifestPath} manifest_name={PosixShell.Quote(member.Name + ".yaml")}
            json_names={PosixShell.Quote(names)}
            certificate={PosixShell.Quote(copy.EncryptionCertificate ?? "")}
            secret_pattern={PosixShell.Quote(Redaction.Pattern)}
            topology={PosixShell.Quote(TopologyFile.Write(saved with { BackupSchedule = schedule }))}
            {CheckFunction(copy)}{ShellScript.Load("backup-copy.sh")}
            """);
    }

    /// <summary>Returns the sentence, with a leading period, with which a plan shows the copy command; empty if there is none.</summary>
    public static string Describe(EtcdBackupCopySettings? copy) => copy is null ? ""
        : $". Copy each backup {(copy.EncryptionCertificate is null ? "without" : "with")} encryption by running: {copy.Command}";

    /// <summary>Returns a read-only query for the reason why a host cannot copy backups. The result is null if the host can.</summary>
    public static HostQuery<BackupCopyProblem?> Problem(EtcdBackupCopySettings copy) => new(
        CheckFunction(copy) + "copy_problem | sed 's/^/copy-problem|/'\n",
        answer => answer.Rows("copy-problem", 2).Select(row => new BackupCopyProblem(ErrorOf(row[0]), row[1])).FirstOrDefault());

    private static EtcdError ErrorOf(string kind) => kind switch
    {
        "tool" => EtcdError.BackupCopyToolMissing,
        "credentials" => EtcdError.BackupCredentialsInvalid,
        _ => EtcdError.BackupCopyCommandInvalid,
    };

    private static string CheckFunction(EtcdBackupCopySettings copy)
    {
        string?[] tools = ["timeout", copy.EncryptionCertificate is null ? null : "openssl", Program().Match(copy.Command).Groups[1].Value];
        return $"""
            copy_command={PosixShell.Quote(copy.Command)}
            copy_tools={PosixShell.Quote(string.Join(' ', tools.Where(tool => !string.IsNullOrEmpty(tool))))}
            credentials={PosixShell.Quote(copy.CredentialsFile ?? "")}
            {ShellScript.Load("backup-copy-check.sh")}
            """.ReplaceLineEndings("\n");
    }

    // The topology that is saved with each copy. It has no paths of one workstation, so that every operator generates the same script. The
    // script adds the cluster ID and UID, which are unknown at installation. The token is left out, because a restore generates a new one.
    private static EtcdTopology Portable(EtcdTopology topology) => topology with
    {
        ClusterId = null,
        InitialClusterToken = null,
        InitialClusterTokenGenerated = topology.InitialClusterTokenGenerated || topology.InitialClusterToken is not null,
        Ssh = WithoutFiles(topology.Ssh),
        ControlPlane = topology.ControlPlane?.Select(WithoutFiles).ToArray(),
        Members = [.. topology.Members.Select(m => m.Ssh is EtcdSshTarget ssh ? m with { Ssh = WithoutFiles(ssh) } : m)],
    };

    private static T WithoutFiles<T>(T ssh)
        where T : EtcdSshOptions
    {
        EtcdSshOptions options = ssh is EtcdSshTarget target ? target with { ConfigFile = null } : ssh;
        return (T)(options with
        {
            IdentityFile = null,
            CertificateFile = null,
            IdentitiesOnly = null,
            IdentityAgent = null,
            KnownHostsFile = null,
            JumpHost = ssh.JumpHost?.Select(WithoutFiles).ToArray(),
        });
    }

    // Matches the program that a command starts with. A command that starts with an assignment or an expansion does not match.
    [GeneratedRegex(@"\A\s*([A-Za-z0-9_/][A-Za-z0-9_./+-]*)(?:\s+(?![\s(])|\z)")]
    private static partial Regex Program();
}

/// <summary>The reason why a host cannot copy backups to other storage, such as a missing program.</summary>
internal sealed record BackupCopyProblem(EtcdError Id, string Reason);
