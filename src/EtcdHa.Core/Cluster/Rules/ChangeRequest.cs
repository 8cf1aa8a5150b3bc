using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.Etcd;

namespace EtcdHa.Core.Cluster.Rules;

/// <summary>
/// An operation on a cluster, with the pure function that decides whether it is refused. The runner, the advice and the decision test all
/// call <see cref="Refusal"/>. An operation with preconditions of its own is a derived record.
/// </summary>
/// <param name="Targets">The members that the command will change.</param>
internal record ChangeRequest(ClusterOperation Operation, IReadOnlyList<EtcdMember> Targets)
{
    /// <summary>What <see cref="LostDataRule.RemovalRefusal"/> needs.</summary>
    protected const FactParts DataParts = FactParts.Quorum | FactParts.Comparison | LostDataRule.Parts;

    /// <summary>
    /// -FinishUpgrade: allows removing, replacing or restoring the last member with the old version of an unfinished upgrade. The upgrade
    /// can then no longer be rolled back.
    /// </summary>
    public bool MayFinishUpgrade { get; init; }

    /// <summary>Allows a new CA rotation although an earlier one is unfinished, because its staging folder is lost.</summary>
    public bool MayAbandonRotation { get; init; }

    /// <summary>Whether the operator specified -AllowQuorumLoss.</summary>
    public bool MayLoseQuorum { get; init; }

    /// <summary>-AllowDataLoss: allows repairing or removing a member whose data may be the correct one.</summary>
    public bool MayLoseData { get; init; }

    /// <summary>Whether a restore may replace a cluster that has a quorum or could regain it. The topology must list all members.</summary>
    public bool RollsBack { get; init; }

    /// <summary>The changes that the operator makes to the topology's backup schedule. Only for scheduling backups.</summary>
    public BackupScheduleEdit ScheduleEdit { get; init; } = new();

    /// <summary>What the command touches. It decides whether the command may run on a cluster that another tool manages.</summary>
    public virtual ChangeScope Scope => Operation switch
    {
        ClusterOperation.Auxiliary or ClusterOperation.Operate or ClusterOperation.ScheduleBackups or ClusterOperation.RemoveMember
            or ClusterOperation.Migrate => ChangeScope.Api,
        ClusterOperation.Stop or ClusterOperation.RepairMember or ClusterOperation.Restore => ChangeScope.Pod,
        _ => ChangeScope.Installation,
    };

    /// <summary>Whether the command can give the cluster a new host or a new cluster ID.</summary>
    public bool InstallsMembers => Operation is ClusterOperation.Install or ClusterOperation.AddMember or ClusterOperation.RepairMember
        or ClusterOperation.Restore or ClusterOperation.Migrate;

    /// <summary>Whether the command may start or restart its targets on the data that they have.</summary>
    public virtual bool StartsMembers
        => Operation is ClusterOperation.Install or ClusterOperation.Upgrade or ClusterOperation.RotateCa or ClusterOperation.ChangeMember;

    /// <summary>What the operation's own preconditions need besides <see cref="FactParts.Hosts"/>.</summary>
    public virtual FactParts Needs => FactParts.None;

    /// <summary>Returns what the rules that all operations share need.</summary>
    public virtual FactParts PartsFor(EtcdTopology topology)
    {
        FactParts parts = RollsBack ? FactParts.Hosts | FactParts.UidKeys : FactParts.Hosts;

        // The commands for kubeadm must keep the names in the API server's certificate.
        return ManagerRule.Allows(topology, this) ? parts : parts | FactParts.Nodes;
    }

    /// <summary>Returns the disruptions whose verdict the plan shows. <see cref="Needs"/> must include the quorum.</summary>
    public virtual IEnumerable<Disruption> Disruptions(ClusterFacts facts) => [];

    /// <summary>Returns the error that refuses the operation; null if it may start.</summary>
    public EtcdHaException? Refusal(ClusterFacts facts) => SafetyRules.Refusal(facts, this) ?? OwnRefusal(facts);

    /// <summary>Returns the error of the first precondition that fails, without the rules that all operations share.</summary>
    public virtual EtcdHaException? OwnRefusal(ClusterFacts facts)
        => Operation == ClusterOperation.ConfigureKubelet ? facts.HostRefusal(Targets, NextStartRule.WithoutManifest) : null;

    /// <summary>
    /// Returns what the operation would wait for or miss, although it would not be refused at once, as a clause; null if it is ready.
    /// </summary>
    public virtual string? WhyNotReady(ClusterFacts facts) => MissingTargets(facts) ?? Operation switch
    {
        ClusterOperation.Install when facts.IsBootstrapped => MissingCa(facts) ?? MissingLocks(facts)
            ?? Naming(Targets.Where(member => !HasManifestOrData(facts, member)), "there is neither a manifest nor data on"),
        ClusterOperation.ConfigureKubelet => MissingLocks(facts) ?? (MayLoseQuorum ? null : Unrestartable(facts)),
        ClusterOperation.Operate or ClusterOperation.ScheduleBackups => Incomplete(facts),

        // Members that are locked out cannot become healthy before the rotation.
        ClusterOperation.RotateCa when CaLockout.Applies(facts) => null,
        ClusterOperation.Upgrade or ClusterOperation.RotateCa
            => Incomplete(facts) ?? (facts.View.Alarms.Any() ? "an alarm is active" : null),
        _ => null,
    };

    /// <summary>Whether the command must not fail for a setting that the topology happens to have.</summary>
    public bool IsRecovery => Operation is ClusterOperation.Restore or ClusterOperation.RepairMember;

    /// <summary>Returns the backup schedule that the command writes to hosts; null if it writes none.</summary>
    public EtcdBackupScheduleSettings? ScheduleFor(EtcdTopology topology) => Operation switch
    {
        ClusterOperation.ScheduleBackups => ScheduleEdit.ApplyTo(topology.BackupSchedule),
        ClusterOperation.Install or ClusterOperation.Upgrade or ClusterOperation.Restore or ClusterOperation.AddMember
            or ClusterOperation.RemoveMember or ClusterOperation.RepairMember or ClusterOperation.ChangeMember => topology.BackupSchedule,
        _ => null,
    };

    public bool IsTarget(EtcdMember member) => Targets.Any(target => target.Name == member.Name);

    /// <summary>Checks whether the command cannot do without a member's present host.</summary>
    public virtual bool NeedsHost(EtcdMember member) => IsTarget(member) && Operation != ClusterOperation.RemoveMember;

    /// <summary>Returns an error if a stacked member could not start. EtcdHa sets up no node, and does not start its kubelet.</summary>
    protected static EtcdHostException? NodeRefusal(ClusterFacts facts, IEnumerable<EtcdMember> members)
    {
        return facts.HostRefusal(facts.Topology.ManagedBy == EtcdManager.Kubeadm ? members : [], Check);

        EtcdHostException? Check(string hostName, EtcdTopology topology, EtcdMember member, HostEtcd host)
        {
            if (facts.HostOf(member)!.HasLeftControlPlane)
            {
                return new(EtcdError.NodeNotStacked, hostName, member) { Subject = member };
            }

            return host.IsKubeletRunning ? null : new(EtcdError.NodeKubeletStopped, hostName) { Subject = member };
        }
    }

    /// <summary>Returns an error unless the topology's own cluster answers with a quorum.</summary>
    protected static EtcdHaException? NoQuorumRefusal(ClusterFacts facts)
    {
        if (facts.View.Endpoint is not null && facts.Quorum.ClusterId == facts.ClusterId)
        {
            return null;
        }

        EtcdTopology topology = facts.Topology;
        return facts.EtcdFailure
            ?? new EtcdClusterException(EtcdError.MemberListUnavailable, topology, "the cluster has no quorum") { Subject = topology };
    }

    /// <summary>Returns an error if the quorum rule denies a disruption, however long the command waits.</summary>
    protected EtcdHaException? QuorumRefusal(ClusterFacts facts, Disruption disruption)
    {
        if (MayLoseQuorum)
        {
            return null;
        }

        EtcdQuorumDecision decision = facts.Decide(disruption);
        return facts.EtcdFailure ?? (decision.Verdict == EtcdQuorumVerdict.Deny ? disruption.Refusal(decision) : null);
    }

    // The API servers are updated without the members' hosts.
    protected string? MissingTargets(ClusterFacts facts) => Operation is ClusterOperation.ConfigureClients
        ? null
        : Naming(Targets.Where(member => !facts.CanChange(member)), "the command cannot use the host of");

    protected string? Unrestartable(ClusterFacts facts)
        => Naming(Targets.Where(member => !facts.CanRestart(member)), "the quorum would not survive a restart of");

    protected static string? MissingLocks(ClusterFacts facts) => facts.CanLock ? null : "the command needs more than half of the hosts";

    protected static string? MissingCa(ClusterFacts facts) => facts.Staged.Ca is null ? "the staging folder has no CA" : null;

    protected static string? Unsafe(ClusterFacts facts, Disruption disruption)
        => facts.Allows(disruption) ? null : facts.Decide(disruption).Text;

    private static string? Incomplete(ClusterFacts facts) => facts.IsComplete ? null : "all members must be healthy first";

    private static string? Naming(IEnumerable<EtcdMember> members, string clause)
        => string.Join(", ", members) is { Length: > 0 } names ? $"{clause} {names}" : null;

    private static bool HasManifestOrData(ClusterFacts facts, EtcdMember member) => facts.AwaitsBootstrap(member)
        || facts.HostOf(member)?.Etcd is not { Manifest: null, Data.Owner: not EtcdDataOwner.ThisMember };
}
