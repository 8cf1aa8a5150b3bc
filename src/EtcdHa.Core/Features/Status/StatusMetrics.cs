using System.Globalization;

namespace EtcdHa.Core.Features.Status;

/// <summary>The status of clusters in Prometheus' text format.</summary>
internal static class StatusMetrics
{
    // An unknown value produces no sample.
    private static readonly (string Name, string Help, Func<EtcdClusterStatus, double?> Value)[] All =
    [
        ("state", "0 Ok, 1 Degraded, 2 AtRisk, 3 Unknown, 4 NoQuorum.", s => (int)s.State),
        ("voters", "Number of voters.", s => s.Voters),
        ("healthy", "Number of healthy voters.", s => s.Healthy),
        ("fault_tolerance", "Number of voters that can fail without a loss of quorum.", s => s.FaultTolerance),
        ("pending_members", "Added members that are not voters yet.", s => s.Quorum.IsMemberListKnown ? s.PendingMembers.Count : null),
        ("alarms", "Number of active alarms.", s => StatusReport.Alarms(s)?.Count),
        ("advisories", "Number of advisories for the running etcd versions.", s => StatusReport.IfKnown(s, s.Advisories)?.Count),
        ("db_size_bytes", "Size of the database that is nearest to its quota.", s => s.DbSize),
        ("db_quota_bytes", "Quota of that database.", s => s.DbSizeQuota),
        ("lag_entries", "Entries that the member furthest behind has not applied.", s => s.Lag),
        ("certificate_end_timestamp_seconds", "Time of the first certificate expiry.", s => s.CertificateNotAfter?.ToUnixTimeSeconds()),
        ("control_plane_checked", "1 if the certificates of all API servers were checked.", s => s.IsControlPlaneChecked ? 1 : 0),
        ("verified_backup_timestamp_seconds", "Time of the newest verified backup.", s => s.VerifiedBackup?.ToUnixTimeSeconds()),
        ("checked_timestamp_seconds", "Time of the query.", s => s.Time.ToUnixTimeSeconds()),
    ];

    /// <summary>Writes one sample per metric and cluster, because node_exporter rejects a file that has duplicates. If clusters at
    /// different sites have the same name and address, the cluster in the worst state is written.</summary>
    public static IEnumerable<string> Lines(IEnumerable<EtcdClusterStatus> clusters)
    {
        (string Labels, EtcdClusterStatus Cluster)[] worst =
        [
            .. clusters.GroupBy(s => $"{{cluster=\"{Escaped(s.Cluster)}\",endpoint=\"{StatusReport.Endpoint(s)}\"}}")
                .Select(same => (same.Key, same.MaxBy(s => (s.State, s.Time))!)),
        ];
        return All.SelectMany(metric => (string[])
        [
            $"# HELP etcdha_cluster_{metric.Name} {metric.Help}",
            $"# TYPE etcdha_cluster_{metric.Name} gauge",
            .. worst.Select(s => (s.Labels, Value: metric.Value(s.Cluster))).Where(s => s.Value is not null)
                .Select(s => string.Create(CultureInfo.InvariantCulture, $"etcdha_cluster_{metric.Name}{s.Labels} {s.Value}")),
        ]);
    }

    private static string Escaped(string label) => label.Replace("\\", "\\\\", StringComparison.Ordinal)
        .Replace("\"", "\\\"", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal);
}
