using System.Collections;
using System.Globalization;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Spec.Yaml;

namespace EtcdHa.Formatting;

/// <summary>How values look in the views of Views.xml. Not meant for scripts: they have the typed properties.</summary>
public static class Display
{
    private const string Planned = "Plan: ";

    // A property left null takes its value from the topology or from OpenSSH; an empty cell would look like something missing.
    private const string Default = "default";

    /// <summary>A time as etcdctl prints it, with three or four digits: <c>12.1ms</c>, <c>1.23s</c>.</summary>
    public static string Took(TimeSpan time)
    {
        TimeSpan unit = time < TimeSpan.FromSeconds(1) ? TimeSpan.FromMicroseconds(100) : TimeSpan.FromMilliseconds(10);
        return EtcdHealthText.Duration(Math.Round(time / unit) * unit);
    }

    /// <summary>A size as etcdctl prints it: <c>20 kB</c>; empty when it is not known.</summary>
    public static string Bytes(long? bytes) => bytes is { } known ? EtcdHealthText.Size(known) : "";

    /// <summary>A moment as a date in UTC, <c>2027-11-23</c>; empty when it is not known.</summary>
    public static string Date(DateTimeOffset? time) => time?.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture) ?? "";

    /// <summary>A moment to the second, <c>2026-11-26 10:42:27Z</c>; empty when it is not known.</summary>
    public static string Moment(DateTimeOffset? time) => time?.UtcDateTime.ToString("u", CultureInfo.InvariantCulture) ?? "";

    /// <summary>A time as kubeadm's files write it: <c>8760h</c>.</summary>
    public static string Duration(TimeSpan time) => GoDuration.Format(time);

    /// <summary>How many there are.</summary>
    public static int Count(ICollection items) => items.Count;

    /// <summary>Whose journal tells of a run: a member's name, or <c>workstation</c>.</summary>
    public static string Where(EtcdRunJournal run) => run.Member?.Name ?? run.HostName ?? "workstation";

    /// <summary>Whose a certificate is: a member's name, a control plane's host, or <c>workstation</c>.</summary>
    public static string Where(EtcdFoundCertificate certificate) => certificate.Member?.Name ?? certificate.HostName ?? "workstation";

    /// <summary>A measured value with three digits at most behind the point.</summary>
    public static string Measured(EtcdMeasurement row) => row.Value.ToString("0.###", CultureInfo.InvariantCulture);

    /// <summary>Which of PowerShell's styles a value is shown in: Error, Warning, or none for what is as it should be.</summary>
    public static string Tone(object value) => value switch
    {
        false or EtcdCheckSeverity.Error or EtcdPlanStepOutcome.Failed or EtcdRunOutcome.Failed or EtcdRunState.Failed
            or EtcdQuorumVerdict.No or EtcdMemberService.NotServing or EtcdSshHostKeyStatus.Changed or EtcdSshHostKeyStatus.Revoked
            or EtcdSnapshotIntegrity.Invalid or EtcdSnapshotProof.Different or >= EtcdCertificateState.SanMissing
            or >= EtcdMemberState.NotStarted and < EtcdMemberState.NotInTopology or EtcdAlarmKind or >= EtcdDataState.Undecided
            or >= EtcdBackupScheduleState.Stale or EtcdClusterState.NoQuorum or EtcdPhaseOutcome.Failed => "Error",
        EtcdCheckSeverity.Warning or EtcdPlanStepOutcome.Skipped or EtcdRunOutcome.Partial or EtcdRunOutcome.Stopped or EtcdRunState.Stopped
            or EtcdRunState.Interrupted or EtcdQuorumVerdict.Wait or EtcdMemberService.Unknown or EtcdSshHostKeyStatus.Unknown
            or EtcdSshHostKeyStatus.Invalid or EtcdSnapshotIntegrity.Unsealed or EtcdSnapshotProof.NoLongerPossible
            or EtcdSnapshotProof.Unknown or > EtcdCertificateState.Ok or EtcdMemberState.Unknown or > EtcdMemberState.Serving
            or EtcdDataState.Unknown or > EtcdBackupScheduleState.Ok or > EtcdClusterState.Ok => "Warning",
        _ => "",
    };

    /// <summary>The colour of a line of a plan, by the sign it begins with; empty for none.</summary>
    public static string Colour(string line) => line switch
    {
        ['w', 'a', 'r', 'n', 'i', 'n', 'g', ':', ..] or [' ', ' ', '~' or '>' or '!', ' ', ..] => "Yellow",
        [' ', ' ', '+', ' ', ..] or [' ', ' ', ' ', ' ', ' ', ' ', '+', ..] => "Green",
        [' ', ' ', ' ', ' ', ' ', ' ', '-', ..] => "Red",
        _ => line.Contains("QUORUM IS LOST", StringComparison.Ordinal) ? "Red" : "",
    };

    /// <summary>A value, or a list joined by commas; <c>default</c> when it is left to the topology or to OpenSSH.</summary>
    public static string OrDefault(object? value) => value switch
    {
        null => Default,
        string text => text,
        IEnumerable list => Joined(list),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture) ?? "",
    };

    /// <summary>All items of a list, joined by commas. PowerShell itself would show the first four.</summary>
    public static string Joined(IEnumerable? items) => string.Join(", ", items?.Cast<object>() ?? []);

    /// <summary>kubeadm's name of an algorithm, <c>ECDSA-P256</c>; empty when it is none of kubeadm's.</summary>
    public static string Algorithm(EtcdKeyAlgorithm? algorithm) => algorithm?.KubeadmName() ?? "";

    /// <summary>The members with their addresses, <c>infra0=10.0.0.6, infra1=10.0.0.7</c>.</summary>
    public static string Members(EtcdTopology topology) => Joined(topology.Members.Select(m => $"{m.Name}={m.Address}"));

    /// <summary>The image the manifests will name, with the defaults filled in; empty when the Kubernetes version is not known.</summary>
    public static string Image(EtcdTopology topology)
    {
        try
        {
            return EtcdImage.For(topology);
        }
        catch (EtcdTopologyException)
        {
            // A record a script changed by hand: looking at it must not fail; the next cmdlet says what is wrong.
            return "";
        }
    }

    /// <summary>The initial-cluster-token, or what its absence means.</summary>
    public static string Token(EtcdTopology topology) => topology.InitialClusterToken
            ?? (topology.IsTokenGenerated ? "(made up by New-EtcdKubeadmConfig)" : "(none: etcd's constant, etcd-cluster)");

    /// <summary>The SSH settings that are given; <c>default</c> when none is.</summary>
    public static string Ssh(EtcdSshSettings settings)
    {
        (string Name, object? Value)[] all =
        [
            ("user", settings.UserName),
            ("port", settings.Port),
            ("identity", settings.IdentityFile),
            ("certificate", settings.CertificateFile),
            ("identities only", settings.IdentitiesOnly),
            ("agent", settings.IdentityAgent),
            ("known hosts", settings.KnownHostsFile),
            ("host keys", settings.HostKeyPolicy),
            ("timeout", settings.ConnectTimeout is { } timeout ? GoDuration.Format(timeout) : null),
            ("command timeout", settings.CommandTimeout is { } limit ? GoDuration.Format(limit) : null),
            ("sudo", settings.SudoMode),
            ("jump hosts", settings.JumpHost),
            ("weak algorithms", settings.AllowWeakAlgorithms),
        ];
        string given = Joined(all.Where(s => s.Value is not null).Select(s => $"{s.Name} {OrDefault(s.Value)}"));
        return given.Length == 0 ? Default : given;
    }

    /// <summary>What rows of files, checks and differences are grouped by: the member and its host, <c>infra0
    /// (ubuntu@10.0.0.6)</c>.</summary>
    public static string Group(EtcdMemberResult row) => row switch
    {
        EtcdHostCheck check => $"{check.Member} ({check.HostName})",
        EtcdFileCheck file => $"{file.Member} ({file.HostName})",
        EtcdDifference difference => $"{difference.Member} ({difference.HostName})",
        _ => row.Member.Name,
    };

    /// <summary>The folder a certificate's name is relative to: the member's certificates directory.</summary>
    public static string Group(EtcdCertificate certificate)
    {
        string? folder = certificate.Path;
        for (int levels = certificate.Name.Split('/').Length; levels > 0; levels--)
        {
            folder = Path.GetDirectoryName(folder);
        }

        return folder ?? "";
    }

    /// <summary>The lines of a plan to read before it is run.</summary>
    public static IReadOnlyList<string> Plan(EtcdPlan plan) => PlanText.Of(plan).Split('\n');

    /// <summary>The details of an operation, in one list for each type, because a table shows only one type.</summary>
    public static object[][] DetailsByType(EtcdOperation operation)
        => [.. operation.Details.GroupBy(detail => detail.GetType(), (_, details) => details.ToArray())];

    /// <summary>What was planned, in a line.</summary>
    public static string Summary(EtcdRun run)
    {
        string summary = run.Plan.Summary;
        return summary.StartsWith(Planned, StringComparison.Ordinal) ? summary[Planned.Length..] : summary;
    }

    /// <summary>A step, <c>infra0: Created /etc/kubernetes/pki/etcd/ca.crt</c>, with why it did not come to be.</summary>
    public static string StepAndError(EtcdPlanStepResult result)
        => result.Outcome == EtcdPlanStepOutcome.Failed ? $"{result.Step}: {result.Error}" : $"{result.Step}";

    /// <summary>How many steps of a run ended how: <c>69 Done, 1 Failed</c>.</summary>
    public static string StepCounts(EtcdRun run)
        => run.Steps.Count == 0 ? "none"
            : Joined(run.Steps.GroupBy(s => s.Outcome).OrderBy(g => g.Key).Select(g => $"{g.Count()} {g.Key}"));

    /// <summary>How many files of a run are right: <c>36 of 36 right</c>.</summary>
    public static string FileCounts(EtcdRun run) => $"{run.Files.Count(f => f.Passed)} of {run.Files.Count} right";

    /// <summary>How many endpoints of a run are healthy: <c>3 of 3 healthy</c>.</summary>
    public static string HealthCounts(EtcdRun run) => $"{run.Health.Count(h => h.Healthy)} of {run.Health.Count} healthy";

    /// <summary>What was found and, on a line of its own where something is to be done, what.</summary>
    public static string FindingAndRemedy(EtcdHostCheck check) => FindingAndRemedy(check.Severity, check.Finding, check.Remedy);

    /// <inheritdoc cref="FindingAndRemedy(EtcdHostCheck)"/>
    public static string UpdateFinding(EtcdUpdateCheck check) => FindingAndRemedy(check.Severity, check.Finding, check.Remedy);

    private static string FindingAndRemedy(EtcdCheckSeverity severity, string finding, string remedy)
        => severity < EtcdCheckSeverity.Warning || remedy.Length == 0 ? finding : $"{finding}\n> {remedy}";

    /// <summary>Why a member is as it is and, on a line of its own, the cmdlet that mends it.</summary>
    public static string ReasonAndRemedy(EtcdMemberStatus member)
        => member.Remedy.Length == 0 ? member.Reason : $"{member.Reason}\n> {member.Remedy}";

    /// <summary>The command that ran and, on a line of its own where a step was begun and not ended well, the step: a narrow window would
    /// drop a column of its own.</summary>
    public static string CommandAndStep(EtcdRunJournal run) => run.StepInFlight is { } step ? $"{run.Command}\n> {step}" : run.Command;
}
