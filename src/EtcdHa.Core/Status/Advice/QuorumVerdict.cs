using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Advice;

/// <summary>What etcd's answers show about the cluster as a whole.</summary>
internal static class QuorumVerdict
{
    /// <summary>
    /// The quorum does not count as lost while any voter reports a leader, even if all health checks timed out. Such timeouts only mean
    /// that the hosts or the workstation are slow.
    /// </summary>
    public static bool IsLost(EtcdQuorum quorum)
    {
        EtcdQuorumMember[] answering = AnsweringVoters(quorum);
        bool hasLeader = answering.Any(voter => voter.Health!.LeaderId is not null);
        if (quorum.Healthy > 0 || hasLeader)
        {
            return false;
        }

        return answering.Length > 0 || quorum.HasQuorum == false;
    }

    /// <summary>Checks whether etcd's answers describe the topology's members.</summary>
    public static bool CanJudgeMembers(StatusFacts facts)
    {
        if (!MayBeInstalled(facts))
        {
            return false;
        }

        bool hasMigrated = facts.Claims.Migration is not null && facts.HasLeftOldMembers;
        if (hasMigrated)
        {
            return false;
        }

        // An unfinished restore explains a split, and another cluster ID.
        if (UnfinishedRule.IsRestoring(facts))
        {
            return true;
        }

        bool runsUnderOtherId = facts.IsOtherCluster && facts.RunningClusterId is not null && facts.Commands.Refresh().Helps;
        return !facts.Membership.IsSplit && !runsUnderOtherId;
    }

    public static bool MayBeInstalled(StatusFacts facts)
    {
        if (facts.IsBootstrapped || facts.RespondingClusterId is not null || facts.StagingError is not null)
        {
            return true;
        }

        // An import finds no cluster ID if all members have lost their data. The hosts' records show that the cluster has existed.
        bool isManagedByOtherTool = facts.Topology.ManagedBy != EtcdManager.EtcdHa;
        bool hasRecords = facts.Hosts.Any(host => host.Records.Count > 0);
        if (facts.Topology.MemberListGuessed && (isManagedByOtherTool || hasRecords))
        {
            return true;
        }

        bool hasOtherData = facts.Hosts.Any(host => facts.Roles.Of(host) is HostRole.Leftover or HostRole.Foreign);
        bool runsOtherEtcd = facts.Hosts.Where(host => host.Etcd.IsRunning)
            .Any(host => isManagedByOtherTool || facts.Roles.Of(host) == HostRole.Unknown);
        bool reportsUnknownId = facts.ClusterId is null && facts.Health.Any(row => row.ClusterId is not null);
        return hasOtherData || runsOtherEtcd || reportsUnknownId;
    }

    public static EtcdQuorumMember[] AnsweringVoters(EtcdQuorum quorum)
        => [.. quorum.Members.Where(member => !member.IsLearner && member.Health?.MemberId is not null)];

    /// <summary>
    /// Checks whether the quorum is unknown because the members refuse EtcdHa's own client certificate. A member that is down refuses
    /// nothing, so a majority is enough.
    /// </summary>
    public static bool IsClientRefused(StatusFacts facts)
    {
        int refusals = facts.Health.Count(row => row.IsClientRefused);
        bool hasAnyAnswered = facts.Health.Any(row => row.MemberId is not null);
        return QuorumRule.IsMajority(refusals, facts.Topology.Members.Count) && !hasAnyAnswered;
    }
}
