using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Membership;

/// <summary>Removes a member that is not in the topology. Its host is unknown and is not changed.</summary>
/// <param name="id">The member's ID, in hex.</param>
internal sealed class RemoveUnknownMemberProcedure(ClusterContext context, string id) : MembershipProcedure<EtcdQuorum>(context)
{
    private Disruption Removal => new(EtcdQuorumAction.Remove, []) { OtherId = id };

    protected override ProcedurePlan Plan(EtcdQuorum state)
    {
        EtcdQuorumMember other = state.Members.First(m => m.Id == id);
        int voters = state.Voters - (other.IsLearner ? 0 : 1);
        return new(
            $"Remove {other.Name} ({string.Join(", ", other.PeerUrls)}) from {Topology} permanently: {voters} voters, quorum "
                + $"{(voters / 2) + 1}",
        [
            new("remove-member", "Remove the member. Its host is not changed")
            {
                Preconditions = [token => QuorumGuard.RequirePossibleAsync(Removal, token)],
                Pending = Change.OnCluster($"remove member {id}"),
                Apply = token => RemoveAsync(other, token),
                IsPointOfNoReturn = true,
            },
        ]);
    }

    protected override async Task<EtcdQuorum> ObserveAsync(CancellationToken cancellationToken)
    {
        MemberList list = await MemberList.ReadAsync(Context, cancellationToken);
        EtcdQuorumMember other = list.Cluster.Members.FirstOrDefault(m => m.Id == id)
            ?? throw new EtcdClusterException(EtcdError.MemberIdNotFound, id) { Subject = list.Cluster };

        // Removal by member ID is meant for members that the topology does not list. Refuse it for a listed member, even if the topology
        // has an outdated address for that member. If two entries in etcd's member list match the same topology member, allow removing the
        // second entry.
        return other.Member is { } own && list.Cluster.Members.First(m => m.Member?.Name == own.Name) == other
            && (ClusterView.IsHealthy(other) || list.Find(own) == other)
            ? throw new EtcdClusterException(EtcdError.MemberIdInTopology, id, own) { Subject = own }
            : list.Cluster;
    }

    private async Task RemoveAsync(EtcdQuorumMember other, CancellationToken cancellationToken)
    {
        ClusterView view = await QuorumGuard.ChangeMembersAsync(new MemberRemoved(id), Removal, cancellationToken);
        await OperationRecord.EndAsync(Context.Hosts, OperationKind.MemberChange, cancellationToken);
        if (other.Name != id)
        {
            Context.Events.Warning(
                $"{other.Name} was removed, but its host was not changed. Delete the etcd manifest on that host, or the kubelet will "
                + "keep restarting etcd.");
        }

        Report(new(other.Name), id, EtcdMembershipStatus.Removed, view);
    }
}
