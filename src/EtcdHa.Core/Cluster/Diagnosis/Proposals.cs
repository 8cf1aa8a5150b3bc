using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Spec.Topology;
using static EtcdHa.Core.Cluster.Safety.ClusterOperation;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>
/// The commands that the diagnosis can recommend. Each method evaluates the preconditions of the command's procedure in the observed
/// state, using the same rules as the procedure.
/// </summary>
internal sealed class Proposals(ClusterFacts facts)
{
    public const string ImportCmdlet = "Import-EtcdCluster";
    public const string RepairCmdlet = "Repair-EtcdMember";
    public const string RestoreCmdlet = "Restore-EtcdCluster";
    public const string UninstallCmdlet = "Uninstall-EtcdMember";
    public const string SourceCluster = "SourceCluster";

    /// <summary>Whether a majority of the hosts can be locked. Every command that stops, starts or replaces members needs this.</summary>
    public bool CanLock => QuorumRule.IsMajority(Topology.Members.Count(facts.CanChange), Topology.Members.Count);

    /// <summary>Whether all members are healthy voters whose hosts can be changed. Commands that restart every member need this.</summary>
    public bool IsComplete => facts.HasQuorum && Topology.Members.All(facts.CanChange)
        && facts.Quorum.Members.All(m => m is { ServingState: EtcdServingState.Serving, Member: not null });

    private EtcdTopology Topology => facts.Topology;

    private bool HasCa => facts.Staged.Ca is not null;

    public static string Names(IEnumerable<EtcdMember> members) => string.Join(", ", members);

    public static Proposal Manual(string description, params IReadOnlyList<EtcdMember> members) => new(description) { Members = members };

    /// <summary>Adds a precondition to a proposal.</summary>
    public static Proposal Require(Proposal proposal, bool holds) => proposal with { IsPossible = proposal.IsPossible && holds };

    public static string HostsOf(IReadOnlyList<EtcdMember> members) => $"the {(members.Count == 1 ? "host" : "hosts")} of {Names(members)}";

    public static Proposal Reconnect(params IReadOnlyList<EtcdMember> members)
        => new($"Start {HostsOf(members)}, or fix the network or the SSH login.")
        {
            Members = members,
            Condition = EtcdActionCondition.HostCanReturn,
        };

    public Proposal Refresh()
    {
        Proposal refresh = new("Update the topology and the staging folder from the hosts.", ImportCmdlet)
        {
            Arguments = [("Refresh", true)],
            DataLoss = "edits to the topology that have not been applied to the hosts",

            // The refresh reads from the hosts of the running cluster. If no cluster is running, any host with its files will do.
            IsPossible = facts.AreHostsSkipped || facts.Hosts.Any(h => (facts.RespondingClusterId ?? h.ClusterId) == h.ClusterId
                && (facts.OwnerOf(h) == Ownership.Ours || facts.RoleOf(h) == HostRole.Member
                    || (!HasCa && Topology.ClusterId is null))),
        };
        return !HasCa && facts.OwnHosts.Any(h => h.AppliedSettings.HasCaKey) ? refresh.With("IncludeCaKey", true) : refresh;
    }

    /// <summary>Returns a command that works on all members.</summary>
    public Proposal OnCluster(string description, string cmdlet, ClusterOperation operation)
        => new(description, cmdlet) { Request = new(operation, Topology.Members), IsPossible = Topology.Members.All(facts.CanChange) };

    /// <summary>Returns a command that works on all members and needs all of them to be healthy.</summary>
    public Proposal OnHealthyCluster(string description, string cmdlet, ClusterOperation operation)
        => Require(OnCluster(description, cmdlet, operation), IsComplete);

    /// <summary>Returns a command that works on the members in its -Member parameter.</summary>
    public Proposal OnMembers(string description, string cmdlet, ClusterOperation operation, params IReadOnlyList<EtcdMember> members)
        => new(description, cmdlet)
        {
            Members = members,
            Arguments = [("Member", members.Select(m => m.Name).ToArray())],
            Request = new(operation, members),
            IsPossible = members.Count > 0 && members.All(facts.CanChange),
        };

    public Proposal Start(params IReadOnlyList<EtcdMember> members)
    {
        Proposal start = Require(
            OnMembers($"Start etcd on {Names(members)} with the existing data.", "Start-EtcdMember", Operate, members),
            CanLock && !NextStartRule.Refusals(facts.View, members, NextStartRule.Refusal).Any());
        return members.Any(m => facts.HostOf(m)?.Etcd.Stopped is not null)
            ? start.If(EtcdActionCondition.MaintenanceIsFinished, "If the maintenance is finished")
            : start;
    }

    public Proposal Restart(EtcdMember member) => Require(
        OnMembers($"Restart etcd on {member}.", "Restart-EtcdMember", Operate, member),
        CanLock && !NextStartRule.Refusals(facts.View, [member], NextStartRule.Refusal).Any()
            && IsAllowed(new(EtcdQuorumAction.Restart, member)));

    public Proposal StartKubelet(params IReadOnlyList<EtcdMember> members) => Require(
        OnMembers($"Start the kubelet on {Names(members)}.", "Install-EtcdKubeletService", ConfigureKubelet, members),
        CanLock && members.All(CanRestart));

    /// <summary>Returns the command that installs the manifests of members that have their data.</summary>
    public Proposal InstallManifest(params IReadOnlyList<EtcdMember> members)
    {
        Proposal install = Require(
            OnMembers($"Install the manifest on {Names(members)}. etcd keeps its data.", "Install-EtcdCluster", Install, members),
            HasCa && CanLock && members.All(m => CanRestart(m)
                && facts.HostOf(m)?.Etcd is not { Manifest: null, Data.Owner: not EtcdDataOwner.ThisMember }));
        if (members.Any(m => facts.HostOf(m) is { HasExitedWithEditedManifest: true }))
        {
            install = install with { DataLoss = "edits to the manifest that are not in the topology" };
        }

        return EtcdIds.AreUnique(Topology) ? install : install.With("StaleData", nameof(EtcdStaleData.Adopt));
    }

    public Proposal Uninstall(params IReadOnlyList<EtcdMember> members)
    {
        string description = $"Move the data of {Names(members)} aside, so that a restore is allowed.";
        Proposal uninstall = OnMembers(description, UninstallCmdlet, Stop, members) with
        {
            DataLoss = $"the data of {Names(members)}, which is renamed and not deleted",
        };

        // The guard cannot confirm that the quorum is already lost if too few members answer. Overriding the guard is safe only if the
        // silent members do not answer on their own hosts either.
        bool isConfirmed = facts.Quorum.HasQuorum == false && !facts.AreAllAwaitingFirstQuorum;
        bool isNoneServing = facts.OwnHosts.All(h => h.Etcd.Own.Count == 0 || h.IsAwaitingFirstQuorum
            || facts.View.Find(h.Member) is not { ServingState: EtcdServingState.Unknown });
        return Require(
            isConfirmed ? uninstall : uninstall.With("AllowQuorumLoss", true),
            CanLock && facts.RespondingClusterId is null && (isConfirmed || isNoneServing));
    }

    /// <summary>Returns the command that removes a member and adds it again, or that finishes adding it.</summary>
    /// <param name="address">The member's new address or a <see cref="Placeholder"/>; null to keep the host.</param>
    public Proposal Repair(EtcdMember member, object? address = null)
    {
        EtcdMember after = address is string known ? member with { Address = known } : member;
        string description = address is null
            ? $"Remove {member} from the cluster and add it again. It copies the data from the other members."
            : $"Replace {member} with a new host.";
        Proposal repair = ChangeMembers(OnMembers(description, RepairCmdlet, RepairMember, member), member, after, address is not null);
        return Require(address is null ? repair : repair.With("Address", address), CanJoin(member, after));
    }

    public Proposal Remove(EtcdMember member) => Require(
        ChangeMembers(
            OnMembers($"Remove {member} from the cluster.", "Remove-EtcdMember", RemoveMember, member) with { DataLoss = OneCopy(member) },
            member, member, leavesHost: true),
        Topology.Members.Count > 1 && (!Topology.HoldsCaKey(member) || facts.Staged.HasCaKey));

    /// <summary>Returns the command that removes a member that is not in the topology.</summary>
    public Proposal Remove(EtcdQuorumMember other) => new($"Remove {other.Name} from the cluster.", "Remove-EtcdMember")
    {
        Arguments = [("MemberId", other.Id!)],
        Request = new(RemoveMember, Topology.Members),
        DataLoss = other.HasStarted ? OneCopy(other.Name) : "",
        IsPossible = facts.HasQuorum && CanLock && IsAllowed(new(EtcdQuorumAction.Remove, []) { OtherId = other.Id }),
    };

    public Proposal Add(EtcdMember member) => new($"Add {member} to the cluster.", "Add-EtcdMember")
    {
        Arguments = [("NewMember", $"{member.Name}={member.Address}")],
        Request = new(AddMember, Topology.Members),
        IsPossible = CanChangeMembers(member, member) && CanJoin(member, member),
    };

    /// <summary>Returns the command that changes a member's name or address.</summary>
    public Proposal Change(EtcdMember before, EtcdMember after) => Require(
        OnMembers($"Change {before}.", "Set-EtcdMember", ChangeMember, before)
            .With(after.Name == before.Name ? "Address" : "NewName", after.Name == before.Name ? after.Address : after.Name),
        CanChangeMembers(before, after) && CanRestart(before));

    /// <summary>Returns the command that restores the cluster on all hosts that can be changed.</summary>
    /// <param name="parameter">FromMember or SnapshotPath.</param>
    public Proposal Restore(string description, string parameter, object source)
    {
        EtcdMember[] lost = [.. Topology.Members.Where(m => !facts.CanChange(m))];
        bool rollsBack = facts.NeedsRollback;
        Proposal restore = new(description, RestoreCmdlet)
        {
            Arguments = [(parameter, source), ("ClusterName", Topology.ToString())],
            Request = new(ClusterOperation.Restore, [.. Topology.Members.Except(lost)]) { RollsBack = rollsBack },
            IsPossible = HasCa && CanLock && (facts.RespondingClusterId is null || rollsBack) && BlockingRestore().Length == 0
                && !NextStartRule.Refusals(facts.View, Topology.Members.Except(lost), NextStartRule.WithNewManifest).Any(),
        };
        restore = rollsBack ? restore.With("Rollback", true) : restore;
        return lost.Length == 0 ? restore : restore.With("LostMember", lost.Select(m => m.Name).ToArray());
    }

    /// <summary>Returns the command that restores a survivor as a cluster of one member.</summary>
    public Proposal RestoreAlone(EtcdMember survivor) => new(
        $"Restore {survivor} as a cluster of one member, and add new members afterwards.", RestoreCmdlet)
    {
        Members = [survivor],
        Arguments =
        [
            (RestoreAdvice.FromMember, survivor.Name), ("SingleMember", true), ("ClusterName", Topology.ToString()),
            ("LostMember", Topology.Members.Where(m => !facts.CanChange(m)).Select(m => m.Name).ToArray()),
        ],
        Request = new(ClusterOperation.Restore, [.. Topology.Members.Where(facts.CanChange)]),
        IsPossible = HasCa && facts.CanChange(survivor) && facts.RespondingClusterId is null
            && !NextStartRule.Refusals(facts.View, [survivor], NextStartRule.WithNewManifest).Any(),
    };

    /// <summary>Returns the command that gives a cluster with lost data a new UID.</summary>
    public Proposal AcceptDataLoss()
    {
        Proposal accept = new("Keep the current data, and give the cluster a new UID.", "Clear-EtcdAlarm")
        {
            Arguments = [("AcceptDataLoss", Topology.ToString())],
            Request = new(Operate, Topology.Members) { WorksOnReadOnlyCluster = true },
            IsPossible = Topology.Members.All(facts.CanChange) && facts.Members.All(host => facts.IsHealthy(host.Member)),
            DataLoss = "the data from before the loss; its backups are kept, but count as those of another cluster",
        };
        return facts.BackupFolder is { } folder ? accept.With("BackupPath", folder) : accept;
    }

    /// <summary>Returns the hosts whose data prevents a restore, because together they could regain the quorum.</summary>
    public InspectedHost[] BlockingRestore() => facts.NeedsRollback ? []
        : RestoreRule.Recoverable(Topology, facts.OwnHosts.Where(h => !facts.IsDamaged(h.Member)), h => h.Stored);

    /// <summary>
    /// Checks whether all other voters are healthy. etcd adds a member only while every voter is connected (server/etcdserver:
    /// mayAddMember).
    /// </summary>
    public bool AreOthersHealthy(EtcdMember member)
        => facts.Quorum.Members.All(m => m.IsLearner || m.Member?.Name == member.Name || m.ServingState == EtcdServingState.Serving);

    private static string OneCopy(object member) => $"the copy of the data on {member}; the other members keep theirs";

    private bool CanJoin(EtcdMember before, EtcdMember after)
        => (AreOthersHealthy(before) || MemberListRule.Find(facts.Quorum, after) is { IsLearner: true, Health.Healthy: true })
            && facts.Comparison.All(row => row.State != EtcdDataState.NoMajority)
            && !NextStartRule.Refusals(facts.View, Topology.Members, NextStartRule.ForceNewCluster).Any();

    private bool CanChangeMembers(EtcdMember before, EtcdMember after)
        => facts.HasQuorum && HasCa && CanLock && !MemberListRule.Differences(facts.Quorum, before, after).Any();

    // Adds the preconditions of removing a member. If the member is the last one with the old version of an unfinished upgrade, the
    // command needs -FinishUpgrade.
    private Proposal ChangeMembers(Proposal proposal, EtcdMember before, EtcdMember after, bool leavesHost)
    {
        proposal = proposal with
        {
            IsPossible = (proposal.IsPossible || leavesHost) && CanChangeMembers(before, after)
                && (MemberListRule.Find(facts.Quorum, before) is null || IsAllowed(new(EtcdQuorumAction.Remove, before))),
        };
        return !proposal.IsPossible || !UnfinishedRule.EndsRollback(facts, proposal.Request!) ? proposal
            : proposal.With("FinishUpgrade", true) with
            {
                Request = proposal.Request! with { MayFinishUpgrade = true },
                DataLoss = "the option to roll back the unfinished upgrade",
            };
    }

    private bool CanRestart(EtcdMember member) => facts.View.Find(member) is not { ServingState: EtcdServingState.Serving }
        || IsAllowed(new(EtcdQuorumAction.Restart, member) { NeedsKubelet = false });

    private bool IsAllowed(Disruption disruption) => QuorumRule.Decide(
        disruption with { DivergentMembers = DataComparison.Divergent(facts.Comparison) }, facts.View, TimeSpan.Zero)
        is { IsAllowed: true } or { Reason: EtcdQuorumReason.NoStableLeader };
}
