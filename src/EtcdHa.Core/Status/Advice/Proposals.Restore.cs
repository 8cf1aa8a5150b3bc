using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Advice;

// The commands that choose the data of the cluster.
internal sealed partial class Proposals
{
    private bool MustRollBack => facts.NeedsRollback || facts.IsBehindCache || RestoreRule.HasIntactMajority(facts);

    /// <summary>Returns the command that restores the cluster on all hosts that can be changed.</summary>
    /// <param name="source">The snapshot or the survivor, with the switches that it needs. With neither, the operator names a file.</param>
    /// <param name="replacesRunning">Whether to roll back; null to do so if the cluster has lost data or could regain its quorum.</param>
    public Proposal Restore(string description, RestoreRequest source, bool? replacesRunning = null)
    {
        EtcdMember[] lost = [.. Topology.Members.Where(member => IsLeftOut(member, source))];
        EtcdMember[] targets = [.. Topology.Members.Except(lost)];

        // The commands for a service have no switches, and state the consequence themselves.
        bool canRaiseRevision = targets.Select(facts.ImageOf).All(RestoreRule.CanBumpRevision);
        bool needsOldRevisionSwitch = !canRaiseRevision && Topology.ManagedBy != EtcdManager.Systemd;
        RestoreRequest request = source with
        {
            Targets = targets,
            ClusterName = Topology.ToString(),
            RollsBack = source.OnlyMember is null && (replacesRunning ?? MustRollBack),
            ConfirmsMemberList = facts.ListVerdict.Is(MemberListDoubt.MayBeIncomplete),
            MayKeepRevision = source.MayKeepRevision || needsOldRevisionSwitch,
        };
        string[] gone =
            [.. OldPeers.Of(facts, request, facts.Staged.Topology).Where(peer => !peer.MayBeSilent).Select(peer => peer.Address)];
        request = request with { LostMembers = [.. lost.Select(member => member.Name), .. gone] };
        Proposal restore = new(description, "Restore-EtcdCluster", request)
        {
            Members = [.. Topology.Members.Where(member => member.Name == source.Survivor)],
        };
        if (source.OnlyMember is { } only)
        {
            restore = restore.Noting($"{only} becomes a cluster of one member. Add new members afterwards.");
        }

        if (request.MayKeepRevision)
        {
            restore = restore.Noting("This etcd version cannot raise the revision, so Kubernetes keeps outdated objects until you restart "
                + "all API servers, controllers and kubelets.");
        }

        if (gone.Length > 0)
        {
            restore = restore.If(Questions.NoMemberIsLeftAt.About(string.Join(", ", gone)));
        }

        if (request.ConfirmsMemberList)
        {
            restore = IfNoOtherMember(restore);
        }

        return AllowEndOfRollback(restore);
    }

    /// <summary>Returns the command that replaces the running members' data with that of one member.</summary>
    public Proposal RollBackTo(EtcdMember survivor)
        => Restore($"Restore the cluster from {DataOf(survivor)}.", new([]) { Survivor = survivor.Name }, replacesRunning: true)
            .Discarding(
                "data that only the other members have; it is renamed, not deleted", Questions.HasCorrectData.About(survivor));

    /// <summary>Names a member's data with its revision.</summary>
    public string DataOf(EtcdMember member)
    {
        MemberCopy? copy = facts.Copies.OfType<MemberCopy>().FirstOrDefault(one => one.Host == member);
        return copy?.ToString() ?? $"the data of {member}";
    }

    /// <summary>Returns a snapshot with the switches without which a restore refuses it.</summary>
    public RestoreRequest SourceOf(SavedSnapshot saved) => new([])
    {
        SnapshotPath = saved.Content.Path,
        SkipsHashCheck = saved.Content.Integrity == EtcdSnapshotIntegrity.NoChecksum,
        SourceCluster = facts.Roles.OwnerOf(saved) == Ownership.Ours ? null : saved.Identity.Name,
    };

    /// <summary>Returns the command that rolls back to the snapshot that a rollback has saved.</summary>
    /// <param name="sourceCluster">The name of the snapshot's cluster; null if the snapshot has the topology's UID.</param>
    /// <param name="lostMembers">The members that the operator has declared lost. The command declares no others lost.</param>
    public Proposal UndoRollback(string snapshotPath, string? sourceCluster, IEnumerable<string> lostMembers, bool mayKeepRevision)
    {
        RestoreRequest source = new([]) { SnapshotPath = snapshotPath, SourceCluster = sourceCluster, MayKeepRevision = mayKeepRevision };
        return Restore("Undo the rollback.", source, replacesRunning: true)
            .Discarding("writes made since the rollback", Questions.DataBeforeRollbackIsWanted)
            .When(Topology.Members.All(member => facts.CanChange(member) || lostMembers.Contains(member.Name)));
    }

    /// <summary>Returns the command that ends a break without a restore.</summary>
    public Proposal KeepData()
    {
        KeepDataRequest request = new(Topology.Members, facts.Backups ?? [], facts.Snapshots);
        Proposal keep = new Proposal("Accept the present data. No backup is deleted.", "Confirm-EtcdClusterData", request)
            .With("ClusterName", Topology.ToString());
        return facts.BackupFolder is { } folder ? keep.With("BackupPath", folder) : keep;
    }

    private bool IsLeftOut(EtcdMember member, RestoreRequest source)
    {
        // With a snapshot and -SingleMember, the command restores the only member that is not named as lost.
        if (source.OnlyMember is not null && source.Survivor is null)
        {
            return member.Name != source.OnlyMember;
        }

        return !facts.CanChange(member);
    }
}
