using System.Security.Cryptography;

namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>The SHA-256 that <c>etcdctl snapshot save</c> leaves at a snapshot's end.</summary>
internal static class SnapshotChecksum
{
    // A database is a multiple of this, so that 32 bytes more are a SHA-256 (etcd: etcdutl/snapshot/v3_snapshot.go, hasChecksum).
    private const int SectorLength = 512;

    // etcdutl hashkv makes one or two.
    private const int MostTransactions = 4;

    /// <returns>SHA-256 of the whole file in lower-case hex; null when the seal is as etcd left it, else what is wrong.</returns>
    public static (string Sha256, EtcdSnapshotFinding? Finding) Check(Stream snapshot, CancellationToken cancellationToken)
    {
        bool hasChecksum = snapshot.Length % SectorLength == SHA256.HashSizeInBytes;
        long length = snapshot.Length - (hasChecksum ? SHA256.HashSizeInBytes : 0);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Append(snapshot, 0, length, [hash], cancellationToken);
        byte[] found = hash.GetCurrentHash();
        byte[] seal = new byte[hasChecksum ? SHA256.HashSizeInBytes : 0];
        snapshot.ReadAtLeast(seal, seal.Length, throwOnEndOfStream: false);
        hash.AppendData(seal);
        EtcdSnapshotFinding? finding = !hasChecksum ? new(EtcdSnapshotFault.SealMissing, "it has no SHA-256 at its end")
            : found.AsSpan().SequenceEqual(seal) ? null
            : WasOpened(snapshot, length, seal, cancellationToken) ? new(
                EtcdSnapshotFault.SealOutdated,
                "a tool has opened it for writing, as etcdutl hashkv does, and changed nothing but the number of its last transaction")
            : new(EtcdSnapshotFault.SealBroken, "the SHA-256 at its end is not that of its bytes");
        return (Convert.ToHexString(hash.GetHashAndReset()).ToLowerInvariant(), finding);
    }

    // Whether the seal is right when the first two pages are as they were saved. A tool that opens the database for writing writes them
    // anew, with a higher number, though it changes nothing.
    private static bool WasOpened(Stream snapshot, long length, byte[] seal, CancellationToken cancellationToken)
    {
        if (BoltMeta.ReadAt(snapshot, 0) is not { } first || BoltMeta.ReadAt(snapshot, first.PageSize) is not { } second
            || first with { Transaction = second.Transaction } != second)
        {
            return false;
        }

        byte[] pages = new byte[2 * first.PageSize];
        snapshot.Position = 0;
        snapshot.ReadAtLeast(pages, pages.Length, throwOnEndOfStream: false);
        ulong newest = Math.Max(first.Transaction, second.Transaction);
        IncrementalHash[] hashes =
            [.. Enumerable.Range(0, MostTransactions + 1).Select(_ => IncrementalHash.CreateHash(HashAlgorithmName.SHA256))];
        try
        {
            for (int i = 0; i < hashes.Length; i++)
            {
                // etcd saves its last transaction on the first page, and the one before on the second.
                BoltMeta.Renumber(pages, newest - (ulong)i);
                BoltMeta.Renumber(pages.AsSpan(first.PageSize), newest - (ulong)i - 1);
                hashes[i].AppendData(pages);
            }

            Append(snapshot, pages.Length, length, hashes, cancellationToken);
            return hashes.Any(hash => hash.GetCurrentHash().AsSpan().SequenceEqual(seal));
        }
        finally
        {
            Array.ForEach(hashes, hash => hash.Dispose());
        }
    }

    // Ends early where the file became shorter: its hash is another one then.
    private static void Append(Stream file, long start, long end, IncrementalHash[] hashes, CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[Math.Min(end - start, 1 << 20)];
        file.Position = start;
        for (int count = 1; start < end && count > 0; start += count)
        {
            cancellationToken.ThrowIfCancellationRequested();
            count = file.Read(buffer, 0, (int)Math.Min(end - start, buffer.Length));
            Array.ForEach(hashes, hash => hash.AppendData(buffer, 0, count));
        }
    }
}
