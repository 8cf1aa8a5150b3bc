using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>
/// Reports the state of every member that is in the running cluster or in the topology. For a member that has a problem, the report also
/// names the cmdlet that fixes the problem.
/// </summary>
internal static class MemberStatuses
{
    // Fragments of the log messages with which etcd exits when its data is lost or unusable. A restart does not fix these failures.
    // Sources: log.go (commitTo) in raft, and cluster_util.go and corrupt.go in etcdserver.
    private static readonly string[] DataLossMessages =
        ["tocommit(", "has already been bootstrapped", "found data inconsistency with peers", "has been permanently removed"];

    /// <summary>Returns the status of every member that is in the running cluster or in the topology.</summary>
    /// <param name="view">The observed state of the cluster and of all its reachable hosts.</param>
    /// <param name="hosts">The members' hosts. They are used to read the etcd log of each unhealthy member.</param>
    public static async Task<IReadOnlyList<EtcdMemberStatus>> OfAsync(
        ClusterView view, ClusterHosts hosts, string stagingPath, CancellationToken cancellationToken)
    {
        EtcdQuorum cluster = view.Quorum;
        var reasons = new UnhealthyReasons(hosts);
        IEnumerable<(EtcdMember? Member, EtcdQuorumMember? Entry)> all =
        [
            .. cluster.Topology.Members.Select(member => ((EtcdMember?)member, view.Find(member))),
            .. cluster.Members.Where(m => m.Member is null || view.Find(m.Member) != m)
                .Select(m => ((EtcdMember?)null, (EtcdQuorumMember?)m)),
        ];
        return await Task.WhenAll(all.Select(async one =>
        {
            bool shouldReadLog = one.Member is not null && view.Hosts.TryGetValue(one.Member.Name, out HostEtcd? host)
                && host.Stopped is null && !(one.Entry is { } entry && ClusterView.IsHealthy(entry));
            string log = shouldReadLog ? await reasons.LogAsync(cluster.Topology, one.Member!, cancellationToken) : "";
            return Of(view, one.Member, one.Entry, log) with
            {
                StagingPath = stagingPath,
                HostName = one.Member is null ? null : hosts.NameOf(one.Member),
            };
        }));
    }

    /// <summary>Returns the status of one member.</summary>
    /// <param name="member">The member's entry in the topology; null if the member is not in the topology.</param>
    /// <param name="entry">The member's entry in etcd's member list; null if the member is not in that list.</param>
    /// <param name="log">The last message of the member's etcd log; empty if unknown.</param>
    public static EtcdMemberStatus Of(ClusterView view, EtcdMember? member, EtcdQuorumMember? entry, string log)
    {
        HostEtcd? host = member is null ? null : view.Hosts.GetValueOrDefault(member.Name);
        EtcdDataOwner? data = host is null ? null : OwnerOf(host, entry?.Id, view.Quorum.ClusterId);
        EtcdMemberState state = StateOf(member, entry, host, data, log);
        EtcdHostException? danger = null;
        if (member is not null && host is not null)
        {
            danger = NextStartRule.DataUnavailable(member.Name, view.Quorum.Topology, member, host);
            bool works = state is EtcdMemberState.Healthy or EtcdMemberState.CatchingUp;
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
            Role = entry is null || !view.Quorum.IsMemberListKnown ? null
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
            Remedy = danger?.RecommendedAction ?? RemedyOf(state, member?.Name, entry, host, view.Quorum),
        };
    }

    // Determines which member and cluster the etcd data on a host belongs to. The method compares the member ID and cluster ID in the data
    // with the IDs that the running cluster reports. If the cluster reports no IDs, the method falls back to IDs that are computed from the
    // topology. This fallback is less reliable: a computed ID is wrong for a member that joined after the cluster was created.
    private static EtcdDataOwner OwnerOf(HostEtcd host, string? memberId, string? clusterId)
        => host.DataIds is not { } ids ? host.Data.Owner
            : clusterId is not null && EtcdIds.Hex(ids.ClusterId) != clusterId ? EtcdDataOwner.AnotherCluster
            : EtcdIds.Hex(ids.MemberId) == memberId ? EtcdDataOwner.ThisMember
            : clusterId is null ? host.Data.Owner
            : EtcdDataOwner.ThisCluster;

    // Returns the member's state. The conditions are tested in order, and the first one that holds decides.
    private static EtcdMemberState StateOf(
        EtcdMember? member, EtcdQuorumMember? entry, HostEtcd? host, EtcdDataOwner? data, string log)
        => member is null ? EtcdMemberState.NotInTopology
            : entry is null ? (data == EtcdDataOwner.ThisCluster ? EtcdMemberState.Removed : EtcdMemberState.NotAdded)
            : entry.ServingState == EtcdServingState.Serving ? EtcdMemberState.Healthy
            : ClusterView.IsHealthy(entry) ? EtcdMemberState.CatchingUp
            : host is null ? EtcdMemberState.Unknown
            : !entry.HasStarted ? (host.MayRun ? EtcdMemberState.JoinFailed : EtcdMemberState.NotStarted)
            : data is EtcdDataOwner.None or EtcdDataOwner.AnotherCluster || (data == EtcdDataOwner.ThisCluster && entry.Id is not null)
                || DataLossMessages.Any(words => log.Contains(words, StringComparison.Ordinal)) ? EtcdMemberState.DataLost
            : host.Stopped is not null ? EtcdMemberState.Stopped
            : entry.ServingState == EtcdServingState.Unknown && host.Own.Count > 0 ? EtcdMemberState.Unknown
            : EtcdMemberState.Down;

    private static string ReasonOf(EtcdMemberState state, EtcdQuorumMember? entry, HostEtcd? host, string log)
    {
        if (state == EtcdMemberState.Down && host is { IsKubeletRunning: false, Own.Count: 0 })
        {
            return "neither etcd nor the kubelet is running";
        }

        string why = state switch
        {
            EtcdMemberState.Removed => "the member was removed from the cluster, but its data is still on the host",
            EtcdMemberState.NotAdded => "the member is not in the cluster's member list",
            EtcdMemberState.NotInTopology when !entry!.HasStarted => "the member was added but has never started",
            EtcdMemberState.NotInTopology => $"the cluster lists the member at {string.Join(", ", entry!.PeerUrls)}",
            EtcdMemberState.DataLost when host!.Data.Owner == EtcdDataOwner.None => "the member's data is missing",
            EtcdMemberState.DataLost when log.Length == 0 => host!.Data.Text,
            _ => entry!.Reason,
        };
        return log.Length == 0 ? why : $"{why} (etcd's log: {log})";
    }

    private static string RemedyOf(EtcdMemberState state, string? name, EtcdQuorumMember? entry, HostEtcd? host, EtcdQuorum quorum)
    {
        (string repair, string remove) = (OnMember("Repair-EtcdMember"), OnMember("Remove-EtcdMember"));
        return state switch
        {
            EtcdMemberState.Healthy => "",
            EtcdMemberState.Unknown when host is null => "Start the host, or make it reachable from this computer. If the host is gone "
                + $"permanently, run {(quorum.HasQuorum == true ? $"{repair} -Address <new host>" : Command("Get-EtcdRecoveryOption"))}.",
            EtcdMemberState.Unknown => "Make the member's client port reachable from this computer.",
            EtcdMemberState.Stopped => $"Run {OnMember("Start-EtcdMember")} to start the member.",
            EtcdMemberState.CatchingUp => $"Run {repair} to promote the learner once it has caught up.",
            EtcdMemberState.NotStarted or EtcdMemberState.JoinFailed
                => $"Run {repair} to finish adding the member, or {remove} to remove it.",
            EtcdMemberState.Removed => $"Run {repair} to add the member again, or {OnMember("Uninstall-EtcdMember")} to clean its host.",
            EtcdMemberState.NotAdded => $"Run {repair} to add the member to the cluster.",
            EtcdMemberState.DataLost => $"Run {repair} to replace the member's data with a copy from the cluster.",
            EtcdMemberState.NotInTopology => $"Run {Command("Remove-EtcdMember", $"-MemberId {entry!.Id}")} to remove the member, "
                + $"or {Command("Import-EtcdCluster", "-Refresh")} to add it to the topology.",
            _ when host is { IsKubeletRunning: false } => "Start the kubelet: run systemctl start kubelet, or Install-EtcdKubeletService.",
            _ when host is { Manifest: null } => $"Run {OnMember("Install-EtcdCluster")} to install the missing manifest.",
            _ => $"Run {OnMember("Test-EtcdHost")} to find the problem on the host.",
        };

        string Command(string cmdlet, string arguments = "") => CommandText.For(quorum.Topology, cmdlet, arguments);

        string OnMember(string cmdlet) => Command(cmdlet, $"-Member {name}");
    }
}
