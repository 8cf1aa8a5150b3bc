using System.Buffers.Binary;
using System.Security.Cryptography;
using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Tests.Documents.Snapshots;

/// <summary>A damaged file results in a finding, never in an exception.</summary>
public sealed class DamagedSnapshotTests(ITestOutputHelper output)
{
    private const int Page = 4096;

    // In this snapshot, pages 0 and 1 are the meta pages, 7 lists the buckets, 4 is the branch page of the "key" bucket, and 5 is free.
    private static readonly byte[] ValidSnapshot = File.ReadAllBytes(Golden.PathOf("snapshots/3.5.30/snapshot.db"));

    [Fact]
    public void A_changed_byte_is_detected_at_any_position()
    {
        byte[] bytes = File.ReadAllBytes(Golden.PathOf("snapshots/small.db"));
        Assert.Equal(EtcdSnapshotIntegrity.Verified, Read(bytes).Integrity);
        foreach (int i in Tier.Sample(Enumerable.Range(0, bytes.Length), 31))
        {
            bytes[i] ^= 0x10;
            Assert.Equal(EtcdSnapshotIntegrity.Invalid, Read(bytes).Integrity);
            bytes[i] ^= 0x10;
        }
    }

    [Soak]
    [Fact]
    public void Every_changed_byte_is_detected() => A_changed_byte_is_detected_at_any_position();

    [Fact]
    public void A_copied_database_is_reported_as_having_no_checksum()
    {
        EtcdSnapshot read = Read(ValidSnapshot[..^SHA256.HashSizeInBytes]);
        Assert.Equal(EtcdSnapshotIntegrity.NoChecksum, read.Integrity);
        Assert.Equal(Read(ValidSnapshot).DataHash, read.DataHash);
    }

    [Fact]
    public void A_database_with_one_damaged_meta_page_is_still_readable()
    {
        byte[] bytes = ValidSnapshot[..^SHA256.HashSizeInBytes];
        bytes[40] ^= 1;
        Assert.Equal(EtcdSnapshotIntegrity.NoChecksum, Read(bytes).Integrity);
    }

    [Theory]
    [InlineData(0, EtcdSnapshotFault.NotDatabase)]
    [InlineData(70, EtcdSnapshotFault.NotDatabase)]
    [InlineData(3 * Page, EtcdSnapshotFault.Truncated)]
    [InlineData((9 * Page) + 32, EtcdSnapshotFault.Truncated)]
    public void A_truncated_file_is_reported(int length, EtcdSnapshotFault fault)
        => Assert.Equal(fault, Read(ValidSnapshot[..length]).Findings[^1].Fault);

    [Theory]
    [InlineData((7 * Page) + 0, 9, EtcdSnapshotFault.PageMalformed)] // The page has the ID of another page.
    [InlineData((7 * Page) + 8, 16, EtcdSnapshotFault.PageMalformed)] // The page has the type of a freelist.
    [InlineData((7 * Page) + 10, 0xffff, EtcdSnapshotFault.PageMalformed)] // The element count is too large for the page.
    [InlineData((2 * Page) + 12, 1, EtcdSnapshotFault.PageUsedTwice)] // The overflow count includes the next page.
    [InlineData((7 * Page) + 12, int.MaxValue, EtcdSnapshotFault.PageMalformed)]
    [InlineData((7 * Page) + 16, 0, EtcdSnapshotFault.NotEtcd)] // The entry of a bucket lacks the bucket flag.
    [InlineData((4 * Page) + 16 + 8, 4, EtcdSnapshotFault.PageUsedTwice)] // The branch page is its own child.
    [InlineData((4 * Page) + 16 + 8, 99, EtcdSnapshotFault.PageOutOfRange)]
    [InlineData((4 * Page) + 16 + 4, 5000, EtcdSnapshotFault.PageMalformed)] // A key is longer than the page.
    public void A_damaged_page_is_reported_even_if_the_checksum_is_valid(int position, int value, EtcdSnapshotFault fault)
    {
        byte[] bytes = [.. ValidSnapshot];
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(position), value);
        EtcdSnapshot read = Read(UpdateChecksum(bytes));
        output.WriteLine(string.Join("; ", read.Findings));
        Assert.Equal([fault], read.Findings.Select(f => f.Fault));
    }

    [Fact]
    public void Random_damage_is_read_without_an_exception() => ReadDamaged(seed: 20261126, count: 500);

    [Soak]
    [Fact]
    public void Random_damage_from_a_new_seed_is_read_without_an_exception() => ReadDamaged(Random.Shared.Next(), count: 20_000);

    private void ReadDamaged(int seed, int count)
    {
        output.WriteLine($"seed {seed}");
        var random = new Random(seed);
        Dictionary<string, int> found = [];
        for (int n = 0; n < count; n++)
        {
            byte[] bytes = [.. ValidSnapshot];
            for (int i = random.Next(1, 8); i > 0; i--)
            {
                // Prefer the page headers.
                int position = (random.Next(10) * Page) + random.Next(random.Next(2) == 0 ? 64 : Page - 8);
                BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(position), random.Next(3) switch
                {
                    0 => random.Next(12),
                    1 => random.NextInt64(),
                    _ => BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(position)) ^ (1L << random.Next(64)),
                });
            }

            string what = string.Join(", ", Read(UpdateChecksum(bytes)).Findings.Select(f => f.Fault));
            found[what] = found.GetValueOrDefault(what) + 1;
        }

        output.WriteLine(string.Join('\n', found));
        Assert.True(found.Count > 5);
    }

    private static EtcdSnapshot Read(byte[] bytes) => SnapshotReader.Read(new MemoryStream(bytes), "/snapshot.db", default);

    private static byte[] UpdateChecksum(byte[] bytes)
    {
        SHA256.HashData(bytes.AsSpan(..^SHA256.HashSizeInBytes), bytes.AsSpan(^SHA256.HashSizeInBytes..));
        return bytes;
    }
}
