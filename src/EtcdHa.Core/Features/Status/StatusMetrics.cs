using System.Globalization;

namespace EtcdHa.Core.Features.Status;

/// <summary>The status of clusters in Prometheus' text format.</summary>
internal static class StatusMetrics
{
    // What is not known has no sample.
    private static readonly (string Name, string Help, Func<EtcdClusterStatus, double?> Value)[] All =
    [
        ("state", "0 Ok, 1 Degraded, 2 AtRisk, 3 Unknown, 4 NoQuorum.", s => (int)s.State),
        ("voters", "Members that vote.", s => s.Voters),
        ("healthy", "Members that vote and serve.", s => s.Healthy),
        ("spare_failures", "Members that may fail before the cluster stops answering.", s => s.SpareFailures),
        ("pending_members", "Members that were added and do not vote yet.", s => s.Quorum.IsListKnown ? s.PendingMembers.Count : null),
        ("alarms", "Alarms that are raised.", s => StatusReport.Alarms(s)?.Count),
        ("advisories", "What the maintainers of etcd say against the versions that run.", s => StatusReport.Told(s, s.Advisories)?.Count),
        ("db_size_bytes", "Size of the database that is nearest to its quota.", s => s.DbSize),
        ("db_quota_bytes", "Quota of that database.", s => s.DbSizeQuota),
        ("lag_entries", "Entries that the member furthest behind has not applied.", s => s.Lag),
        ("certificate_end_timestamp_seconds", "When the first certificate ends.", s => s.CertificateNotAfter?.ToUnixTimeSeconds()),
        ("control_plane_checked", "1 if the certificates of all API servers were checked.", s => s.IsControlPlaneChecked ? 1 : 0),
        ("verified_backup_timestamp_seconds", "When the newest verified backup was taken.", s => s.VerifiedBackup?.ToUnixTimeSeconds()),
        ("checked_timestamp_seconds", "When the cluster was asked.", s => s.Time.ToUnixTimeSeconds()),
    ];

    /// <summary>One sample a metric and cluster: node_exporter refuses a whole file for one that is there twice. Of clusters with one name
    /// and address, at different sites, the gravest counts.</summary>
    public static IEnumerable<string> Lines(IEnumerable<EtcdClusterStatus> clusters)
    {
        (string Labels, EtcdClusterStatus Cluster)[] gravest =
        [
            .. clusters.GroupBy(s => $"{{cluster=\"{Escaped(s.Cluster)}\",endpoint=\"{StatusReport.Endpoint(s)}\"}}")
                .Select(same => (same.Key, same.MaxBy(s => (s.State, s.Time))!)),
        ];
        return All.SelectMany(metric => (string[])
        [
            $"# HELP etcdha_cluster_{metric.Name} {metric.Help}",
            $"# TYPE etcdha_cluster_{metric.Name} gauge",
            .. gravest.Select(s => (s.Labels, Value: metric.Value(s.Cluster))).Where(s => s.Value is not null)
                .Select(s => string.Create(CultureInfo.InvariantCulture, $"etcdha_cluster_{metric.Name}{s.Labels} {s.Value}")),
        ]);
    }

    private static string Escaped(string label) => label.Replace("\\", "\\\\", StringComparison.Ordinal)
        .Replace("\"", "\\\"", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal);
}
