using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Membership;

/// <param name="IsListed">Whether an interrupted run has already added the member to etcd's member list.</param>
/// <param name="HasEarlierMember">Whether the host must be cleared first. etcd never lets a removed member rejoin with its data.</param>
internal sealed record AddMemberState(ClusterMembership Joining, bool IsListed, bool HasEarlierMember, int MembersBefore)
{
    /// <summary>
    /// Whether an interrupted run has already passed the preflight. It is not repeated, because the partly configured host would fail it.
    /// </summary>
    public bool IsResumed { get; init; }

    /// <summary>Whether the staging folder has certificates of a removed member with this name, for another address or CA.</summary>
    public bool HasOldCertificates { get; init; }
}

/// <summary>Adds a member to a running cluster.</summary>
internal sealed class AddMemberProcedure(ClusterContext context, EtcdMember added) : MembershipProcedure<AddMemberState>(context)
{
    protected override ProcedurePlan Plan(AddMemberState state)
    {
        ClusterMembership joining = state.Joining;
        EtcdMember member = joining.Member;
        RemainingTask? bootstrapWarning = state.MembersBefore > 1 ? null : new(
            $"If member {Context.Topology.Members[0]} loses its data while it still has initial-cluster-state=new, it will start a new, "
                + "empty cluster.",
            new FollowUp.DisableBootstrap());
        return new($"Add {member} ({Context.Hosts.NameOf(member)}) to {Context.Topology}: {SizeOf(joining.Topology)}",
        [
            RecordChange(RecordOf(member)) with
            {
                Preconditions =
                [
                    joining.RequireSafeJoinAsync,
                    .. state.HasOldCertificates ? [] : (PhaseAction[])[token => Task.Run(CertificatesOf(joining).ToIssue, token)],
                    state.HasEarlierMember || state.HasOldCertificates ? joining.RequireSameCaAsync : joining.RequireInstallableAsync,
                ],
            },
            CertificateReissue.For(Context.With(joining.Topology), [member]).When(state.HasOldCertificates),
            joining.ClearHost("clear-host", isLeaving: false).When(state.HasEarlierMember),
            .. Join(joining, state.IsListed, state.HasOldCertificates ? InstallWork.Certificates : InstallWork.None),
            .. Finish(joining, joining.Topology, EtcdMembershipStatus.Joined, bootstrapWarning),
        ])
        {
            Preflight = state.IsResumed ? null : joining.Preflight(isCleared: state.HasEarlierMember),
            Lock = joining.LockAsync,
        };
    }

    protected override async Task<AddMemberState> ObserveAsync(CancellationToken cancellationToken)
    {
        // The topology already has the member if an earlier attempt was interrupted.
        EtcdMember[] members = Current.Members.Any(m => m.Name == added.Name)
            ? [.. Current.Members.Select(m => m.Name == added.Name ? added : m)]
            : [.. Current.Members, added];
        ClusterMembership joining = For(Validated(Current with { Members = members }), added);
        await joining.RequireNotForeignAsync(cancellationToken);
        bool isListed = Listed(added) is not null;
        bool hasEarlierMember = !isListed && await joining.HasEarlierMemberAsync(cancellationToken);
        return new(joining, isListed, hasEarlierMember, Context.Facts.Quorum.Members.Count)
        {
            HasOldCertificates = !isListed && CertificatesOf(joining).HasInvalidFiles,
            IsResumed = Listed(added) is { HasStarted: true }
                || (isListed && await joining.IsRecordedAsync(RecordOf(added), cancellationToken)),
        };
    }

    private StagedCertificates CertificatesOf(ClusterMembership joining)
        => Context.Staging.Certificates(joining.Topology, joining.Member, Context.Clock.GetUtcNow());

    private static MemberChangeRecord RecordOf(EtcdMember member) => new(MemberAction.Add, member.Name, member.Address);
}
