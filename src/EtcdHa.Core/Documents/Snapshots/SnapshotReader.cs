namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>Reads a snapshot file and says what it is worth, without etcd's tools: in some passes, with little memory whatever its
/// size.</summary>
internal static class SnapshotReader
{
    /// <summary>Checks a snapshot and tells what is in it.</summary>
    /// <param name="snapshot">The file; it can seek.</param>
    /// <param name="path">Its path, absolute.</param>
    public static EtcdSnapshot Read(Stream snapshot, string path, CancellationToken cancellationToken)
    {
        (string sha256, EtcdSnapshotFinding? finding) = SnapshotChecksum.Check(snapshot, cancellationToken);
        var read = new EtcdSnapshot { Path = path, Length = snapshot.Length, Sha256 = sha256, Findings = finding is null ? [] : [finding] };
        try
        {
            EtcdSnapshot content = SnapshotContent.Read(snapshot, read, cancellationToken);
            var history = new KeyHistory(snapshot, DataPosition.Of(content).Revision, content.Entries ?? 0, cancellationToken);
            return content with { Keys = history.Keys, DataHash = history.Hash(content.CompactRevision) };
        }
        catch (SnapshotDamageException e)
        {
            return read with { Findings = [.. read.Findings, e.Finding] };
        }
    }
}
