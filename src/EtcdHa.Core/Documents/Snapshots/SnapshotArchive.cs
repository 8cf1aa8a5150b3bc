using System.Formats.Tar;
using System.IO.Compression;
using ZstdSharp;

namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>
/// Reads and writes compressed snapshots. The format is recognized by the content, not by the file name. A ZIP or tar archive may contain
/// other files beside the snapshot, as the backups of RKE do.
/// </summary>
internal static class SnapshotArchive
{
    // A tar header has its signature at offset 257. A bbolt meta page has its signature at offset 16.
    private const int HeadLength = 512;
    private const int BufferLength = 1 << 20;

    // Above etcd's largest recommended quota, 8 GiB. A database that is full of the revisions of one object shrinks to almost nothing.
    private const long UsualMaxLength = 9L << 30;
    private const long MaxRatio = 100;

    /// <summary>Returns the most that a file may unpack to, so that a forged file cannot fill the disk.</summary>
    /// <param name="freeSpace">The free bytes of the disk that gets the snapshot.</param>
    public static long LimitFor(long packedLength, long freeSpace)
        => Math.Min(Math.Max(UsualMaxLength, packedLength * MaxRatio), freeSpace - (freeSpace / 10));

    public static string ExtensionOf(EtcdCompression compression) => compression switch
    {
        EtcdCompression.Gzip => ".gz",
        EtcdCompression.Zstd => ".zst",
        EtcdCompression.Zip => ".zip",
        _ => "",
    };

    /// <summary>Reads the first bytes of a stream, which identify its format.</summary>
    public static byte[] Head(Stream file)
    {
        byte[] head = new byte[HeadLength];
        return head[..file.ReadAtLeast(head, head.Length, throwOnEndOfStream: false)];
    }

    public static EtcdCompression CompressionOf(ReadOnlySpan<byte> head) => head switch
    {
        [0x1F, 0x8B, ..] => EtcdCompression.Gzip,

        // pzstd starts with a skippable frame.
        [0x28, 0xB5, 0x2F, 0xFD, ..] or [>= 0x50 and <= 0x5F, 0x2A, 0x4D, 0x18, ..] => EtcdCompression.Zstd,
        [0x50, 0x4B, 0x03, 0x04, ..] => EtcdCompression.Zip,
        _ => EtcdCompression.None,
    };

    /// <summary>Checks whether a file needs <see cref="Unpack"/>.</summary>
    public static bool IsPacked(ReadOnlySpan<byte> head) => CompressionOf(head) != EtcdCompression.None || IsTar(head);

    /// <summary>Recognizes common formats that <see cref="Unpack"/> cannot read.</summary>
    /// <returns>A description of the format, and the command that decodes it; null for any other file.</returns>
    public static (string Format, string Command)? UnsupportedFormatOf(ReadOnlySpan<byte> head) => head switch
    {
        [0xFD, 0x37, 0x7A, 0x58, 0x5A, 0x00, ..] => ("compressed with xz", "xz --decompress --keep"),
        [0x42, 0x5A, 0x68, ..] => ("compressed with bzip2", "bzip2 --decompress --keep"),
        [0x04, 0x22, 0x4D, 0x18, ..] => ("compressed with LZ4", "lz4 --decompress"),
        [0x37, 0x7A, 0xBC, 0xAF, ..] => ("a 7-Zip archive", "7z x"),

        // The object identifier of CMS EnvelopedData (RFC 5652, 6.1).
        [0x30, ..] when head.IndexOf<byte>([0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 0x01, 0x07, 0x03]) is > 0 and < 16
            => ("encrypted", "Unprotect-EtcdSnapshot"),
        _ when head.StartsWith("age-encryption.org/"u8) || head.StartsWith("-----BEGIN AGE "u8) => ("encrypted with age", "age --decrypt"),
        _ when head.StartsWith("-----BEGIN PGP MESSAGE"u8) => ("encrypted with OpenPGP", "gpg --decrypt"),
        _ when head.StartsWith("Salted__"u8) => ("encrypted with a password", "openssl enc -d -in"),
        _ => null,
    };

    /// <summary>Writes the snapshot in a compressed file or an archive to <paramref name="target"/>.</summary>
    /// <param name="file">A seekable stream.</param>
    /// <returns>The number of etcd databases in an archive; 1 for a single compressed file. Only the first is written.</returns>
    /// <exception cref="SnapshotDamageException">The compressed data is damaged.</exception>
    /// <exception cref="NotSupportedException">The file uses an unsupported feature. The message describes the file.</exception>
    /// <exception cref="IOException">The content has more than <paramref name="limit"/> bytes.</exception>
    public static int Unpack(Stream file, Stream target, long limit, CancellationToken cancellationToken)
    {
        file.Position = 0;
        EtcdCompression compression = CompressionOf(Head(file));
        try
        {
            if (compression == EtcdCompression.Zip)
            {
                using var zip = new ZipArchive(file, ZipArchiveMode.Read, leaveOpen: true);
                return CopyDatabase(zip.Entries.Select(Open), target, limit, cancellationToken);
            }

            bool isTar;
            using (Stream? start = Decompress(file, compression))
            {
                isTar = IsTar(Head(start ?? file));
            }

            using Stream? content = Decompress(file, compression);
            if (isTar)
            {
                using var tar = new TarReader(content ?? file, leaveOpen: true);
                return CopyDatabase(Entries(tar, limit), target, limit, cancellationToken);
            }

            byte[] head = Head(content ?? file);
            if (IsPacked(head))
            {
                throw new NotSupportedException("compressed more than once");
            }

            Copy(head, content ?? file, target, limit, cancellationToken);
            return 1;
        }
        catch (ZstdException e) when (e.Code == ZstdSharp.Unsafe.ZSTD_ErrorCode.ZSTD_error_frameParameter_windowTooLarge)
        {
            throw new NotSupportedException("compressed with a zstd window of more than 128 MiB", e);
        }
        catch (Exception e) when (e is InvalidDataException or ZstdException or EndOfStreamException)
        {
            throw new SnapshotDamageException(
                EtcdSnapshotFault.ArchiveDamaged, "the file cannot be unpacked: the compressed data is damaged or incomplete");
        }
    }

    /// <summary>Compresses a snapshot.</summary>
    /// <param name="name">The name of the snapshot in a ZIP archive.</param>
    public static void Pack(Stream snapshot, Stream target, EtcdCompression compression, string name, CancellationToken cancellationToken)
    {
        using ZipArchive? zip = compression == EtcdCompression.Zip ? new(target, ZipArchiveMode.Create, leaveOpen: true) : null;
        using Stream packed = zip?.CreateEntry(name, CompressionLevel.Fastest).Open() ?? (compression == EtcdCompression.Gzip
            ? new GZipStream(target, CompressionLevel.Fastest, leaveOpen: true)
            : new CompressionStream(target));
        Copy([], snapshot, packed, long.MaxValue, cancellationToken);
    }

    private static bool IsTar(ReadOnlySpan<byte> head) => head.Length == HeadLength && head[257..].StartsWith("ustar"u8);

    private static bool IsDatabase(ReadOnlySpan<byte> head) => head.Length == HeadLength && head[16..] is [0xED, 0xDA, 0x0C, 0xED, ..];

    // Rewinds the file, and returns null if it is not compressed.
    private static Stream? Decompress(Stream file, EtcdCompression compression)
    {
        file.Position = 0;
        return compression switch
        {
            EtcdCompression.Gzip => new GZipStream(file, CompressionMode.Decompress, leaveOpen: true),
            EtcdCompression.Zstd => new DecompressionStream(file),
            _ => null,
        };
    }

    private static Stream Open(ZipArchiveEntry entry)
    {
        try
        {
            return entry.IsEncrypted ? throw new NotSupportedException("a ZIP archive with a password") : entry.Open();
        }
        catch (InvalidDataException e)
        {
            throw new NotSupportedException("a ZIP archive with an entry that EtcdHa cannot open", e);
        }
    }

    private static IEnumerable<Stream> Entries(TarReader tar, long limit)
    {
        // Skipping an entry also decompresses it.
        long length = 0;
        while (tar.GetNextEntry() is { } entry)
        {
            length += entry.Length;
            RequireWithin(limit, length);
            yield return entry.DataStream ?? Stream.Null;
        }
    }

    private static int CopyDatabase(IEnumerable<Stream> entries, Stream target, long limit, CancellationToken cancellationToken)
    {
        int found = 0;
        bool hasPacked = false;
        foreach (Stream entry in entries)
        {
            cancellationToken.ThrowIfCancellationRequested();
            byte[] head = Head(entry);
            hasPacked |= IsPacked(head);
            if (!IsDatabase(head))
            {
                continue;
            }

            found++;
            if (found == 1)
            {
                Copy(head, entry, target, limit, cancellationToken);
            }
        }

        if (found == 0 && hasPacked)
        {
            throw new NotSupportedException("an archive that contains another archive");
        }

        return found;
    }

    private static void Copy(byte[] head, Stream from, Stream to, long limit, CancellationToken cancellationToken)
    {
        to.Write(head);
        long length = head.Length;
        byte[] buffer = new byte[BufferLength];
        while (from.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false) is > 0 and int count)
        {
            cancellationToken.ThrowIfCancellationRequested();
            length += count;
            RequireWithin(limit, length);
            to.Write(buffer, 0, count);
        }
    }

    private static void RequireWithin(long limit, long length)
    {
        if (length > limit)
        {
            throw new IOException(FormattableString.Invariant($"its content is larger than the limit of {limit >> 20} MiB"));
        }
    }
}
