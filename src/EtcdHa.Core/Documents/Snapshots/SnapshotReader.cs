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
    /// <param name="second">Another stream with the same file, from which the checksum is verified in parallel; null for none.</param>
    public static EtcdSnapshot Read(Stream snapshot, string path, CancellationToken cancellationToken, Stream? second = null)
    {
        Task<(string, EtcdSnapshotFinding?)> checking = second is null
            ? Task.FromResult(SnapshotChecksum.Check(snapshot, cancellationToken))
            : Task.Run(() => SnapshotChecksum.Check(second, cancellationToken), cancellationToken);
        EtcdSnapshot read = ReadContent(snapshot, path, cancellationToken);
        (string sha256, EtcdSnapshotFinding? finding) = checking.GetAwaiter().GetResult();
        return read with { Sha256 = sha256, Findings = finding is null ? read.Findings : [finding, .. read.Findings] };
    }

    private static EtcdSnapshot ReadContent(Stream snapshot, string path, CancellationToken cancellationToken)
    {
        bool isSalvaged = BoltMeta.Find(snapshot) is { IsSalvaged: true };
        var empty = new EtcdSnapshot { Path = path, Length = snapshot.Length, Sha256 = "", IsSalvaged = isSalvaged };
        try
        {
            EtcdSnapshot content = SnapshotContent.Read(snapshot, empty, cancellationToken);
            var history = KeyHistory.Of(snapshot, content, cancellationToken);
            return content with { Keys = history.Keys, ClusterUid = history.Uid, DataHash = history.Hash(content.CompactRevision) };
        }
        catch (SnapshotDamageException e)
        {
            return empty with { Findings = [e.Finding] };
        }
    }
}
