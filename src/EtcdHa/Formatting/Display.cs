using System.Collections;
using System.Globalization;
using System.Management.Automation.Host;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Yaml;
using EtcdHa.Core.Features.Install;

namespace EtcdHa.Formatting;

/// <summary>
/// Formats values for the views in Views.xml. Scripts should use the typed properties instead. This folder has the default views of the
/// output types, and their extended type data.
/// </summary>
public static class Display
{
    // Shown for an inherited SSH setting. An empty cell would wrongly suggest that the setting has no value.
    private const string Default = "default";

    private const int MinCellWidth = 20;

    /// <summary>Formats a duration as etcdctl does, rounded to three or four digits, such as <c>12.1ms</c> or <c>1.23s</c>.</summary>
    public static string Took(TimeSpan time)
    {
        TimeSpan unit = time < TimeSpan.FromSeconds(1) ? TimeSpan.FromMicroseconds(100) : TimeSpan.FromMilliseconds(10);
        return EtcdHealthText.Duration(Math.Round(time / unit) * unit);
    }

    /// <summary>Formats a size as etcdctl does, such as <c>20 kB</c>. Returns an empty string for null.</summary>
    public static string Bytes(long? bytes) => bytes is { } known ? EtcdHealthText.Size(known) : "";

    /// <summary>Formats a date in UTC, such as <c>2027-11-23</c>. Returns an empty string for null.</summary>
    public static string Date(DateTimeOffset? time) => time?.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture) ?? "";

    /// <summary>Formats a date and time in UTC, such as <c>2026-11-26 10:42:27Z</c>. Returns an empty string for null.</summary>
    public static string Moment(DateTimeOffset? time) => time?.UtcDateTime.ToString("u", CultureInfo.InvariantCulture) ?? "";

    /// <summary>Like <see cref="Moment"/>, but without the seconds.</summary>
    public static string Minute(DateTimeOffset? time)
        => time?.UtcDateTime.ToString("yyyy-MM-dd HH:mmZ", CultureInfo.InvariantCulture) ?? "";

    /// <summary>Formats a duration as in a kubeadm configuration, such as <c>8760h</c>. Returns an empty string for null.</summary>
    public static string Duration(TimeSpan? time) => time is { } known ? GoDuration.Format(known) : "";

    /// <summary>Returns the number of items in a collection, for display in a table.</summary>
    public static int Count(ICollection items) => items.Count;

    /// <summary>Returns where a certificate was found: a member, a control plane host or <c>workstation</c>.</summary>
    public static string Where(EtcdCertificateStatus certificate) => certificate.Member?.Name ?? certificate.HostName ?? "workstation";

    /// <summary>Formats a member's role. A learner's progress is omitted, because it would make the column too wide.</summary>
    public static string Role(EtcdEndpointHealth health) => health.IsLearner == true ? "learner" : health.Role ?? "";

    /// <summary>A measured value with at most three decimal places.</summary>
    public static string Measured(EtcdMeasurement row) => row.Value.ToString("0.###", CultureInfo.InvariantCulture);

    /// <summary>Returns the $PSStyle.Formatting style of a status value: Error, Warning, or empty if there is no problem.</summary>
    public static string Tone(object value) => value switch
    {
        false or EtcdCheckSeverity.Error or EtcdRunOutcome.Failed or EtcdRunState.Failed
            or EtcdQuorumVerdict.Deny or EtcdServingState.NotServing or EtcdSshHostKeyStatus.Changed or EtcdSshHostKeyStatus.Revoked
            or EtcdSnapshotIntegrity.Invalid or EtcdSnapshotHashCheck.Mismatch or >= EtcdCertificateState.SanMissing
            or >= EtcdMemberState.NotStarted and < EtcdMemberState.NotInTopology or >= EtcdDataState.NoMajority
            or >= EtcdBackupScheduleState.Stale or EtcdClusterState.NoQuorum or EtcdPhaseOutcome.Failed
            or >= EtcdLogLevel.Error or >= EtcdObjectState.Conflict => "Error",
        EtcdCheckSeverity.Warning or EtcdRunOutcome.Partial or EtcdRunOutcome.Stopped or EtcdRunState.Stopped
            or EtcdRunState.Interrupted or EtcdQuorumVerdict.Wait or EtcdServingState.Unknown or EtcdSshHostKeyStatus.Unknown
            or EtcdSshHostKeyStatus.Invalid or EtcdSnapshotIntegrity.NoChecksum or EtcdSnapshotIntegrity.Salvaged
            or EtcdSnapshotHashCheck.Compacted
            or EtcdSnapshotHashCheck.Unknown or > EtcdCertificateState.Ok or EtcdMemberState.Unknown or > EtcdMemberState.Healthy
            or EtcdDataState.Unknown or > EtcdBackupScheduleState.Ok or > EtcdClusterState.Ok or EtcdLogLevel.Warning => "Warning",
        _ => "",
    };

    /// <summary>Returns the color for a line of a plan or similar text, mainly by its prefix; empty for the default color.</summary>
    public static string Color(string line) => line switch
    {
        ['w', 'a', 'r', 'n', 'i', 'n', 'g', ':', ..] or [' ', ' ', '~' or '>' or '!', ' ', ..] => "Yellow",
        [' ', ' ', '+', ' ', ..] or [' ', ' ', ' ', ' ', ' ', ' ', '+', ..] => "Green",
        [' ', ' ', ' ', ' ', ' ', ' ', '-', ..] => "Red",
        _ => line.Contains("QUORUM IS LOST", StringComparison.Ordinal) ? "Red" : "",
    };

    /// <summary>Returns the color of a <see cref="ViewLine"/>; empty for the text of a deserialized object.</summary>
    public static string LineColor(object line) => (line as ViewLine)?.Color ?? "";

    /// <summary>
    /// Formats a setting for display. A list is joined with commas, and a setting without a value is shown as <c>default</c>.
    /// </summary>
    public static string OrDefault(object? value) => value switch
    {
        null => Default,
        string text => text,
        IEnumerable list => Joined(list),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture) ?? "",
    };

    /// <summary>Joins all items of a list with commas for display. By default, PowerShell would show only the first four items.</summary>
    public static string Joined(IEnumerable? items) => string.Join(", ", items?.Cast<object>() ?? []);

    /// <summary>Joins etcd flags or environment variables for display, without the values of secret ones.</summary>
    public static string Settings(IEnumerable<object> settings) => Joined(settings.Select(setting => Redaction.Setting(new($"{setting}"))));

    /// <summary>Returns kubeadm's name for a key algorithm, such as <c>ECDSA-P256</c>; empty if kubeadm does not support it.</summary>
    public static string Algorithm(EtcdKeyAlgorithm? algorithm) => algorithm?.KubeadmName() ?? "";

    /// <summary>Formats the members' names and addresses, such as <c>infra0=10.0.0.6, infra1=10.0.0.7</c>.</summary>
    public static string Members(EtcdTopology topology) => Joined(topology.Members.Select(m => $"{m.Name}={m.Address}"));

    /// <summary>Returns the image's repository, or kubeadm's default; empty if the Kubernetes version is unknown.</summary>
    public static string ImageRepository(EtcdTopology topology)
        => topology.ImageRepository ?? KubeadmDefault(() => EtcdImage.RepositoryOf(topology));

    /// <summary>Returns the image's tag, or kubeadm's default; empty if the Kubernetes version is unknown.</summary>
    public static string ImageTag(EtcdTopology topology) => topology.ImageTag ?? KubeadmDefault(() => EtcdImage.TagOf(topology));

    private static string KubeadmDefault(Func<string> read)
    {
        try
        {
            return $"{read()} (default)";
        }
        catch (EtcdTopologyException)
        {
            // A script may have made the topology invalid. The next cmdlet that uses it reports the error.
            return "";
        }
    }

    /// <summary>Returns the initial-cluster-token, or says whether a token will be generated or etcd's default is used.</summary>
    public static string Token(EtcdTopology topology) => topology.InitialClusterToken
            ?? (topology.InitialClusterTokenGenerated
                ? "(to be generated by New-EtcdKubeadmConfig)"
                : "(not set; etcd uses its default token, etcd-cluster)");

    /// <summary>Formats the SSH settings that have a value. Returns <c>default</c> if no setting has a value.</summary>
    public static string Ssh(EtcdSshSettings settings)
    {
        (string Name, object? Value)[] all =
        [
            ("user", settings.User),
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

    /// <summary>Returns the group heading of a member's results, such as <c>infra0 (ubuntu@10.0.0.6)</c>.</summary>
    public static string Group(EtcdMemberResult row) => row switch
    {
        EtcdFileCheck file => $"{file.Member} ({file.HostName})",
        EtcdDifference difference => $"{difference.Member} ({difference.HostName})",
        _ => row.Member.Name,
    };

    /// <summary>Returns the group heading of a Kubernetes object.</summary>
    public static string Group(EtcdObjectDifference difference) => difference.SnapshotPath;

    /// <summary>Returns the group heading of a backup.</summary>
    public static string Group(EtcdBackup backup) => backup.Cluster;

    /// <summary>Returns the group heading of a backup on a host.</summary>
    public static string Group(EtcdScheduledBackup backup) => backup.Cluster;

    /// <summary>Returns the group heading of a snapshot's usage. The path separates the rows of several snapshots.</summary>
    public static string Group(EtcdSnapshotUsage usage) => $"{usage.GroupedBy} ({usage.Path})";

    /// <summary>Returns the group heading of a certificate: its certificates directory, such as <c>/staging/pki</c>.</summary>
    public static string Group(EtcdCertificate certificate) => certificate.Folder;

    /// <summary>Returns the group heading of a backup schedule.</summary>
    public static string Group(EtcdBackupSchedule schedule) => $"{schedule.Topology}";

    /// <summary>
    /// Wraps the last cell of a table at spaces. PowerShell does that only in a few languages, and breaks words in all others, such as the
    /// invariant culture of a server without a locale.
    /// </summary>
    /// <param name="text">The text of the cell.</param>
    /// <param name="column">The room that the other columns need, in characters.</param>
    /// <param name="host">The host that shows the table.</param>
    public static string LastCell(string? text, int column, PSHost host)
    {
        bool wrapsWords = CultureInfo.CurrentCulture.TwoLetterISOLanguageName is "en" or "de" or "es" or "fr" or "it";
        int? room = wrapsWords ? null : LineWidth(host) - column;
        if (text is null || room is not >= MinCellWidth)
        {
            return text ?? "";
        }

        return string.Join('\n', text.Split('\n').SelectMany(line => TerminalText.Wrap(line, room.Value)));
    }

    /// <summary>Formats a plan for display, as a list of text lines.</summary>
    public static IReadOnlyList<string> Plan(EtcdPlan plan, PSHost host)
        => [.. new MessageRenderer(TextViews.Width(host), folder: null).Lines(PlanText.Of(plan))];

    /// <summary>Formats a preflight finding, with the remedy for a warning or an error.</summary>
    public static string FindingAndRemedy(EtcdHostCheck check)
        => TwoLines(check.Finding, check.Severity < EtcdCheckSeverity.Warning ? "" : InCell(check.Advice));

    /// <summary>Formats a finding's members and evidence as one cell.</summary>
    public static string MembersAndEvidence(EtcdFinding finding) => TerminalText.Sanitize(finding.ToString());

    /// <summary>Formats a quorum decision and its remedy as one cell.</summary>
    public static string TextAndRemedy(EtcdQuorumDecision decision) => TwoLines(decision.Text, InCell(decision.Advice));

    /// <summary>Formats a step's target and reason as one cell.</summary>
    public static string TargetAndReason(EtcdStepResult step) => TwoLines(step.Target, step.Reason);

    /// <inheritdoc cref="TargetAndReason"/>
    public static string PlannedTargetAndReason(EtcdPlanStep step) => TwoLines(step.Target, step.Reason);

    /// <summary>Formats a snapshot's path and findings as one cell.</summary>
    public static string PathAndFindings(EtcdSnapshot snapshot) => TwoLines(snapshot.Path, Joined(snapshot.Findings));

    /// <summary>Returns a backup's path, with its problem on a second line.</summary>
    public static string PathAndProblem(EtcdBackup backup) => TwoLines(backup.Path, backup.Problem ?? "");

    /// <summary>Returns a key, with the reason for its finding on a second line.</summary>
    public static string KeyAndReason(EtcdSalvageFinding finding) => TwoLines(finding.Key, finding.Reason);

    /// <summary>Returns an object, with the reason for its risk on a second line.</summary>
    public static string ObjectAndReason(EtcdObjectRisk risk) => TwoLines(risk.ToString(), risk.Reason);

    /// <summary>Formats a file's path and findings as one cell.</summary>
    public static string FileAndFindings(EtcdFileCheck file) => TwoLines(file.Path, Joined(file.Findings));

    /// <summary>Formats a path, as <c>./name</c> if it is inside the given folder. Control characters are replaced.</summary>
    public static string RelativePath(string path, string folder) => TerminalText.Sanitize(TerminalText.RelativePath(path, folder));

    /// <summary>Formats a run's command and its unfinished step, if any, as one cell.</summary>
    public static string CommandAndStep(EtcdRunJournal run) => TwoLines(run.Command, run.StepInFlight?.ToString() ?? "");

    /// <summary>Formats the distinct results of a CA rotation's probes, such as <c>new CA accepted, old CA rejected</c>.</summary>
    public static string Probes(IEnumerable<EtcdCaProbe> probes)
        => Joined(probes.Select(p => $"{(p.IsTargetCa ? "new" : "old")} CA {(p.IsAccepted ? "accepted" : "rejected")}").Distinct());

    // PowerShell cuts the lines of a view at the host's width, even if the output is redirected.
    internal static int? LineWidth(PSHost host)
    {
        try
        {
            return TerminalText.LineWidth(host.UI.RawUI.BufferSize.Width);
        }
        catch (Exception error) when (error is HostException or NotImplementedException)
        {
            // The host has no window.
            return null;
        }
    }

    // A command cannot be copied from a cell.
    private static string InCell(Message remedy) => remedy.Summary("The Remedy property has the commands.");

    // Two wide columns would not fit, and PowerShell would hide the second one.
    private static string TwoLines(string first, string second)
        => string.Join(
            "\n> ", second.Split('\n', StringSplitOptions.RemoveEmptyEntries).Prepend(TerminalText.Line(first, TerminalText.MaxSentence)));
}
