using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Features.Backup;

/// <summary>Saves a running cluster's data as a file, as <c>etcdctl snapshot save</c> does. It holds every secret of the cluster.</summary>
internal static class SnapshotDownload
{
    /// <summary>Saves one member's data: a whole file of mode 0600 that has the checksum that etcd sent with it, or none.</summary>
    /// <param name="path">A path where nothing is yet, in a folder that is there.</param>
    /// <param name="progress">Told the bytes that came, and the bytes there are.</param>
    /// <returns>What is in it, and what is wrong with the member's own database.</returns>
    /// <exception cref="EtcdClusterException"><c>EtcdSnapshotFailed</c>, <c>EtcdSnapshotDamaged</c>.</exception>
    /// <exception cref="EtcdStagingException"><c>EtcdSnapshotUnwritable</c>.</exception>
    public static async Task<EtcdSnapshot> SaveAsync(
        IEtcdClusterClient health, EtcdTopology topology, EtcdMember member, string path, Action<long, long>? progress,
        CancellationToken cancellationToken)
    {
        EtcdSnapshot? saved = null;
        await SnapshotFile.WriteAsync(
            path,
            file => health.SaveSnapshotAsync(topology, member, file, progress, cancellationToken),
            part =>
            {
                // Read back: what counts is what the disk has.
                using FileStream file = File.OpenRead(part);
                saved = SnapshotReader.Read(file, path, cancellationToken);
                return saved.Findings.All(f => f.Fault > EtcdSnapshotFault.SealBroken) ? Task.CompletedTask
                    : throw new EtcdClusterException(
                        EtcdError.EtcdSnapshotDamaged, member, "it does not have the checksum that came with it");
            });
        return saved!;
    }
}
