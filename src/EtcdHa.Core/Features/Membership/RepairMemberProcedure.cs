using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Install;

namespace EtcdHa.Core.Features.Membership;

/// <summary>The observed state of a member that is being repaired.</summary>
/// <param name="Leaving">The member as it is before the repair.</param>
/// <param name="Joining">The replacement member, which may be on another host.</param>
/// <param name="Listed">The member's entry in etcd's member list, or null if it has none.</param>
internal sealed record RepairMemberState(ClusterMembership Leaving, ClusterMembership Joining, EtcdQuorumMember? Listed)
{
    /// <summary>What is wrong with the data of a healthy member; null if the member is unhealthy or its data is intact.</summary>
    public string? DataFault { get; init; }

    /// <summary>Whether an interrupted run has already started the replacement member, which then only has to finish joining.</summary>
    public bool IsStarted { get; init; }

    /// <summary>
    /// Whether an interrupted run has already added the learner. The preflight is then skipped, because the partly configured host would
    /// fail it.
    /// </summary>
    public bool HasPassedPreflight { get; init; }

    public IReadOnlyList<EtcdMember> WithoutCertificates { get; init; } = [];

    public bool ChangesHost => Leaving.Member.Address != Joining.Member.Address;
}

/// <summary>
/// Repairs a member by removing it from the cluster and adding it again. The member then gets its data from the other members.
/// </summary>
internal sealed class RepairMemberProcedure(ClusterContext context, RepairMemberRequest request)
    : MembershipProcedure<RepairMemberState>(context)
{
    public bool SkipSnapshot { get; init; }

    private EtcdMember Member => request.Member;

    protected override ProcedurePlan Plan(RepairMemberState state)
    {
        ClusterMembership leaving = state.Leaving;
        ClusterMembership joining = state.Joining;
        ClusterMembership removed = state.ChangesHost ? leaving : joining;
        Phase[] replace =
        [
            new Phase("remove-member", $"Remove {Member} from the cluster")
            {
                Pending = Change.OnCluster($"remove member {state.Listed?.Id}"),
                Apply = token => removed.RemoveAsync(state.Listed!.Id!, refuseIfHealthy: state.DataFault is null, token),
                IsPointOfNoReturn = true,
            }.When(state.Listed?.Id is not null),
            leaving.ClearHost("clear-old-host", isLeaving: true, joining.Member.Address).When(state.ChangesHost),
            CertificateReissue.For(Context.With(joining.Topology), state.WithoutCertificates),
            joining.ClearHost("clear-host", isLeaving: false),
            new("clear-corrupt-alarm", "If etcd has a CORRUPT alarm, verify that the remaining members have identical data")
            {
                Pending = Change.OnCluster("disarm the CORRUPT alarm, if it is raised"),
                Apply = joining.ClearCorruptAlarmAsync,
            },
        ];

        // The repair of a stacked member issues no certificate.
        PhaseAction[] certificate = joining.Topology.ManagedBy == EtcdManager.Kubeadm ? [joining.RequireValidCertificateAsync] : [];
        return new(Summary(state),
        [
            // Until the repaired member is a voter again, one more failure may cause a quorum loss.
            SafetySnapshot.Phase("snapshot", Context, token => SafetySnapshot.SaveOrRefuseAsync(Context, Member, token))
                .When(!SkipSnapshot && !state.IsStarted),
            RecordChange(request.Record) with
            {
                Preconditions = state.IsStarted ? [] : [joining.RequireSafeJoinAsync, joining.RequireSameCaAsync, .. certificate],
            },
            .. state.IsStarted ? [] : replace,
            .. Join(joining, state.IsStarted, state.IsStarted ? InstallWork.None : InstallWork.Certificates),
            .. Finish(joining, joining.Topology, EtcdMembershipStatus.Replaced, NewUrlWarning(state), OldCaKeyWarning(state)),
        ])
        {
            Preflight = state.IsStarted || state.HasPassedPreflight ? null : joining.Preflight(isCleared: true, leaving.Member),
            DataLoss = $"none, unless {Member} has data that the other members have lost.",
            Downtime = $"none, unless another member fails before {Member} has joined again.",
            Lock = joining.LockAsync,
        };
    }

    protected override async Task<RepairMemberState> ObserveAsync(CancellationToken cancellationToken)
    {
        EtcdMember repaired = request.Repaired;
        Context.Staging.Ca.Read(Context.Clock.GetUtcNow());
        EtcdTopology desired = repaired == Member ? Current : Replaced(Member, repaired);
        if (!request.ChangesHost)
        {
            await Context.Hosts.RedirectAsync(Member, repaired);
        }

        ClusterMembership joining = For(desired, repaired);
        bool isRecorded = await joining.IsRecordedAsync(request.Record, cancellationToken);
        await joining.RequireNotForeignAsync(cancellationToken);
        await joining.KeepManifestAsync(joining.Member, isRecorded, cancellationToken);
        return new(For(Current, Member), joining, Listed(Member) ?? Listed(repaired))
        {
            DataFault = request.DataFault(Context.Facts),
            HasPassedPreflight = isRecorded && Listed(repaired) is { IsLearner: true },
            IsStarted = request.IsStarted(Context.Facts),
            WithoutCertificates = desired.ManagedBy == EtcdManager.Kubeadm ? []
                : await CertificateReissue.FindAsync(Context.With(desired), [joining.Member], cancellationToken),
        };
    }

    private RemainingTask? NewUrlWarning(RepairMemberState state)
    {
        string newUrl = state.Joining.Member.ClientUrl(state.Joining.Topology);
        return newUrl == Member.ClientUrl(state.Leaving.Topology) ? null : ForApiServers($"{Member} now serves clients at {newUrl}.");
    }

    private RemainingTask? OldCaKeyWarning(RepairMemberState state)
    {
        EtcdTopology before = state.Leaving.Topology;
        if (!state.ChangesHost || !before.HasCaKey(Member))
        {
            return null;
        }

        return new($"The old host of {Member} still has a copy of the CA key, in {before.CertificatesDir} "
            + "or in a renamed directory beside it. "
            + $"Unless {state.Joining.Member.Address} is the same machine, delete the key before the host is reused.");
    }

    private string Summary(RepairMemberState state)
    {
        EtcdMember repaired = state.Joining.Member;
        string where = state.ChangesHost ? $" at {repaired.Address} ({Context.Hosts.NameOf(repaired)})" : "";
        string why = state switch
        {
            { IsStarted: true } => "resumed",
            { Listed: { } listed } => state.DataFault ?? listed.Reason,
            _ => "the member is missing from etcd's member list",
        };
        return $"Replace member {Member} ({why}): remove the member from the cluster and add it again{where}. "
            + "Its data directory is renamed, not deleted";
    }
}
