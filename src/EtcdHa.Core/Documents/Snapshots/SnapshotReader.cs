namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>
/// Verifies a snapshot without etcd's tools. It reads the file in several passes, so it needs little memory. The other types in this folder
/// read the layers of the file: the archive, the checksum, the bbolt pages and etcd's entries.
/// </summary>
internal static class SnapshotReader
{
    /// <summary>Verifies a snapshot and summarizes its content.</summary>
    /// <param name="snapshot">A seekable stream with the snapshot.</param>
    /// <param name="path">The absolute path of the snapshot file.</param>
    public static EtcdSnapshot Read(Stream snapshot, string path, CancellationToken cancellationToken)
    {
        (string sha256, EtcdSnapshotFinding? finding) = SnapshotChecksum.Check(snapshot, cancellationToken);
        var read = new EtcdSnapshot { Path = path, Length = snapshot.Length, Sha256 = sha256, Findings = finding is null ? [] : [finding] };
        try
        {
            EtcdSnapshot content = SnapshotContent.Read(snapshot, read, cancellationToken);
            var history = new KeyHistory(snapshot, DataPosition.Of(content).Revision, content.Entries ?? 0, cancellationToken);
            return content with { Keys = history.Keys, ClusterUid = history.Uid, DataHash = history.Hash(content.CompactRevision) };
        }
        catch (SnapshotDamageException e)
        {
            return read with { Findings = [.. read.Findings, e.Finding] };
        }
    }
}
