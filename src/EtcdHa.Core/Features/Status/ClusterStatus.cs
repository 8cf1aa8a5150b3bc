using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Status;

/// <summary>Evaluates the state and the problems of a cluster. Has no side effects.</summary>
internal static class ClusterStatus
{
    // The number of Raft entries by which a member may lag behind the leader. etcd sends a full snapshot to a member that lags further
    // (server/etcdserver: DefaultSnapshotCatchUpEntries).
    private const ulong MaxLag = 5000;
    private const double QuotaWarningRatio = 0.8;

    /// <summary>Computes the status of a cluster from the results of its health, backup and certificate checks.</summary>
    /// <param name="certificateNotAfter">The earliest expiry time among the certificates that were checked separately from the etcd health
    /// check. Null if unknown.</param>
    /// <param name="backups">The known backups. Backups of other clusters are ignored.</param>
    /// <param name="schedule">The state of the backup schedule. Null if there is no schedule or the hosts were not queried.</param>
    /// <param name="controlPlane">The API servers' certificates. Null if they were not checked.</param>
    public static EtcdClusterStatus Of(
        EtcdQuorum quorum, DateTimeOffset? certificateNotAfter, IEnumerable<EtcdBackup> backups, DateTimeOffset now,
        EtcdBackupSchedule? schedule = null, IReadOnlyList<ControlPlaneCheck>? controlPlane = null)
    {
        controlPlane ??= [];
        EtcdEndpointHealth[] health =
        [
            .. quorum.Members.Select(m => m.Health).OfType<EtcdEndpointHealth>()
                .Where(h => h.ClusterId == quorum.ClusterId || h.ClusterId is null || quorum.ClusterId is null),
        ];
        string[] versions = [.. health.Select(h => h.Version).OfType<string>().Distinct().Order(StringComparer.Ordinal)];
        string[] alarms = [.. health.SelectMany(h => h.Alarms).Distinct()];
        string[] pending = [.. quorum.Members.Where(m => m.IsLearner || !m.HasStarted).Select(m => m.DisplayName)];
        (long Size, long Quota)? fullest = Fullest(quorum.Topology, health);
        (ulong? newest, ulong? last) = (health.Max(h => h.RaftIndex), health.Min(h => h.RaftAppliedIndex ?? h.RaftIndex));
        // Compute the Raft lag: the number of Raft entries that the slowest member has not applied yet. Use zero if the result is negative.
        // That can happen while clients write, because an etcd status response reads the Raft index first and the applied index a moment
        // later.
        ulong? lag = last > newest ? 0 : newest - last;
        DateTimeOffset? end = health.Select(h => h.CertificateNotAfter).Append(certificateNotAfter).Min();
        string[] problems =
        [
            .. quorum.IsMemberListKnown ? quorum.Problems
                : quorum.Members.Where(m => m.Reason.Length > 0).GroupBy(m => m.Reason)
                    .Select(same => $"{string.Join(", ", same.Select(m => m.Name))}: {same.Key}"),
            .. quorum.Topology.Members.Where(m => quorum.IsMemberListKnown && quorum.Members.All(known => known.Member?.Name != m.Name))
                .Select(m => $"{m.Name} is in the topology but is not a member of the cluster"),
            .. quorum.Members.Where(m => HasMoved(m, quorum.Topology)).Select(
                m => $"{m.DisplayName} is at {string.Join(", ", m.PeerUrls)}, but the topology has {m.Member!.PeerUrl(quorum.Topology)}"),
            .. quorum.Members.Where(m => m.ServingState == EtcdServingState.Serving && !IsComplete(m.Health))
                .Select(m => $"{m.Name}: {(m.Health is { Error.Length: > 0 } failed ? failed.Error : "reports no status")}"),
            .. If(pending.Length > 0, $"not finished joining the cluster: {string.Join(", ", pending)}"),
            .. If(
                versions.DistinctBy(EtcdImage.MinorOf).Count() > 1,
                $"the members run different minor versions: {string.Join(" and ", versions)}"),
            .. fullest is var (size, quota) && size >= QuotaWarningRatio * quota
                ? [$"a database uses {EtcdHealthText.Size(size)} of its {EtcdHealthText.Size(quota)} quota"] : Array.Empty<string>(),
            .. If(lag >= MaxLag, $"a member is {lag} entries behind"),
            .. schedule is { State: not EtcdBackupScheduleState.Ok }
                ? [$"the state of the backup schedule is {schedule.State}: {schedule.Reason}"] : Array.Empty<string>(),
            .. end < now + CertificateReview.ExpiryWarningPeriod
                ? [$"a certificate {(end < now ? "expired" : "expires")} on {ReportText.Moment(end.Value)} UTC"] : Array.Empty<string>(),
            .. controlPlane.SelectMany(host => host.Findings).Select(finding => $"{finding.Member}: {finding.Text}"),
        ];
        EtcdClusterState state = StateOf(quorum, alarms.Length > 0, problems.Length > 0);
        return new EtcdClusterStatus
        {
            State = state,
            Quorum = quorum,
            Versions = versions,
            Advisories = [.. versions.Select(EtcdImage.VersionOf).OfType<Version>().SelectMany(EtcdAdvisories.Of)],
            DbSize = fullest?.Size,
            DbSizeQuota = fullest?.Quota,
            Lag = lag,
            CertificateNotAfter = controlPlane.SelectMany(host => host.Certificates).Select(c => c.NotAfter).Append(end).Min(),
            IsControlPlaneChecked = controlPlane.Count > 0 && controlPlane.All(host => host.Failure is null),
            Notes = If(quorum.Topology.ControlPlaneHosts().Count == 0, ControlPlaneRules.NotListed),
            VerifiedBackup = backups.Where(b => b.IsVerified && b.ClusterId is not null && b.ClusterId == IdOf(quorum))
                .Max(b => (DateTimeOffset?)b.Time),
            BackupSchedule = schedule,
            Alarms = alarms,
            PendingMembers = pending,
            Problems =
            [
                .. If(state == EtcdClusterState.NoQuorum, quorum.HasQuorum == false ? "quorum is lost"
                    : $"{string.Join(", ", Reached(quorum).Select(m => m.Name))}: no leader, and no other member is reachable"),
                .. If(state == EtcdClusterState.Unknown && problems.Length == 0, "no member returned the member list"),
                .. If(state == EtcdClusterState.AtRisk && quorum.FaultTolerance == 0, "one more failure stops the cluster"),
                .. problems,
            ],
            Time = now,
        };
    }

    /// <summary>Returns the quorum status to report for a cluster that could not be queried.</summary>
    /// <param name="reason">Why the query failed.</param>
    public static EtcdQuorum Nothing(EtcdTopology topology, string reason) => new()
    {
        Topology = topology,
        IsMemberListKnown = false,
        Members =
        [
            .. topology.Members.Select(
                m => new EtcdQuorumMember { Name = m.Name, Member = m, ServingState = EtcdServingState.Unknown, Reason = reason }),
        ],
    };

    /// <summary>Checks whether etcd's member list and the topology have different peer URLs for a member.</summary>
    public static bool HasMoved(EtcdQuorumMember member, EtcdTopology topology)
        => member is { Member: { } desired, PeerUrls.Count: > 0 } && !member.PeerUrls.Contains(desired.PeerUrl(topology));

    private static EtcdClusterState StateOf(EtcdQuorum quorum, bool hasAlarms, bool hasProblems)
        => IsLost(quorum) ? EtcdClusterState.NoQuorum
            : quorum.Serving == 0 || !quorum.IsMemberListKnown ? EtcdClusterState.Unknown
            : quorum.FaultTolerance == 0 || hasAlarms ? EtcdClusterState.AtRisk
            : hasProblems ? EtcdClusterState.Degraded
            : EtcdClusterState.Ok;

    // Checks whether the cluster has lost its quorum. If any voter still reports a leader, the quorum does not count as lost, even if all
    // health checks timed out. Such timeouts only mean that the hosts or the workstation are slow.
    private static bool IsLost(EtcdQuorum quorum)
    {
        EtcdQuorumMember[] reached = Reached(quorum);
        return quorum.Serving == 0 && reached.All(m => m.Health!.LeaderId is null) && (reached.Length > 0 || quorum.HasQuorum == false);
    }

    private static EtcdQuorumMember[] Reached(EtcdQuorum quorum)
        => [.. quorum.Members.Where(m => !m.IsLearner && m.Health?.MemberId is not null)];

    // Checks whether a member's health result reliably lists the active etcd alarms. An empty list from an unhealthy member is not
    // reliable: if the member's disk stalls, the list is empty even if alarms are active.
    private static bool IsComplete(EtcdEndpointHealth? health)
        => health is { MemberId: not null, Healthy: true } or { Alarms.Count: > 0 };

    private static (long Size, long Quota)? Fullest(EtcdTopology topology, IEnumerable<EtcdEndpointHealth> health)
        => health.Where(h => h.DbSize is not null)
            .Select(h => ((long Size, long Quota)?)(
                h.DbSize!.Value, h.DbSizeQuota ?? EtcdQuota.Of(topology, h.Member ?? topology.Members[0])))
            .MaxBy(db => (double)db!.Value.Size / db.Value.Quota);

    // Returns the cluster ID, which is used to find the cluster's backups. A restore changes the cluster ID, so backups from before a
    // restore are no longer treated as backups of this cluster.
    private static string? IdOf(EtcdQuorum quorum) => quorum.ClusterId
        ?? (EtcdIds.AreKnown(quorum.Topology) ? EtcdIds.Hex(EtcdIds.ClusterId(quorum.Topology)) : null);

    private static string[] If(bool holds, string text) => holds ? [text] : [];
}
