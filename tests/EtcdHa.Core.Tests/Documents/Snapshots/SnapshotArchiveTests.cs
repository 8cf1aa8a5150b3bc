using System.Formats.Tar;
using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Tests.Documents.Snapshots;

public sealed class SnapshotArchiveTests
{
    private const long MiB = 1 << 20;
    private const long GiB = 1 << 30;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(EtcdCompression.Gzip)]
    [InlineData(EtcdCompression.Zstd)]
    [InlineData(EtcdCompression.Zip)]
    public void Unpacking_stops_at_the_limit(EtcdCompression compression)
    {
        byte[] snapshot = [.. File.ReadAllBytes(Golden.PathOf("snapshots/3.5.30/snapshot.db")), .. new byte[4 * MiB]];
        using MemoryStream packed = Pack(snapshot, compression);
        using MemoryStream target = new();

        Assert.Throws<IOException>(() => SnapshotArchive.Unpack(packed, target, 2 * MiB, Token));

        Assert.InRange(target.Length, 0, 2 * MiB);
        Assert.Equal(1, SnapshotArchive.Unpack(packed, Stream.Null, snapshot.Length, Token));
    }

    [Fact]
    public void The_other_files_of_a_tar_archive_count_towards_the_limit()
    {
        using MemoryStream tar = new();
        using (TarWriter writer = new(tar, leaveOpen: true))
        {
            writer.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, "zeros") { DataStream = new MemoryStream(new byte[4 * MiB]) });
        }

        using MemoryStream packed = Pack(tar.ToArray(), EtcdCompression.Zstd);

        Assert.Throws<IOException>(() => SnapshotArchive.Unpack(packed, Stream.Null, 2 * MiB, Token));
    }

    [Theory]
    [InlineData(MiB, 500 * GiB, 9 * GiB)]
    [InlineData(GiB, 500 * GiB, 100 * GiB)]
    [InlineData(MiB, 1000 * MiB, 900 * MiB)]
    public void The_limit_allows_a_full_database_but_never_a_full_disk(long packed, long free, long limit)
        => Assert.Equal(limit, SnapshotArchive.LimitFor(packed, free));

    private static MemoryStream Pack(byte[] content, EtcdCompression compression)
    {
        MemoryStream packed = new();
        SnapshotArchive.Pack(new MemoryStream(content), packed, compression, "a.db", Token);
        return packed;
    }
}
