using Microsoft.Win32.SafeHandles;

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
        => Read(snapshot, path, out _, cancellationToken);

    /// <inheritdoc cref="Read(Stream, string, CancellationToken)" path="/summary"/>
    /// <param name="keys">The keys at the snapshot's own revision; null if the snapshot is damaged.</param>
    public static EtcdSnapshot Read(Stream snapshot, string path, out KeyHistory? keys, CancellationToken cancellationToken)
    {
        Task<(string, EtcdSnapshotFinding?)> checking = BeginChecksum(snapshot, cancellationToken);
        EtcdSnapshot read;
        try
        {
            read = ReadContent(snapshot, path, out keys, cancellationToken);
        }
        finally
        {
            // The caller closes the file next.
            Task.WaitAny([checking], CancellationToken.None);
        }

        (string sha256, EtcdSnapshotFinding? finding) = checking.GetAwaiter().GetResult();
        return read with { Sha256 = sha256, Findings = finding is null ? read.Findings : [finding, .. read.Findings] };
    }

    // A second stream on a file has a position of its own, so the checksum is computed while the pages are read.
    private static Task<(string, EtcdSnapshotFinding?)> BeginChecksum(Stream snapshot, CancellationToken cancellationToken)
    {
        if (snapshot is not FileStream file)
        {
            return Task.FromResult(SnapshotChecksum.Check(snapshot, cancellationToken));
        }

        nint handle = file.SafeFileHandle.DangerousGetHandle();
        return Task.Factory.StartNew(Check, cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        (string, EtcdSnapshotFinding?) Check()
        {
            using SafeFileHandle borrowed = new(handle, ownsHandle: false);
            using FileStream second = new(borrowed, FileAccess.Read, bufferSize: 0);
            return SnapshotChecksum.Check(second, cancellationToken);
        }
    }

    private static EtcdSnapshot ReadContent(Stream snapshot, string path, out KeyHistory? keys, CancellationToken cancellationToken)
    {
        bool isSalvaged = BoltMeta.Find(snapshot) is { IsSalvaged: true };
        var empty = new EtcdSnapshot { Path = path, Length = snapshot.Length, Sha256 = "", IsSalvaged = isSalvaged };
        try
        {
            EtcdSnapshot content = SnapshotContent.Read(snapshot, empty, cancellationToken);
            keys = new(snapshot, DataPosition.Of(content).Revision, content.Entries ?? 0, cancellationToken);
            return content with { Keys = keys.Keys, ClusterUid = keys.Uid, DataHash = keys.Hash(content.CompactRevision) };
        }
        catch (SnapshotDamageException e)
        {
            keys = null;
            return empty with { Findings = [e.Finding] };
        }
    }
}
