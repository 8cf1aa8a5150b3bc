using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Status;

/// <summary>Judges a cluster by the arithmetic of its quorum. Pure.</summary>
internal static class ClusterStatus
{
    // To a member that is further behind etcd sends a whole snapshot (server/etcdserver: DefaultSnapshotCatchUpEntries).
    private const ulong MostLag = 5000;
    private const double MostOfQuota = 0.8;

    /// <param name="certificateNotAfter">When the first certificate ends that is not in the members' health; null: not known.</param>
    /// <param name="backups">Other clusters' may be among them.</param>
    /// <param name="schedule">How the backups go that the hosts take; null: they take none, or were not asked.</param>
    /// <param name="controlPlane">The API servers' certificates; null: they were not checked.</param>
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
        string[] pending = [.. quorum.Members.Where(m => m.IsLearner || m.Name == m.Id).Select(m => m.Name)];
        (long Size, long Quota)? fullest = Fullest(quorum.Topology, health);
        (ulong? newest, ulong? last) = (health.Max(h => h.RaftIndex), health.Min(h => h.RaftAppliedIndex ?? h.RaftIndex));
        // Under writes a member's applied index is read later than the other, and may be higher.
        ulong? lag = last > newest ? 0 : newest - last;
        DateTimeOffset? end = health.Select(h => h.CertificateNotAfter).Append(certificateNotAfter).Min();
        string[] problems =
        [
            .. quorum.IsListKnown ? quorum.Problems
                : quorum.Members.Where(m => m.Reason.Length > 0).GroupBy(m => m.Reason)
                    .Select(same => $"{string.Join(", ", same.Select(m => m.Name))}: {same.Key}"),
            .. quorum.Topology.Members.Where(m => quorum.IsListKnown && quorum.Members.All(known => known.Member?.Name != m.Name))
                .Select(m => $"{m.Name} is in the topology and not a member"),
            .. quorum.Members.Where(m => m.Service == EtcdMemberService.Serving && !IsComplete(m.Health))
                .Select(m => $"{m.Name}: {(m.Health is { Error.Length: > 0 } told ? told.Error : "it serves and told no status")}"),
            .. If(pending.Length > 0, $"does not vote yet: {string.Join(", ", pending)}"),
            .. If(versions.DistinctBy(EtcdImage.MinorOf).Count() > 1, $"the members run {string.Join(" and ", versions)}"),
            .. fullest is var (size, quota) && size >= MostOfQuota * quota
                ? [$"a database has {EtcdHealthText.Size(size)} of {EtcdHealthText.Size(quota)}"] : Array.Empty<string>(),
            .. If(lag >= MostLag, $"a member is {lag} entries behind"),
            .. schedule is { State: not EtcdBackupScheduleState.Ok }
                ? [$"its backups by schedule are {schedule.State}: {schedule.Reason}"] : Array.Empty<string>(),
            .. end < now + CertificateReview.Month ? [$"a certificate ends {ReportText.Moment(end.Value)} UTC"] : Array.Empty<string>(),
            .. controlPlane.SelectMany(host => host.Findings).Select(finding => $"{finding.Member}: {finding.Text}"),
        ];
        EtcdClusterState state = StateOf(quorum, alarms.Length > 0, problems.Length > 0);
        return new EtcdClusterStatus
        {
            State = state,
            Quorum = quorum,
            Versions = versions,
            Advisories = [.. versions.Select(EtcdImage.VersionOf).OfType<Version>().SelectMany(EtcdAdvisories.AllOf)],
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
                .. If(state == EtcdClusterState.NoQuorum, quorum.HasQuorum == false ? "the quorum is lost"
                    : $"{string.Join(", ", Reached(quorum).Select(m => m.Name))}: no leader, and no other member could be asked"),
                .. If(state == EtcdClusterState.Unknown && problems.Length == 0, "no member told who the members are"),
                .. If(state == EtcdClusterState.AtRisk && quorum.SpareFailures == 0, "one more loss stops the cluster"),
                .. problems,
            ],
            Time = now,
        };
    }

    /// <summary>A cluster of which nothing is known.</summary>
    /// <param name="reason">Why.</param>
    public static EtcdQuorum Nothing(EtcdTopology topology, string reason) => new()
    {
        Topology = topology,
        IsListKnown = false,
        Members =
        [
            .. topology.Members.Select(
                m => new EtcdQuorumMember { Name = m.Name, Member = m, Service = EtcdMemberService.Unknown, Reason = reason }),
        ],
    };

    private static EtcdClusterState StateOf(EtcdQuorum quorum, bool hasAlarms, bool hasProblems)
        => IsLost(quorum) ? EtcdClusterState.NoQuorum
            : quorum.Serving == 0 || !quorum.IsListKnown ? EtcdClusterState.Unknown
            : quorum.SpareFailures == 0 || hasAlarms ? EtcdClusterState.AtRisk
            : hasProblems ? EtcdClusterState.Degraded
            : EtcdClusterState.Ok;

    // Members that know a leader and do not answer in time are slow, or this workstation is.
    private static bool IsLost(EtcdQuorum quorum)
    {
        EtcdQuorumMember[] reached = Reached(quorum);
        return quorum.Serving == 0 && reached.All(m => m.Health!.LeaderId is null) && (reached.Length > 0 || quorum.HasQuorum == false);
    }

    private static EtcdQuorumMember[] Reached(EtcdQuorum quorum)
        => [.. quorum.Members.Where(m => !m.IsLearner && m.Health?.MemberId is not null)];

    // Where a disk stalls, the alarms cannot be read, and are not known to be none.
    private static bool IsComplete(EtcdEndpointHealth? health)
        => health is { MemberId: not null, Healthy: true } or { Alarms.Count: > 0 };

    private static (long Size, long Quota)? Fullest(EtcdTopology topology, IEnumerable<EtcdEndpointHealth> health)
        => health.Where(h => h.DbSize is not null)
            .Select(h => ((long Size, long Quota)?)(
                h.DbSize!.Value, h.DbSizeQuota ?? EtcdQuota.Of(topology, h.Member ?? topology.Members[0])))
            .MaxBy(db => (double)db!.Value.Size / db.Value.Quota);

    // A backup of before a restore is another cluster's.
    private static string? IdOf(EtcdQuorum quorum) => quorum.ClusterId
        ?? (EtcdIds.AreKnown(quorum.Topology) ? EtcdIds.Hex(EtcdIds.ClusterId(quorum.Topology)) : null);

    private static string[] If(bool holds, string text) => holds ? [text] : [];
}
