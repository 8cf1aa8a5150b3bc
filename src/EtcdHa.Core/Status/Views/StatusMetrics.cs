using System.Globalization;

namespace EtcdHa.Core.Status.Views;

/// <summary>The status of clusters in Prometheus' text format.</summary>
internal static class StatusMetrics
{
    // A metric whose value is unknown (null) is left out.
    private static readonly (string Name, string Help, Func<EtcdClusterStatus, double?> Value)[] All =
    [
        ("state", "0 Ok, 1 Degraded, 2 AtRisk, 3 Unknown, 4 NoQuorum.", s => (int)s.State),
        ("voters", "Number of voters.", s => s.Quorum.IsMemberListKnown ? s.Voters : null),
        ("healthy", "Number of healthy voters.", s => StatusReport.IfKnown(s, s.Healthy)),
        ("fault_tolerance", "Number of voters that can fail without a loss of quorum.", s => StatusReport.IfKnown(s, s.FaultTolerance)),
        ("pending_members", "Number of members that were added to the cluster but are not voters yet.",
            s => s.Quorum.IsMemberListKnown ? s.PendingMembers.Count : null),
        ("alarms", "Number of active alarms.", s => StatusReport.Alarms(s)?.Count),
        ("advisories", "Number of advisories that the etcd maintainers have published for the running etcd versions.",
            s => StatusReport.IfKnown(s, s.Advisories)?.Count),
        ("db_size_bytes", "Database size of the member that is closest to its quota.", s => s.DbSize),
        ("db_quota_bytes", "Database quota of the member that is closest to its quota.", s => s.DbSizeQuota),
        ("lag_entries", "Number of Raft log entries that the slowest member has not applied yet.", s => s.Lag),
        ("certificate_end_timestamp_seconds", "Earliest expiration time of the cluster's certificates.",
            s => s.CertificateNotAfter?.ToUnixTimeSeconds()),
        ("control_plane_checked", "1 if the certificates of all API servers were checked, otherwise 0.",
            s => s.IsControlPlaneChecked ? 1 : 0),
        ("verified_backup_timestamp_seconds", "Time of the newest verified backup.", s => s.VerifiedBackup?.ToUnixTimeSeconds()),
        ("backup_timestamp_seconds", "Time of the newest backup on the hosts or in -BackupPath.", s => s.LastBackup?.ToUnixTimeSeconds()),
        ("backup_age_seconds", "Age of the newest backup when the status was queried.",
            s => s.Time.ToUnixTimeSeconds() - s.LastBackup?.ToUnixTimeSeconds()),
        ("checked_timestamp_seconds", "Time at which the cluster's status was queried.", s => s.Time.ToUnixTimeSeconds()),
    ];

    private static readonly (string Name, string Help, Func<EtcdClusterStatus, EtcdMemberStatus, double?> Value)[] OfMembers =
    [
        ("healthy", "1 if the member is healthy, otherwise 0.",
            (s, m) => StatusReport.IfKnown(s, m.State == EtcdMemberState.Healthy ? 1 : 0)),
        ("leader", "1 if the member is the leader, otherwise 0.",
            (s, m) => StatusReport.IfKnown(s, m.Role == EtcdMemberRole.Leader ? 1 : 0)),
        ("lag_entries", "Number of Raft log entries by which the member lags behind the leader.", (_, m) => m.Lag),
        ("db_size_bytes", "Size of the member's database.",
            (s, m) => s.Quorum.Members.FirstOrDefault(entry => entry.Name == m.Name)?.Health?.DbSize),
        ("backup_timestamp_seconds", "Time of the newest scheduled backup on the member's host.",
            (s, m) => s.BackupSchedule?.Hosts.FirstOrDefault(host => host.Member.Name == m.Name)?.LastBackup?.ToUnixTimeSeconds()),
    ];

    /// <summary>
    /// Of two clusters with the same name and address, for example at different sites, only the less healthy one is included, because
    /// node_exporter rejects a file with duplicate samples.
    /// </summary>
    public static IEnumerable<string> Lines(IEnumerable<EtcdClusterStatus> clusters)
    {
        (string Labels, EtcdClusterStatus Cluster)[] worst =
        [
            .. clusters.GroupBy(s => $"cluster=\"{Escaped(s.Cluster)}\",endpoint=\"{StatusReport.Endpoint(s)}\"")
                .Select(same => (same.Key, same.MaxBy(s => (s.State, s.Time))!)),
        ];
        (string Labels, EtcdClusterStatus Cluster, EtcdMemberStatus Member)[] members =
        [
            .. from s in worst
               from member in s.Cluster.Members.DistinctBy(member => member.Name)
               select ($"{s.Labels},member=\"{Escaped(member.Name)}\"", s.Cluster, member),
        ];
        return
        [
            .. All.SelectMany(metric => Metric(
                $"cluster_{metric.Name}", metric.Help, worst.Select(s => (s.Labels, metric.Value(s.Cluster))))),
            .. OfMembers.SelectMany(metric => Metric(
                $"member_{metric.Name}", metric.Help, members.Select(m => (m.Labels, metric.Value(m.Cluster, m.Member))))),
            .. Metric(
                "cluster_findings", "Number of findings of the diagnosis, by ID and severity.",
                worst.SelectMany(s => s.Cluster.Findings.GroupBy(f => $"{s.Labels},id=\"{f.Id}\",severity=\"{f.Severity}\""))
                    .Select(same => (same.Key, (double?)same.Sum(finding => Math.Max(1, finding.Members.Count))))),
        ];
    }

    private static string[] Metric(string name, string help, IEnumerable<(string Labels, double? Value)> samples) =>
    [
        $"# HELP etcdha_{name} {help}",
        $"# TYPE etcdha_{name} gauge",
        .. samples.Where(s => s.Value is not null)
            .Select(s => string.Create(CultureInfo.InvariantCulture, $"etcdha_{name}{{{s.Labels}}} {s.Value}")),
    ];

    private static string Escaped(string label) => label.Replace("\\", "\\\\", StringComparison.Ordinal)
        .Replace("\"", "\\\"", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal);
}
