using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Membership;

/// <summary>The observed state of a member that is to be repaired by removing it from the cluster and adding it again.</summary>
/// <param name="Leaving">The member as it is before the repair.</param>
/// <param name="Joining">The replacement member, which may be on another host.</param>
/// <param name="Listed">The member's entry in etcd's member list, or null if it has none.</param>
internal sealed record RepairMemberState(ClusterMembership Leaving, ClusterMembership Joining, EtcdQuorumMember? Listed)
{
    /// <summary>What is wrong with the data of a healthy member; null if the member is unhealthy or its data is intact.</summary>
    public string? DataFault { get; init; }

    /// <summary>
    /// Whether an earlier, interrupted repair has already started the replacement member. If true, only the remaining steps of joining the
    /// cluster are run.
    /// </summary>
    public bool IsStarted { get; init; }

    /// <summary>
    /// Whether an earlier, interrupted repair has already added the replacement member as a learner. If true, the preflight checks are
    /// skipped, because the partly configured host would fail them.
    /// </summary>
    public bool HasPassedPreflight { get; init; }

    public IReadOnlyList<EtcdMember> WithoutCertificates { get; init; } = [];

    public bool ChangesHost => Leaving.Member.Address != Joining.Member.Address;
}

/// <summary>
/// Repairs a member by removing it from the cluster and adding it again. The member then gets its data from the other members.
/// </summary>
internal sealed class RepairMemberProcedure(ClusterContext context, EtcdMember member) : MembershipProcedure<RepairMemberState>(context)
{
    /// <summary>The IP address of the new host that the repaired member moves to; null if the member stays on its current host.</summary>
    public string? Address { get; init; }

    /// <summary>
    /// The SSH target of the host that runs the member after the repair. If null, EtcdHa uses the member's previous SSH settings, and
    /// connects to the new <see cref="Address"/> if one is set.
    /// </summary>
    public EtcdSshTarget? SshTarget { get; init; }

    public bool SkipSnapshot { get; init; }

    protected override ProcedurePlan Plan(RepairMemberState state)
    {
        (ClusterMembership leaving, ClusterMembership joining) = (state.Leaving, state.Joining);
        ClusterMembership removed = state.ChangesHost ? leaving : joining;
        string newUrl = joining.Member.ClientUrl(joining.Topology);
        Phase[] replace =
        [
            new Phase("remove-member", $"Remove {member} from the cluster")
            {
                Preconditions = [removed.RequireSafeRemovalAsync, removed.RequireQuorumWithoutAsync],
                Pending = Change.OnCluster($"remove member {state.Listed?.Id}"),
                Apply = token => removed.RemoveAsync(state.Listed!.Id!, onlyDead: state.DataFault is null, token),
                IsPointOfNoReturn = true,
            }.When(state.Listed?.Id is not null),
            leaving.ClearHost("clear-old-host", isForGood: true).When(state.ChangesHost),
            CertificateReissue.For(Context.With(joining.Topology), state.WithoutCertificates),
            joining.ClearHost("clear-host", isForGood: false),
            new("clear-corrupt-alarm", "If etcd has a CORRUPT alarm, verify that the remaining members have identical data")
            {
                Pending = Change.OnCluster("disarm the CORRUPT alarm, if it is raised"),
                Apply = joining.ClearCorruptAsync,
            },
        ];
        return new(Summary(state),
        [
            // Save a snapshot before the repair. Until the repaired member is a voter again, one more failure may cause a quorum loss.
            SafetySnapshot.Phase("snapshot", Context, token => SafetySnapshot.SaveOrRefuseAsync(Context, member, token))
                .When(!SkipSnapshot && !state.IsStarted),
            RecordChange(RecordOf(joining.Member)) with
            {
                Preconditions = state.IsStarted ? [] :
                [
                    joining.RequireSafeJoinAsync, joining.RequireSameCaAsync,
                    token => joining.RequireJoinableDataAsync(isReplacement: true, token),
                ],
            },
            .. state.IsStarted ? [] : replace,
            .. Join(joining, state.IsStarted),
            .. Finish(
                joining, joining.Topology, EtcdMembershipStatus.Replaced,
                newUrl == member.ClientUrl(leaving.Topology) ? null
                    : $"{member} now serves clients at {newUrl}. " + (Topology.ControlPlaneHosts().Count > 0
                        ? $"To update the API servers, run: {CommandText.For(Context.Topology, "Update-EtcdExternalConfig")}"
                        : "If API servers use this cluster, add their hosts to the topology with Copy-EtcdClientFiles, "
                            + "and then run Update-EtcdExternalConfig."),
                !state.ChangesHost || !leaving.Topology.HoldsCaKey(member) ? null
                    : $"The old host of {member} still has a copy of the CA key, in {leaving.Topology.CertificatesDirectory} "
                        + "or in a renamed directory beside it. Delete the key before the host is reused."),
        ])
        {
            Preflight = state.IsStarted || state.HasPassedPreflight ? null : joining.Preflight(isCleared: true),
            DataLoss = $"none, unless {member} has data that the other members have lost.",
            Downtime = $"none, unless another member fails before {member} has joined again.",
            Lock = joining.LockAsync,
        };
    }

    protected override async Task<RepairMemberState> ObserveAsync(CancellationToken cancellationToken)
    {
        EtcdMember repaired = Repaired();
        MemberList list = await MemberList.ReadAsync(Context, member, repaired, cancellationToken);
        EtcdTopology desired = repaired == member ? list.Current : list.With(member, repaired);
        (EtcdQuorumMember? old, EtcdQuorumMember? there) = (list.Find(member), list.Find(repaired));
        if (there is not null && there != old && (old is not null || (there.Name != member.Name && there.HasStarted)))
        {
            throw list.Differs($"{there.Name} is at {repaired.Address}");
        }

        if (repaired.Address == member.Address)
        {
            await Context.Hosts.RedirectAsync(member, repaired);
        }

        ClusterMembership joining = For(desired, repaired);
        bool isRecorded = await joining.IsRecordedAsync(RecordOf(repaired), cancellationToken);

        // Refuse to repair a healthy member, unless its data was deleted or differs from the data of the other members. Another exception
        // is a member whose earlier repair was interrupted after it became a voter; the remaining steps of that repair must still run.
        bool isHealthy = old is { ServingState: EtcdServingState.Serving };
        string? dataFault = isHealthy ? await DataFaultAsync(cancellationToken) : null;
        if (isHealthy && dataFault is null && !(isRecorded && there == old))
        {
            throw new EtcdClusterException(EtcdError.MemberAlreadyHealthy, member.Name) { Subject = old };
        }

        await joining.RequireNotForeignAsync(cancellationToken);
        await joining.KeepManifestAsync(joining.Member, isRecorded, cancellationToken);
        return new(For(list.Current, member), joining, old ?? there)
        {
            DataFault = dataFault,
            HasPassedPreflight = isRecorded && there is { IsLearner: true },
            IsStarted = there is not null && ClusterView.IsHealthy(there) && dataFault is null,
            WithoutCertificates = await CertificateReissue.FindAsync(Context.With(desired), [joining.Member], cancellationToken),
        };
    }

    private MemberChangeRecord RecordOf(EtcdMember repaired)
        => new(MemberAction.Repair, member.Name, repaired.Address == member.Address ? null : repaired.Address);

    private string Summary(RepairMemberState state)
    {
        EtcdMember repaired = state.Joining.Member;
        string where = state.ChangesHost ? $" at {repaired.Address} ({Context.Hosts.NameOf(repaired)})" : "";
        string why = state.IsStarted ? "resumed"
            : state.Listed is null ? "the member is missing from etcd's member list"
            : state.DataFault is { } fault ? fault
            : state.Listed.Reason;
        return $"Replace member {member} ({why}): remove the member from the cluster and add it again{where}. "
            + "Its data directory is renamed, not deleted";
    }

    // Returns the member as it will be configured after the repair.
    private EtcdMember Repaired()
    {
        EtcdMember repaired = Address is null ? member : member.OnHost(Address);
        return repaired with { SshTarget = SshTarget ?? repaired.SshTarget };
    }

    private async Task<string?> DataFaultAsync(CancellationToken cancellationToken)
    {
        ClusterView view = await Context.ObserveAsync([member], cancellationToken);
        return NextStartRule.RunsWithDeletedData(Topology, member, view.Hosts.GetValueOrDefault(member.Name))
                ? "the member's database or write-ahead log was deleted"
            : (await DataComparison.CompareAsync(Context.Etcd, view, cancellationToken))
                .Any(row => row.Member?.Name == member.Name && row.State == EtcdDataState.Inconsistent)
                ? "the member's data differs from the data of the other members"
            : null;
    }
}
