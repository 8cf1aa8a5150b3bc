using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;

namespace EtcdHa.Core.Features.Restore;

/// <summary>Relates the data that a restore uses to the cluster's identity and history.</summary>
internal sealed class RestoreOrigin(ClusterContext context, RestoreRequest request, RestoreSource source)
{
    // A drill copies the original's data, but has an identity of its own.
    private ClusterIdentity Cluster => request.IsCopy ? ClusterIdentity.Of(request.Original!) : Restored;

    private ClusterIdentity Restored => context.Guard?.Facts.Identity ?? ClusterIdentity.Of(context.Topology);

    private InspectedHost? Survivor => context.Guard?.Facts.Hosts.FirstOrDefault(host => host.Member.Name == source.Survivor?.Name);

    /// <summary>The cluster of the data; null for a survivor that is a member of the restored cluster, or that has no data.</summary>
    public ClusterIdentity? Found => source.Content is { } snapshot ? ClusterIdentity.Of(snapshot, source.Backup)
        : Survivor is { ClusterId: not null } host && !context.Guard!.Facts.HasOwnData(host) ? host.Identity
        : null;

    public Ownership Owner => Found is not { } found || Restored.Owns(found) == Ownership.Ours ? Ownership.Ours : Cluster.Owns(found);

    /// <summary>The UID of the restored cluster; null if it needs a new one.</summary>
    public string? Uid => context.Topology.ClusterUid ?? Restored.Uid ?? (Owner == Ownership.Ours && !request.IsCopy ? Found?.Uid : null);

    /// <summary>The highest revision in the cluster's records and in its backups beside the snapshot; 0 if none is known.</summary>
    public long HighestRevision
    {
        get
        {
            ClusterHistory history = context.Guard?.Facts.History ?? new(Restored);
            bool hasNeighbors = source.Backup is not null && !request.IsCopy;
            return history.With(hasNeighbors ? BackupFiles.FindIn(Path.GetDirectoryName(source.Backup!.Path)!) : []).Highest?.Revision ?? 0;
        }
    }

    /// <summary>Checks that the data is the cluster's own, or that the operator has named its cluster.</summary>
    /// <exception cref="EtcdClusterException"><c>RestoreSourceForeign</c>, <c>RestoreSourceUnidentified</c>.</exception>
    public void RequireAllowed()
    {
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
            : new EtcdClusterException(EtcdError.RestoreSourceUnidentified, source, Found.Name, named, members) { Subject = named };
    }
}
