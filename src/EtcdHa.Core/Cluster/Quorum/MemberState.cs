using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Logs;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Determines the state of one member from what etcd and its host report.</summary>
internal static class MemberState
{
    /// <param name="member">The member's entry in the topology; null if the member is not in the topology.</param>
    /// <param name="entry">The member's entry in etcd's member list; null if the member is not in that list.</param>
    /// <param name="log">The last message of the member's etcd log; empty if unknown.</param>
    public static EtcdMemberStatus Determine(ClusterView view, EtcdMember? member, EtcdQuorumMember? entry, string log)
    {
        EtcdTopology topology = view.Quorum.Topology;
        HostEtcd? host = member is null ? null : view.Hosts.GetValueOrDefault(member.Name);
        EtcdDataOwner? data = host is null ? null : OwnerOf(host, entry?.Id, view.Quorum.ClusterId);

        // If the manifest points to another directory, etcd's log says nothing about the member's data.
        bool isLogRelevant = host is null || NextStartRule.OtherDirectory(topology, host) is null;
        EtcdMemberState state = StateOf(member, entry, host, data, isLogRelevant ? log : "");
        string? danger = null;
        if (member is not null && host is not null)
        {
            if (host.ReadFailure is null && IsDataUninspected(view, member, host))
            {
                data = EtcdDataOwner.Unknown;
                if (state == EtcdMemberState.DataLost)
                {
                    state = host.IsRunning ? EtcdMemberState.Unknown : EtcdMemberState.Down;
                }
            }
            else if (NextStartRule.DataUnavailable(member.Name, topology, member, host) is { } unavailable)
            {
                danger = unavailable.MessageWithout(member.Name);
                data = EtcdDataOwner.Unknown;
                if (state is not (EtcdMemberState.Healthy or EtcdMemberState.CatchingUp))
                {
                    state = EtcdMemberState.DataUnavailable;
                }
            }
            else
            {
                danger = NextStartRule.ForceNewCluster(member.Name, topology, member, host)?.MessageWithout(member.Name);
            }
        }

        return new EtcdMemberStatus
        {
            Topology = topology,
            Member = member,
            Name = member?.Name ?? entry!.Name,
            MemberId = entry?.Id,
            PeerUrls = entry?.PeerUrls ?? [],
            State = state,
            Role = view.Quorum.IsMemberListKnown ? RoleOf(entry) : null,
            Lag = LagOf(view.Quorum, entry),
            Version = entry?.Health?.Version,
            Alarms = AlarmsOf(view.Quorum, entry),
            Container = ContainerStateOf(host),
            ContainerId = host is { IsRunning: true } ? host.Own[0].Container : "",
            Data = data,
            Reason = danger is null ? ReasonOf(state, entry, host, log) : ErrorText.AsEvidence(danger),
        };
    }

    /// <summary>Checks whether a member's data may be in another directory than the topology's, which is the only one inspected.</summary>
    public static bool IsDataUninspected(ClusterView view, EtcdMember member, HostEtcd host)
    {
        // A service without --data-dir keeps its data in a folder of its own name.
        bool isService = view.Quorum.Topology.ManagedBy == EtcdManager.Systemd;
        bool hasTraceOfEtcd = host.Settings is not null || host.DataIds is not null || host.MissingMount is not null;
        if (hasTraceOfEtcd)
        {
            return isService && RunsOnOtherData(host);
        }

        if (member.UnknownSettings is not null)
        {
            return true;
        }

        // A stopped service is assumed to be like the running ones.
        return isService && view.Hosts.Values.Any(RunsOnOtherData);
    }

    // The members answer at different moments, so under load a follower can report a higher index than its leader.
    private static ulong? LagOf(EtcdQuorum cluster, EtcdQuorumMember? entry) => entry is { IsLeader: true, Health.RaftIndex: not null }
        ? 0
        : cluster.Members.Max(other => other.Health?.RaftIndex) - entry?.Health?.RaftIndex;

    private static bool RunsOnOtherData(HostEtcd host) => host.Own.Any(process => process.UsesOtherData);

    private static EtcdContainerState ContainerStateOf(HostEtcd? host) => host switch
    {
        null => EtcdContainerState.Unknown,
        { IsRunning: true } => EtcdContainerState.Running,
        { Manifest: not null } => EtcdContainerState.Starting,
        _ => EtcdContainerState.Absent,
    };

    private static EtcdMemberRole? RoleOf(EtcdQuorumMember? entry) => entry switch
    {
        null => null,
        { IsLearner: true } => EtcdMemberRole.Learner,
        { IsLeader: true } => EtcdMemberRole.Leader,
        { Health.StatusError.Length: > 0 } => null,
        _ => EtcdMemberRole.Follower,
    };

    // If the running cluster reports no IDs, fall back to the IDs computed from the topology. These are wrong for a member that joined
    // after the bootstrap.
    private static EtcdDataOwner OwnerOf(HostEtcd host, string? memberId, string? clusterId)
    {
        if (host.DataIds is not { } ids)
        {
            return host.Data.Owner;
        }

        if (clusterId is not null && EtcdIds.Hex(ids.ClusterId) != clusterId)
        {
            return EtcdDataOwner.AnotherCluster;
        }

        if (EtcdIds.Hex(ids.MemberId) == memberId)
        {
            return EtcdDataOwner.ThisMember;
        }

        return clusterId is null ? host.Data.Owner : EtcdDataOwner.ThisCluster;
    }

    private static EtcdMemberState StateOf(
        EtcdMember? member, EtcdQuorumMember? entry, HostEtcd? host, EtcdDataOwner? data, string log)
    {
        if (member is null)
        {
            return EtcdMemberState.NotInTopology;
        }

        if (entry is null)
        {
            return data == EtcdDataOwner.ThisCluster ? EtcdMemberState.Removed : EtcdMemberState.NotAdded;
        }

        if (ClusterView.IsHealthy(entry))
        {
            return entry.ServingState == EtcdServingState.Serving ? EtcdMemberState.Healthy : EtcdMemberState.CatchingUp;
        }

        if (host is null)
        {
            return EtcdMemberState.Unknown;
        }

        if (!entry.HasStarted)
        {
            return host.MayRun ? EtcdMemberState.StartFailed : EtcdMemberState.NotStarted;
        }

        bool hasOtherData = data == EtcdDataOwner.AnotherCluster || (data == EtcdDataOwner.ThisCluster && entry.Id is not null);
        if (host.DataIds is null || hasOtherData || EtcdLog.ReportsDataLoss(log))
        {
            return EtcdMemberState.DataLost;
        }

        if (host.Stopped is not null)
        {
            return EtcdMemberState.Stopped;
        }

        bool runsWithoutResponding = entry.ServingState == EtcdServingState.Unknown && host.IsRunning;
        return runsWithoutResponding ? EtcdMemberState.Unknown : EtcdMemberState.Down;
    }

    private static string ReasonOf(EtcdMemberState state, EtcdQuorumMember? entry, HostEtcd? host, string log)
    {
        if (state == EtcdMemberState.Down && host is { IsKubeletRunning: false, IsRunning: false })
        {
            return "neither etcd nor the kubelet is running";
        }

        string reason = state switch
        {
            EtcdMemberState.Removed => "the member was removed from the cluster, but its data is still on the host",
            EtcdMemberState.NotAdded => "the member is not in the cluster's member list",
            EtcdMemberState.NotInTopology when !entry!.HasStarted => "the member was added but has never started",
            EtcdMemberState.NotInTopology => $"the cluster lists the member at {string.Join(", ", entry!.PeerUrls)}",
            EtcdMemberState.DataLost => WhyDataIsLost(entry!, host!, log),
            _ => entry!.Reason,
        };
        return WithLog(reason, log);
    }

    private static string WhyDataIsLost(EtcdQuorumMember entry, HostEtcd host, string log)
    {
        if (host.Data.Owner == EtcdDataOwner.None)
        {
            return "the member's data is missing";
        }

        bool mayOnlyLogShowLoss = host.DataIds is not null && log.Length > 0;
        return mayOnlyLogShowLoss ? entry.Reason : host.Data.Text;
    }

    public static string WithLog(string reason, string log) => log.Length == 0 ? reason : $"{reason} (etcd's log: {log})";

    // Every healthy member reports the alarms of the whole cluster. Returns null if no member has reported them.
    private static string[]? AlarmsOf(EtcdQuorum cluster, EtcdQuorumMember? entry)
    {
        EtcdEndpointHealth? report = cluster.Members
            .Where(member => member.ServingState == EtcdServingState.Serving)
            .Select(member => member.Health)
            .OfType<EtcdEndpointHealth>()
            .FirstOrDefault(health => health.Healthy || health.Alarms.Count > 0);
        if (report is null)
        {
            return null;
        }

        // An alarm whose member has left the cluster has no owner, and is shown on all members.
        ILookup<string, string> ownersByAlarm = report.AlarmOwners
            .Where(owner => cluster.Members.Any(member => member.Id == owner.MemberId))
            .ToLookup(owner => owner.Alarm, owner => owner.MemberId);
        return [.. report.Alarms.Distinct().Where(alarm => !ownersByAlarm.Contains(alarm) || ownersByAlarm[alarm].Contains(entry?.Id))];
    }
}
