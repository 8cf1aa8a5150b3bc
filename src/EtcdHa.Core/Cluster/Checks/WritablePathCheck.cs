using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>
/// Checks that root can write to the installation's directories, and the SSH user to their home directory. It creates and removes a file,
/// because mount options, attributes or security modules can block writes whatever the mode. It writes nothing to the manifest folder,
/// where the kubelet would try to run the file.
/// </summary>
internal sealed class WritablePathCheck : IHostCheck
{
    private const string Home = "~";

    public bool AppliesTo(HostKind kind) => kind == HostKind.Dedicated;

    public bool RunsInPreflight(CheckOptions options) => !options.IsReadOnly;

    public HostQuery Query(CheckSubject subject) => new(DiskSpace.NearestFunction + CheckFunctions.LastLine + $"""
        probe= as= manifests={EtcdTopology.DefaultManifestDirectory}
        {PosixShell.AtExit("[ -z \"$probe\" ] || $as rm -rf -- \"$probe\"")}
        set -- {PosixShell.Join(Paths(subject))}
        {ShellScript.Load("writable-paths.sh")}
        """.ReplaceLineEndings("\n"));

    public IEnumerable<CheckResult> Evaluate(CheckSubject subject, HostAnswer answer)
    {
        string[][] rows = [.. answer.Rows("writable", 2)];
        foreach (string path in Paths(subject).Append(EtcdTopology.DefaultManifestDirectory))
        {
            string resolved = answer.State.Resolve(path);
            if (rows.FirstOrDefault(r => r[1] == path) is { } row)
            {
                yield return ReadResult(resolved, path == Home ? answer.State.User : "root", row[0]) with { Target = resolved };
            }
            else if (path != EtcdTopology.DefaultManifestDirectory)
            {
                yield return Unknown(EtcdHostCheckKind.WritablePath, $"whether {resolved} is writable") with { Target = resolved };
            }
        }
    }

    private static CheckResult ReadResult(string path, string user, string output)
    {
        if (output.Length == 0)
        {
            return Pass(EtcdHostCheckKind.WritablePath, $"{path} is writable");
        }

        string reason = ReachabilityCheck.Reason(output);
        bool isDenied = reason.Contains("denied", StringComparison.OrdinalIgnoreCase)
            || reason.Contains("not permitted", StringComparison.OrdinalIgnoreCase);
        string remedy = isDenied switch
        {
            false => "Remount the file system as writable, or free up space on it. Check with findmnt -T and df.",
            true when user == "root" => "Even root is denied access, because of SELinux, AppArmor or an immutable file attribute. "
                + "Check with ausearch -m avc -ts recent, journalctl -k and lsattr -d.",
            true => "Give the SSH user a home directory that the user owns; kubeadmcfg.yaml is stored there. Check the owner with ls -ld.",
        };
        return Error(EtcdHostCheckKind.WritablePath, $"{user} cannot write to {path}: {reason}", remedy);
    }

    private static string[] Paths(CheckSubject subject) =>
    [
        Home,
        UnixPath.Parent(EtcdTopology.DefaultManifestDirectory),
        subject.Topology.CertificatesDir,
        subject.Topology.DataDir,
        UnixPath.Parent(subject.Kubelet.DropInPath),
        "/var/lib/kubelet",
    ];
}
