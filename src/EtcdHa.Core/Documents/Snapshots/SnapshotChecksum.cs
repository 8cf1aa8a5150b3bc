using System.Security.Cryptography;

namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>Verifies the SHA-256 checksum that <c>etcdctl snapshot save</c> appends to a snapshot.</summary>
internal static class SnapshotChecksum
{
    // The size of an etcd database is a multiple of 512 bytes. If a snapshot is 32 bytes longer than such a multiple, those bytes are its
    // SHA-256 checksum (etcd: etcdutl/snapshot/v3_snapshot.go, hasChecksum).
    private const int SectorLength = 512;

    // A tool that opens a snapshot for writing adds empty transactions; etcdutl hashkv adds one or two. Up to this many are tolerated.
    private const int MaxTransactions = 4;

    public static bool IsIn(Stream snapshot) => snapshot.Length % SectorLength == SHA256.HashSizeInBytes;

    /// <returns>The SHA-256 of the whole file in lower-case hex, and a finding if the checksum is missing or wrong.</returns>
    public static (string Sha256, EtcdSnapshotFinding? Finding) Check(Stream snapshot, CancellationToken cancellationToken)
    {
        bool hasChecksum = IsIn(snapshot);
        long length = snapshot.Length - (hasChecksum ? SHA256.HashSizeInBytes : 0);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Append(snapshot, 0, length, [hash], cancellationToken);
        byte[] found = hash.GetCurrentHash();
        byte[] checksum = new byte[hasChecksum ? SHA256.HashSizeInBytes : 0];
        snapshot.ReadAtLeast(checksum, checksum.Length, throwOnEndOfStream: false);
        hash.AppendData(checksum);
        EtcdSnapshotFinding? finding = null;
        if (!hasChecksum)
        {
            finding = new(EtcdSnapshotFault.ChecksumMissing, "the file has no SHA-256 checksum at its end");
        }
        else if (!found.AsSpan().SequenceEqual(checksum))
        {
            finding = WasOpenedForWriting(snapshot, length, checksum, cancellationToken)
                ? new(
                    EtcdSnapshotFault.ChecksumOutdated,
                    "the checksum is outdated, because a tool such as etcdutl hashkv opened the snapshot for writing; "
                    + "only the bbolt transaction ID changed, not the etcd data")
                : new(EtcdSnapshotFault.ChecksumMismatch, "the SHA-256 checksum does not match the file's content");
        }

        return (Convert.ToHexStringLower(hash.GetHashAndReset()), finding);
    }

    // Opening the file for writing changes no data, but raises the transaction IDs in both meta pages. This method recomputes the checksum
    // with lower IDs.
    private static bool WasOpenedForWriting(Stream snapshot, long length, byte[] checksum, CancellationToken cancellationToken)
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
            [.. Enumerable.Range(0, MaxTransactions + 1).Select(_ => IncrementalHash.CreateHash(HashAlgorithmName.SHA256))];
        try
        {
            for (int i = 0; i < hashes.Length; i++)
            {
                // The original IDs are unknown, so try several pairs. In a new snapshot, the second page's ID is one less than the first
                // page's.
                BoltMeta.Renumber(pages, newest - (ulong)i);
                BoltMeta.Renumber(pages.AsSpan(first.PageSize), newest - (ulong)i - 1);
                hashes[i].AppendData(pages);
            }

            Append(snapshot, pages.Length, length, hashes, cancellationToken);
            return hashes.Any(hash => hash.GetCurrentHash().AsSpan().SequenceEqual(checksum));
        }
        finally
        {
            foreach (IncrementalHash hash in hashes)
            {
                hash.Dispose();
            }
        }
    }

    // Returns early if the file is truncated during the read. The caller then finds a checksum mismatch.
    private static void Append(Stream file, long start, long end, IncrementalHash[] hashes, CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[Math.Min(end - start, 1 << 20)];
        file.Position = start;
        for (int count = 1; start < end && count > 0; start += count)
        {
            cancellationToken.ThrowIfCancellationRequested();
            count = file.Read(buffer, 0, (int)Math.Min(end - start, buffer.Length));
            foreach (IncrementalHash hash in hashes)
            {
                hash.AppendData(buffer, 0, count);
            }
        }
    }
}
