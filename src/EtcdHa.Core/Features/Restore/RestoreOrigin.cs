using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Features.Restore;

/// <summary>Relates the data that a restore uses to the cluster's identity and history.</summary>
internal sealed class RestoreOrigin(ClusterContext context, RestoreRequest request, RestoreSource source)
{
    // A drill copies the original's data, but has an identity of its own.
    private ClusterIdentity Cluster => request.IsCopy ? ClusterIdentity.Of(request.Original!) : Restored;

    private ClusterIdentity Restored => context.Guard?.Facts.Identity ?? ClusterIdentity.Of(context.Topology);

    private HostFacts? Survivor => context.Guard?.Facts.Hosts.FirstOrDefault(host => host.Member.Name == source.Survivor?.Name);

    /// <summary>The cluster of the data; null for a survivor that is a member of the restored cluster, or that has no data.</summary>
    public ClusterIdentity? Found => source.Content is { } snapshot ? ClusterIdentity.Of(snapshot, source.Backup)
        : Survivor is { ClusterId: not null } host && !context.Guard!.Facts.Roles.HasOwnData(host) ? host.Identity
        : null;

    public Ownership Owner => Found is not { } found || Restored.Owns(found) == Ownership.Ours ? Ownership.Ours : Cluster.Owns(found);

    /// <summary>The UID of the restored cluster; null if it needs a new one.</summary>
    public string? Uid => context.Topology.ClusterUid ?? Restored.Uid ?? (Owner == Ownership.Ours && !request.IsCopy ? Found?.Uid : null);

    /// <summary>The highest revision in the cluster's records and in its backups beside the snapshot; 0 if none is known.</summary>
    public long HighestRevision => History.HighestServed;

    /// <summary>How the snapshot is related to the cluster's timeline; null unless it is part of one of the cluster's backups.</summary>
    public Relation? SourceRelation => OwnBackup is { } backup ? History.RelationOf(backup) : null;

    private KnownRevision? OwnBackup
        => source.Backup is { } backup && Owner == Ownership.Ours && !request.IsCopy ? KnownRevision.Of(backup) : null;

    private ClusterHistory History => field ??= ReadHistory();

    /// <summary>Returns the timeline that the restore starts.</summary>
    /// <param name="sourceRevision">0 if it is unknown.</param>
    public Timeline TimelineOf(RestoreState state, long sourceRevision)
    {
        string id = state.Desired.ClusterId!;
        Timeline? parent = request.IsCopy ? null : History.Current ?? OwnBackup?.Timeline?.Keep();
        if (parent is null || parent.ClusterId == id)
        {
            return parent ?? new(id);
        }

        // An operator who restores a backup from after a break has chosen that side.
        if (OwnBackup?.Timeline is { IsOpen: true } chosen && parent.Is(chosen.Parent))
        {
            parent = chosen.Keep();
        }

        return parent.Next(id, number: 0, StopsParent(state, parent) ? TimelineOrigin.Restore : TimelineOrigin.Fork, sourceRevision)
            .RestoredFrom(History.SourceOf(parent, RecordedTimeline(parent), sourceRevision));
    }

    /// <summary>Checks that the data is the cluster's own, or that the operator has named its cluster.</summary>
    /// <exception cref="EtcdClusterException"><c>RestoreSourceForeign</c>, <c>RestoreSourceUnidentified</c>,
    /// <c>RestoreSourceIsCopy</c>.</exception>
    public void RequireAllowed()
    {
        if (request.IsSnapshotUnnamed && SourceRelation == Relation.Elsewhere)
        {
            throw new EtcdClusterException(EtcdError.RestoreSourceIsCopy, source, context.Topology, BackupText.Describe(source.Backup!))
            {
                Subject = context.Topology,
            };
        }

        if (Owner == Ownership.Ours || request.SourceCluster == Found!.Name)
        {
            return;
        }

        EtcdTopology named = request.IsCopy ? request.Original! : context.Topology;
        string members = source.Content is { } snapshot
            ? string.Join(", ", snapshot.Members.Select(m => $"{m.Name} ({string.Join(", ", m.PeerUrls)})"))
            : HostIdentityRule.Describe(Survivor!);
        throw Owner == Ownership.Foreign
            ? new EtcdClusterException(EtcdError.RestoreSourceForeign, source, Found.Name, named, Cluster.Name) { Subject = named }
            : new EtcdClusterException(EtcdError.RestoreSourceUnidentified, source, Found.Name, named, members)
            {
                Subject = named,
                ToConfirm = [Found.Name],
            };
    }

    private Timeline? RecordedTimeline(Timeline parent) => source.Content is { } snapshot
        ? OwnBackup?.Timeline ?? context.Guard?.Facts.Data.RevisionOf(new SavedSnapshot(snapshot)).Timeline
        : parent.Lineage.FirstOrDefault(timeline => timeline.ClusterId == Survivor?.ClusterId);

    // A blank or silent host shows nothing about the parent, even at its address: a rehearsal may run in an isolated network.
    private bool StopsParent(RestoreState state, Timeline parent)
    {
        // A guessed member list may lack most of the parent's members.
        int inSource = context.Topology.MemberListGuessed ? state.Source.Content?.Members.Count ?? 0 : 0;
        int members = Math.Max((request.Original ?? context.Topology).Members.Count, inSource);
        return QuorumRule.IsMajority(state.Hosts.Values.Count(HasRunParent) + state.OldHosts.Empty.Count, members);

        // An interrupted attempt has made a blank host one of the cluster's.
        bool HasRunParent(HostFacts host) => context.Guard?.Facts.Roles.OwnerOf(host) == Ownership.Ours
            && (host.Restore is null || host.ClusterId == parent.ClusterId || host.Records.Any(record => record.Revision > 0));
    }

    private ClusterHistory ReadHistory()
    {
        ClusterFacts? facts = context.Guard?.Facts;
        bool areHostsCurrent = facts is { Data.HasMostRecords: true } or { HasQuorum: true };
        bool hasNeighbors = source.Backup is not null && !request.IsCopy;
        return (facts?.History ?? new(Restored)).With(hasNeighbors ? BackupFiles.FindIn(Path.GetDirectoryName(source.Backup!.Path)!) : [])
            .At(facts?.ClusterId ?? context.Topology.ClusterId, followsRestores: !areHostsCurrent);
    }
}
