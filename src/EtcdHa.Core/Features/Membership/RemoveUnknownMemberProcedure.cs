using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Features.Membership;

/// <summary>Removes a member that is not in the topology. Its host is unknown and is not changed.</summary>
/// <param name="id">The member's ID, in hex.</param>
internal sealed class RemoveUnknownMemberProcedure(ClusterContext context, string id) : MembershipProcedure<EtcdQuorum>(context)
{
    private Disruption Removal => new(EtcdQuorumAction.Remove, []) { UnknownMemberId = id };

    protected override ProcedurePlan Plan(EtcdQuorum state)
    {
        EtcdQuorumMember other = state.Members.First(m => m.Id == id);
        int voters = state.Voters - (other.IsLearner ? 0 : 1);
        return new(
            $"Remove {other.Name} ({string.Join(", ", other.PeerUrls)}) from {Topology} permanently: {voters} voters, quorum "
                + $"{QuorumRule.MajorityOf(voters)}",
        [
            new("remove-member", "Remove the member. Its host is not changed")
            {
                Preconditions = [token => new LastEndpointCheck(Context).RequireRemovableAsync(other, token)],
                Pending = Change.OnCluster($"remove member {id}"),
                Apply = token => RemoveAsync(other, token),
                IsPointOfNoReturn = true,
            },
        ]);
    }

    protected override Task<EtcdQuorum> ObserveAsync(CancellationToken cancellationToken) => Task.FromResult(Context.Facts.Quorum);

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
