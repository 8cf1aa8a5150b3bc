using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Features.Membership;

/// <summary>Renames a member, with one restart. The member keeps its ID, address and data.</summary>
internal sealed class RenameMemberProcedure(ClusterContext context, EtcdMember member, EtcdMember renamed)
    : MembershipProcedure<ClusterMembership>(context)
{
    protected override ProcedurePlan Plan(ClusterMembership state) => new(
        $"Rename member {member} to {state.Member}. The member gets new certificates and restarts once",
        [
            RecordChange(new(MemberAction.Set, member.Name, NewName: state.Member.Name)) with
            {
                Preconditions = [state.RequireInstallableAsync],
            },
            .. state.Install(catchUp: null),
            new Phase("delete-old-files", "Delete the files for the member's old name from the staging folder")
            {
                Pending = Change.OnWorkstation($"delete the configuration, certificates and keys of {member}"),
                Apply = token => Task.Run(() => Context.Staging.RemoveMember(member), token),
            }.When(state.Member.Name != member.Name),
            .. Finish(state, state.Topology, EtcdMembershipStatus.Renamed),
        ]);

    protected override async Task<ClusterMembership> ObserveAsync(CancellationToken cancellationToken)
    {
        EtcdTopology desired = Replaced(member, renamed);
        await Context.Hosts.RedirectAsync(member, renamed);
        return await For(desired, renamed).KeepManifestAsync(member, isResumed: false, cancellationToken);
    }
}
