using System.Globalization;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Status;

/// <summary>The status of clusters as text, for programs and for a person. The gravest comes first.</summary>
internal static class StatusReport
{
    /// <summary>The text without a line end, and what a monitoring plugin ends with.</summary>
    public static (string Text, int ExitCode) For(EtcdStatusFormat format, IEnumerable<EtcdClusterStatus> clusters)
    {
        EtcdClusterStatus[] sorted = Sorted(clusters);
        return (format switch
        {
            EtcdStatusFormat.Json => Json(sorted),
            EtcdStatusFormat.Prometheus => string.Join('\n', StatusMetrics.Lines(sorted)),
            _ => string.Join('\n', Nagios(sorted)),
        }, ExitCode(sorted));
    }

    /// <summary>Of one cluster all that matters at a glance; of several only those that are not Ok.</summary>
    public static IReadOnlyList<string> ForPerson(IEnumerable<EtcdClusterStatus> clusters)
    {
        EtcdClusterStatus[] sorted = Sorted(clusters);
        return sorted is [{ } only] ? Picture(only) :
        [
            $"{sorted.Length} clusters: {Counts(sorted)}",
            .. sorted.Where(s => s.State != EtcdClusterState.Ok).SelectMany(s => Problems(s).Prepend(Headline(s))),
            .. Notes(sorted),
        ];
    }

    /// <summary>Where the first member answers clients: names may be shared.</summary>
    public static string Endpoint(EtcdClusterStatus cluster) => cluster.Topology.Members[0].ClientUrl(cluster.Topology);

    /// <summary>The alarms; null where no member could read them: then none is known, which is not none.</summary>
    public static IReadOnlyList<string>? Alarms(EtcdClusterStatus cluster) => cluster.Alarms.Count > 0
        || cluster.Quorum.Members.Any(m => m is { Service: EtcdMemberService.Serving, Health.Healthy: true }) ? cluster.Alarms : null;

    /// <summary>A list that is empty, or null when no member told its status.</summary>
    public static IReadOnlyList<string>? Told(EtcdClusterStatus cluster, IReadOnlyList<string> list)
        => cluster.Versions.Count > 0 || list.Count > 0 ? list : null;

    private static EtcdClusterStatus[] Sorted(IEnumerable<EtcdClusterStatus> clusters) =>
    [
        .. clusters.OrderByDescending(s => s.State).ThenBy(s => s.Cluster, StringComparer.Ordinal)
            .ThenBy(Endpoint, StringComparer.Ordinal),
    ];

    // As etcd's own alerts have it (contrib/mixin): a member that is down is a warning, a lost quorum or a full database critical.
    // That no cluster was asked is not well either.
    private static int ExitCode(EtcdClusterStatus[] clusters)
        => clusters.Any(s => s.State == EtcdClusterState.NoQuorum || s.Alarms.Count > 0) ? 2
            : clusters.Length == 0 || clusters.Any(s => s.State == EtcdClusterState.Unknown) ? 3
            : clusters.Any(s => s.State != EtcdClusterState.Ok) ? 1
            : 0;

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
            s.Healthy,
            s.Voters,
            s.SpareFailures,
            s.Leader,
            Versions = Told(s, s.Versions),
            Advisories = Told(s, s.Advisories),
            s.DbSize,
            s.DbSizeQuota,
            s.Lag,
            s.CertificateNotAfter,
            s.IsControlPlaneChecked,
            s.VerifiedBackup,
            BackupSchedule = s.BackupSchedule?.State,
            Alarms = Alarms(s),
            PendingMembers = s.Quorum.IsListKnown ? s.PendingMembers : null,
            s.Notes,
            s.Time,
        }),
    }).TrimEnd();

    // Performance data stands behind the first bar: there may be no other.
    private static IEnumerable<string> Nagios(EtcdClusterStatus[] clusters)
    {
        string verdict = ExitCode(clusters) switch { 0 => "OK", 1 => "WARNING", 2 => "CRITICAL", _ => "UNKNOWN" };
        string text = clusters is [{ } only] ? Sentence(only) : $"{clusters.Length} clusters: {Counts(clusters)}";
        string[] figures =
        [
            .. Enum.GetValues<EtcdClusterState>().Select(state => $"{state}={clusters.Count(s => s.State == state)}"),
            .. Figure("spare_failures", clusters.Min(s => (double?)s.SpareFailures)),
            .. Figure("lag", clusters.Max(s => (double?)s.Lag)),
            .. Figure("db", clusters.Max(s => 100.0 * s.DbSize / s.DbSizeQuota), "%"),
            .. Figure("certificate_days", clusters.Min(s => (s.CertificateNotAfter - s.Time)?.TotalDays)),
        ];
        return
        [
            $"ETCD {verdict} - {text.Replace('|', '/')} | {string.Join(' ', figures)}",
            .. clusters.Where(s => clusters.Length > 1 && s.State != EtcdClusterState.Ok).Select(s => Sentence(s).Replace('|', '/')),
            .. Notes(clusters).Select(note => note.Replace('|', '/')),
        ];
    }

    private static string[] Figure(string label, double? value, string unit = "")
        => value is { } known ? [string.Create(CultureInfo.InvariantCulture, $"{label}={known:0.#}{unit}")] : [];

    // Each note once, however many clusters have it.
    private static IEnumerable<string> Notes(EtcdClusterStatus[] clusters) => clusters.SelectMany(s => s.Notes).GroupBy(note => note)
        .Select(same => clusters.Length == 1 ? $"Note: {same.Key}" : $"Note for {same.Count()} of {clusters.Length} clusters: {same.Key}");

    private static string Counts(EtcdClusterStatus[] clusters)
        => string.Join(", ", clusters.GroupBy(s => s.State).Select(g => $"{g.Count()} {g.Key}"));

    private static string Headline(EtcdClusterStatus cluster)
        => $"{cluster.Cluster}: {cluster.State}, {cluster.Healthy} of {cluster.Voters} serve";

    private static string Sentence(EtcdClusterStatus cluster)
        => Headline(cluster) + (cluster.Reason.Length > 0 ? $": {cluster.Reason}" : "");

    private static IEnumerable<string> Problems(EtcdClusterStatus cluster) => cluster.Problems.Select(problem => $"  ! {problem}");

    private static IReadOnlyList<string> Picture(EtcdClusterStatus cluster)
    {
        int width = cluster.Quorum.Members.Max(m => m.Name.Length);
        return
        [
            Headline(cluster) + (cluster.SpareFailures > 0 ? $", {cluster.SpareFailures} more may fail" : ""),
            .. Problems(cluster),
            .. cluster.Quorum.Members.Where(m => m.Health?.MemberId is not null)
                .Select(m => $"    {m.Name.PadRight(width)}  etcd {m.Health!.Version}, {m.Health.Role}"),
            .. Fact(
                "database", cluster.DbSize, size => $"{EtcdHealthText.Size(size)} of {EtcdHealthText.Size(cluster.DbSizeQuota!.Value)}"),
            .. Fact("certificates", cluster.CertificateNotAfter, end => $"the first ends {ReportText.Day(end)}"),
            .. Fact("backup", cluster.VerifiedBackup, time => $"verified, of {ReportText.Moment(time)}"),
            .. Fact("advisories", cluster.Advisories.Count is > 0 and var n ? n : (int?)null, n => $"{n} for the versions that run"),
            .. cluster.Notes.Select(note => $"    note: {note}"),
        ];
    }

    private static string[] Fact<T>(string name, T? value, Func<T, string> text)
        where T : struct
        => value is { } known ? [$"    {name}: {text(known)}"] : [];
}
