using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Core.Cluster.Rules;

/// <summary>The questions about the hosts and the quorum that several preconditions share.</summary>
internal static class Readiness
{
    extension(ClusterFacts facts)
    {
        /// <summary>
        /// Whether a majority of the hosts can be locked. Every command that stops, starts or replaces members needs this.
        /// </summary>
        public bool CanLock => QuorumRule.IsMajority(facts.Topology.Members.Count(facts.CanChange), facts.Topology.Members.Count);

        /// <summary>Whether all members are healthy voters whose hosts can be changed.</summary>
        public bool IsComplete => facts.HasQuorum
            && facts.Topology.Members.All(facts.CanChange)
            && facts.Quorum.Members.All(entry => entry.Member is not null && entry.ServingState == EtcdServingState.Serving);

        /// <summary>
        /// Checks whether a command can lock and change the member's host. Hosts that were skipped are assumed to be usable.
        /// </summary>
        public bool CanChange(EtcdMember member)
            => facts.AreHostsSkipped || (facts.HostOf(member) is { HasLeftControlPlane: false } && !facts.IsForeign(member));

        /// <summary>Checks whether all voters except the given member are healthy.</summary>
        public bool AreOthersHealthy(EtcdMember member)
            => facts.Quorum.Members.All(m => m.IsLearner || m.Member?.Name == member.Name || m.ServingState == EtcdServingState.Serving);

        /// <summary>Checks whether a member is one of the first members, and has never joined a quorum. It has no data to lose.</summary>
        public bool AwaitsBootstrap(EtcdMember member)
        {
            bool hasNeverHadQuorum = !facts.IsBootstrapped && facts.RespondingClusterId is null;

            // A member publishes its client URL as soon as it is part of a quorum.
            bool hasNeverJoined = facts.View.Find(member) is { HasStarted: true, LacksClientUrl: true };
            return hasNeverHadQuorum || hasNeverJoined;
        }

        /// <summary>Applies the quorum rule as if the cluster had been stable for long enough.</summary>
        public EtcdQuorumDecision Decide(Disruption disruption)
            => QuorumRule.Decide(
                disruption with { DivergentMembers = DataComparison.Divergent(facts.Data.Compared) }, facts.View, TimeSpan.Zero);

        /// <summary>Checks that the quorum guard would wait for nothing but an election before a disruption.</summary>
        public bool Allows(Disruption disruption)
        {
            EtcdQuorumDecision decision = facts.Decide(disruption);
            return decision.IsAllowed || decision.Reason == EtcdQuorumReason.NoStableLeader;
        }

        public bool CanRestart(EtcdMember member)
        {
            bool isServing = facts.View.Find(member)?.ServingState == EtcdServingState.Serving;
            return !isServing || facts.Allows(new(EtcdQuorumAction.Restart, member) { NeedsKubelet = false });
        }

        /// <summary>
        /// Applies a check to the members' hosts, and returns the first error. Hosts that are down or foreign are skipped.
        /// </summary>
        public EtcdHostException? HostRefusal(IEnumerable<EtcdMember> members, NextStartRule.Check check)
        {
            foreach (HostFacts host in members.Select(facts.HostOf).OfType<HostFacts>())
            {
                if (facts.Roles.Of(host) != HostRole.Foreign && check(host.HostName, facts.Topology, host.Member, host.Etcd) is { } refusal)
                {
                    return refusal;
                }
            }

            return null;
        }
    }
}
