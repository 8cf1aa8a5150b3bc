using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Tells each member of a cluster, and each that only its topology has: how it is, and the cmdlet that mends it.</summary>
internal static class MemberStatuses
{
    // What etcd says before it ends over data that no start mends (raft: log.go, commitTo; etcdserver: cluster_util.go, corrupt.go).
    private static readonly string[] DataIsLost =
        ["tocommit(", "has already been bootstrapped", "found data inconsistency with peers", "has been permanently removed"];

    /// <param name="view">The cluster, with all hosts looked at that can be.</param>
    /// <param name="hosts">Asked for etcd's last words where a member does not work.</param>
    public static async Task<IReadOnlyList<EtcdMemberStatus>> OfAsync(
        ClusterView view, ClusterHosts hosts, string stagingPath, CancellationToken cancellationToken)
    {
        EtcdQuorum cluster = view.Quorum;
        var reasons = new HealthReasons(hosts);
        IEnumerable<(EtcdMember? Member, EtcdQuorumMember? Entry)> all =
        [
            .. cluster.Topology.Members.Select(member => ((EtcdMember?)member, view.Find(member))),
            .. cluster.Members.Where(m => m.Member is null || view.Find(m.Member) != m)
                .Select(m => ((EtcdMember?)null, (EtcdQuorumMember?)m)),
        ];
        return await Task.WhenAll(all.Select(async one =>
        {
            bool mayTell = one.Member is not null && view.Hosts.TryGetValue(one.Member.Name, out HostEtcd? host) && host.Stopped is null
                && !(one.Entry is { } entry && ClusterView.Works(entry));
            string log = mayTell ? await reasons.LogAsync(cluster.Topology, one.Member!, cancellationToken) : "";
            return Of(view, one.Member, one.Entry, log) with
            {
                StagingPath = stagingPath,
                HostName = one.Member is null ? null : hosts.NameOf(one.Member),
            };
        }));
    }

    /// <summary>Judges one member. Pure.</summary>
    /// <param name="member">The topology's; null: it has none.</param>
    /// <param name="entry">The cluster's; null: it has none.</param>
    /// <param name="log">What its etcd said last; empty when that is not known.</param>
    public static EtcdMemberStatus Of(ClusterView view, EtcdMember? member, EtcdQuorumMember? entry, string log)
    {
        HostEtcd? host = member is null ? null : view.Hosts.GetValueOrDefault(member.Name);
        EtcdDataOwner? data = host is null ? null : OwnerOf(host, entry?.Id, view.Quorum.ClusterId);
        EtcdMemberState state = StateOf(member, entry, host, data, log);
        EtcdHostException? danger = null;
        if (member is not null && host is not null)
        {
            danger = NextStartRule.DataUnavailable(member.Name, view.Quorum.Topology, member, host);
            bool works = state is EtcdMemberState.Serving or EtcdMemberState.Learning;
            state = danger is null || works ? state : EtcdMemberState.DataUnavailable;
            data = danger is null ? data : EtcdDataOwner.Unknown;
            danger ??= NextStartRule.ForceNewCluster(member.Name, view.Quorum.Topology, member, host);
        }

        ulong? leads = view.Quorum.Members.Max(m => m.Health?.RaftIndex);
        return new EtcdMemberStatus
        {
            Topology = view.Quorum.Topology,
            Member = member,
            Name = member?.Name ?? entry!.Name,
            MemberId = entry?.Id,
            PeerUrls = entry?.PeerUrls ?? [],
            State = state,
            Role = entry is null || !view.Quorum.IsListKnown ? null
                : entry.IsLearner ? EtcdMemberRole.Learner
                : entry.IsLeader ? EtcdMemberRole.Leader
                : EtcdMemberRole.Follower,
            Lag = entry?.Health?.RaftIndex is { } index ? leads - index : null,
            Version = entry?.Health?.Version,
            Container = host switch
            {
                null => EtcdContainerState.Unknown,
                { Own.Count: > 0 } => EtcdContainerState.Running,
                { Manifest: not null } => EtcdContainerState.Starting,
                _ => EtcdContainerState.Absent,
            },
            ContainerId = host is { Own: [{ } etcd, ..] } ? etcd.Container : "",
            Data = data,
            Reason = danger?.Message.TrimEnd('.') ?? ReasonOf(state, entry, host, log),
            Remedy = danger?.RecommendedAction ?? RemedyOf(state, member?.Name, entry, host, view.Quorum.HasQuorum == true),
        };
    }

    // The IDs of the cluster that runs tell more than those its topology founds: members join later, too.
    private static EtcdDataOwner OwnerOf(HostEtcd host, string? memberId, string? clusterId)
        => host.DataIds is not { } ids ? host.Data.Owner
            : clusterId is not null && EtcdIds.Hex(ids.ClusterId) != clusterId ? EtcdDataOwner.AnotherCluster
            : EtcdIds.Hex(ids.MemberId) == memberId ? EtcdDataOwner.ThisMember
            : clusterId is null ? host.Data.Owner
            : EtcdDataOwner.ThisCluster;

    // The first that holds decides.
    private static EtcdMemberState StateOf(
        EtcdMember? member, EtcdQuorumMember? entry, HostEtcd? host, EtcdDataOwner? data, string log)
        => member is null ? EtcdMemberState.NotInTopology
            : entry is null ? (data == EtcdDataOwner.ThisCluster ? EtcdMemberState.Removed : EtcdMemberState.NotAdded)
            : entry.Service == EtcdMemberService.Serving ? EtcdMemberState.Serving
            : ClusterView.Works(entry) ? EtcdMemberState.Learning
            : host is null ? EtcdMemberState.Unknown
            : HasNeverStarted(entry) ? (host.MayRun ? EtcdMemberState.FailsToJoin : EtcdMemberState.NotStarted)
            : data is EtcdDataOwner.None or EtcdDataOwner.AnotherCluster || (data == EtcdDataOwner.ThisCluster && entry.Id is not null)
                || DataIsLost.Any(words => log.Contains(words, StringComparison.Ordinal)) ? EtcdMemberState.DataLost
            : host.Stopped is not null ? EtcdMemberState.Stopped
            : entry.Service == EtcdMemberService.Unknown && host.Own.Count > 0 ? EtcdMemberState.Unknown
            : EtcdMemberState.Down;

    // A member gets its name when it starts for the first time.
    private static bool HasNeverStarted(EtcdQuorumMember entry) => entry.Name == entry.Id;

    private static string ReasonOf(EtcdMemberState state, EtcdQuorumMember? entry, HostEtcd? host, string log)
    {
        if (state == EtcdMemberState.Down && host is { IsKubeletRunning: false, Own.Count: 0 })
        {
            return "neither its etcd nor its kubelet runs";
        }

        string why = state switch
        {
            EtcdMemberState.Removed => "the cluster does not have it any more, and its host has its data",
            EtcdMemberState.NotAdded => "the cluster does not have it",
            EtcdMemberState.NotInTopology when HasNeverStarted(entry!) => "it was added and has never started",
            EtcdMemberState.NotInTopology => $"the cluster has it at {string.Join(", ", entry!.PeerUrls)}",
            EtcdMemberState.DataLost when host!.Data.Owner == EtcdDataOwner.None => "its data is gone",
            EtcdMemberState.DataLost when log.Length == 0 => host!.Data.Text,
            _ => entry!.Reason,
        };
        return log.Length == 0 ? why : $"{why} (etcd's log: {log})";
    }

    private static string RemedyOf(
        EtcdMemberState state, string? name, EtcdQuorumMember? entry, HostEtcd? host, bool hasQuorum) => state switch
    {
        EtcdMemberState.Serving => "",
        EtcdMemberState.Unknown when host is null => "Start the host, or make it reachable from this computer. If the host is gone "
            + (hasQuorum ? $"permanently, run Repair-EtcdMember -Member {name} -Address <new host>."
                : "permanently, run Get-EtcdRecoveryOption."),
        EtcdMemberState.Unknown => "Make the member's client port reachable from this computer.",
        EtcdMemberState.Stopped => $"Start-EtcdMember -Member {name} starts it.",
        EtcdMemberState.Learning => $"Repair-EtcdMember -Member {name} gives it its vote once it has caught up.",
        EtcdMemberState.NotStarted or EtcdMemberState.FailsToJoin
            => $"Repair-EtcdMember -Member {name} lets it join; Remove-EtcdMember -Member {name} takes it back.",
        EtcdMemberState.Removed
            => $"Repair-EtcdMember -Member {name} lets it join again; Uninstall-EtcdMember -Member {name} clears its host.",
        EtcdMemberState.NotAdded => $"Repair-EtcdMember -Member {name} lets it join.",
        EtcdMemberState.DataLost => $"Repair-EtcdMember -Member {name} replaces its data with the others'.",
        EtcdMemberState.NotInTopology
            => $"Remove-EtcdMember -MemberId {entry!.Id} removes it; Import-EtcdCluster makes a topology that has it.",
        _ when host is { IsKubeletRunning: false } => "Start the kubelet: systemctl start kubelet, or Install-EtcdKubeletService.",
        _ when host is { Manifest: null } => $"Install-EtcdCluster -Member {name} puts its manifest in its place.",
        _ => $"Test-EtcdHost -Member {name} tells what is wrong on its host.",
    };
}
