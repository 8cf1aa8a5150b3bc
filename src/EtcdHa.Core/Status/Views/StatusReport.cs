using System.Globalization;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Status.Advice;

namespace EtcdHa.Core.Status.Views;

/// <summary>Formats the status of one or more clusters for a monitoring system. The cluster in the worst state is listed first.</summary>
internal static class StatusReport
{
    /// <summary>Returns the text, without a final newline, and the exit code for a monitoring plugin.</summary>
    /// <exception cref="EtcdTopologyException"><c>SingleClusterRequired</c>: an HTML report needs exactly one cluster.</exception>
    public static (string Text, int ExitCode) For(EtcdStatusFormat format, IEnumerable<EtcdClusterStatus> clusters)
    {
        EtcdClusterStatus[] sorted = Sorted(clusters);
        string text = format switch
        {
            EtcdStatusFormat.Json => Json(sorted),
            EtcdStatusFormat.Prometheus => string.Join('\n', StatusMetrics.Lines(sorted)),
            EtcdStatusFormat.Html => Html(sorted),
            _ => string.Join('\n', Nagios(sorted)),
        };
        return (text, ExitCode(sorted));
    }

    /// <exception cref="EtcdTopologyException"><c>SingleClusterRequired</c>.</exception>
    public static EtcdClusterStatus Only(IReadOnlyList<EtcdClusterStatus> clusters)
        => clusters is [var only] ? only : throw new EtcdTopologyException(EtcdError.SingleClusterRequired, clusters.Count);

    /// <summary>Distinguishes clusters that have the same name.</summary>
    public static string Endpoint(EtcdClusterStatus cluster) => cluster.Topology.Members[0].ClientUrl(cluster.Topology);

    /// <summary>Null if the alarms could not be read from any member.</summary>
    public static IReadOnlyList<string>? Alarms(EtcdClusterStatus cluster) => cluster.Alarms.Count > 0
        || cluster.Quorum.Members.Any(m => m is { ServingState: EtcdServingState.Serving, Health.Healthy: true }) ? cluster.Alarms : null;

    /// <summary>Null if the list is empty and no member reported its status, which distinguishes "unknown" from "none".</summary>
    public static IReadOnlyList<string>? IfKnown(EtcdClusterStatus cluster, IReadOnlyList<string> list)
        => cluster.Versions.Count > 0 || list.Count > 0 ? list : null;

    /// <summary>Returns a number of healthy members; null if it is not even known whether the cluster has a quorum.</summary>
    public static int? IfKnown(EtcdClusterStatus cluster, int count) => cluster.State == EtcdClusterState.Unknown ? null : count;

    private static EtcdClusterStatus[] Sorted(IEnumerable<EtcdClusterStatus> clusters) =>
    [
        .. clusters.OrderByDescending(s => s.State).ThenBy(s => s.Cluster, StringComparer.Ordinal)
            .ThenBy(Endpoint, StringComparer.Ordinal),
    ];

    // The Nagios exit code: WARNING if a member has failed, and CRITICAL if the quorum is lost or a finding is critical. This follows
    // etcd's alert rules (contrib/mixin in its repository). With no cluster the code is UNKNOWN, so that a broken job does not report OK.
    private static int ExitCode(EtcdClusterStatus[] clusters)
    {
        if (clusters.Any(s => s.State != EtcdClusterState.Unknown && s.Findings.Any(f => f.Severity == EtcdFindingSeverity.Critical)))
        {
            return 2;
        }

        if (clusters.Length == 0 || clusters.Any(s => s.State == EtcdClusterState.Unknown))
        {
            return 3;
        }

        return clusters.All(s => s.State == EtcdClusterState.Ok) ? 0 : 1;
    }

    private static string Html(EtcdClusterStatus[] clusters)
    {
        string version = typeof(StatusReport).Assembly.GetName().Version!.ToString(3);
        return ReportHtml.Write(Only(clusters), $"{Environment.UserName} on {Environment.MachineName}", version).TrimEnd();
    }

    private static string Json(EtcdClusterStatus[] clusters) => ReportJson.Write(new
    {
        SchemaVersion = 1,
        Clusters = clusters.Select(s => new
        {
            s.Cluster,
            Endpoint = Endpoint(s),
            s.Quorum.ClusterId,
            s.State,
            s.Reason,
            Healthy = IfKnown(s, s.Healthy),
            s.Voters,
            FaultTolerance = IfKnown(s, s.FaultTolerance),
            s.Leader,
            Versions = IfKnown(s, s.Versions),
            Advisories = IfKnown(s, s.Advisories),
            s.DbSize,
            s.DbSizeQuota,
            s.Lag,
            s.CertificateNotAfter,
            s.IsControlPlaneChecked,
            s.VerifiedBackup,
            BackupSchedule = s.BackupSchedule?.State,
            Alarms = Alarms(s),
            PendingMembers = s.Quorum.IsMemberListKnown ? s.PendingMembers : null,
            s.Notes,
            s.Time,
            Findings = s.Findings.Select(f => new
            {
                f.Id,
                f.Severity,
                f.Members,
                f.CausedBy,
                f.Evidence,
                f.Runbook,
                Actions = f.Actions.Select(a => new { a.Kind, a.Timing, a.Condition, a.Description, a.Command, a.DataLoss, a.Blocker }),
            }),
        }),
    }).TrimEnd();

    // The text must not contain '|', because Nagios reads everything after the first '|' as performance data.
    private static IEnumerable<string> Nagios(EtcdClusterStatus[] clusters)
    {
        string verdict = ExitCode(clusters) switch { 0 => "OK", 1 => "WARNING", 2 => "CRITICAL", _ => "UNKNOWN" };
        string text = clusters is [{ } only] ? Sentence(only) : $"{clusters.Length} clusters: {Counts(clusters)}";
        string[] figures =
        [
            .. Enum.GetValues<EtcdClusterState>().Select(state => $"{state}={clusters.Count(s => s.State == state)}"),
            .. Figure("fault_tolerance", clusters.Min(s => (double?)IfKnown(s, s.FaultTolerance))),
            .. Figure("lag", clusters.Max(s => (double?)s.Lag)),
            .. Figure("db", clusters.Max(s => 100.0 * s.DbSize / s.DbSizeQuota), "%"),
            .. Figure("certificate_days", clusters.Min(s => (s.CertificateNotAfter - s.Time)?.TotalDays)),
        ];
        return
        [
            $"ETCD {verdict} - {text.Replace('|', '/')} | {string.Join(' ', figures)}",
            .. clusters.Where(s => clusters.Length > 1 && s.State != EtcdClusterState.Ok).Select(s => Sentence(s).Replace('|', '/')),
            .. clusters.SelectMany(
                s => s.NextSteps.Take(1),
                (s, step) => $"Next step for {s.Cluster}: {StatusSummary.Line(StepText.Describe(step))}".Replace('|', '/')),
            .. Notes(clusters).Select(note => note.Replace('|', '/')),
        ];
    }

    private static string[] Figure(string label, double? value, string unit = "")
        => value is { } known ? [string.Create(CultureInfo.InvariantCulture, $"{label}={known:0.#}{unit}")] : [];

    private static IEnumerable<string> Notes(EtcdClusterStatus[] clusters) => clusters.SelectMany(s => s.Notes).GroupBy(note => note)
        .Select(same => clusters.Length == 1 ? $"Note: {same.Key}" : $"Note for {same.Count()} of {clusters.Length} clusters: {same.Key}");

    private static string Counts(EtcdClusterStatus[] clusters)
        => string.Join(", ", clusters.GroupBy(s => s.State).Select(g => $"{g.Count()} {g.Key}"));

    private static string Sentence(EtcdClusterStatus cluster)
        => $"{cluster.Cluster}: {cluster.State}"
            + (IfKnown(cluster, cluster.Healthy) is { } healthy ? $", {healthy} of {cluster.Voters} healthy" : "")
            + (cluster.Reason.Length > 0 ? $": {cluster.Reason}" : "");
}
