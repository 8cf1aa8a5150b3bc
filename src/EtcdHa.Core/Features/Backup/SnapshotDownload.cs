using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Features.Backup;

/// <summary>
/// Saves a snapshot of a running cluster, like <c>etcdctl snapshot save</c>. The file contains all of the cluster's secrets.
/// </summary>
internal static class SnapshotDownload
{
    /// <summary>
    /// Saves a snapshot of one member with mode 0600. The file is kept only if it is complete and matches the checksum that etcd sent.
    /// </summary>
    /// <param name="path">The output file. The file must not exist, and its folder must exist.</param>
    /// <param name="progress">Receives the number of bytes received so far and the total size.</param>
    /// <returns>A description of the snapshot, including any damage found in the member's database.</returns>
    /// <exception cref="EtcdClusterException"><c>SnapshotFailed</c>, <c>SnapshotCorrupt</c>.</exception>
    /// <exception cref="EtcdStagingException"><c>SnapshotUnwritable</c>.</exception>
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
                // Read the file back, so that the checksum is verified against the bytes on disk.
                using FileStream file = File.OpenRead(part);
                saved = SnapshotReader.Read(file, path, cancellationToken);
                if (saved.Findings.Any(f => f.Fault <= EtcdSnapshotFault.ChecksumMismatch))
                {
                    throw new EtcdClusterException(
                        EtcdError.SnapshotCorrupt, member, "the downloaded file does not match the checksum that etcd sent");
                }

                return Task.CompletedTask;
            });
        return saved!;
    }
}
