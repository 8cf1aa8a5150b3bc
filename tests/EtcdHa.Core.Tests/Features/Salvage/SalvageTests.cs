using System.Buffers.Binary;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.Salvage.Database;

namespace EtcdHa.Core.Tests.Features.Salvage;

public sealed class SalvageTests
{
    private static readonly ObjectContent Plain = new("v1", "own");

    [Theory]
    [InlineData("3.4.23/snapshot.db")]
    [InlineData("3.5.30/snapshot.db")]
    [InlineData("3.6.14/snapshot.db")]
    [InlineData("3.7.0/snapshot.db")]
    [InlineData("small.db")]
    [InlineData("restored.db")]
    public void A_snapshot_gives_exactly_its_keys_and_records_also_without_its_meta_pages(string name)
    {
        byte[] bytes = File.ReadAllBytes(Golden.PathOf($"snapshots/{name}"));
        EtcdSnapshot original = SnapshotReader.Read(new MemoryStream(bytes), "", CancellationToken.None);
        byte[] withoutMeta = [.. new byte[8192], .. bytes[8192..]];

        foreach (SalvagedFile result in (SalvagedFile[])[new(bytes), new(withoutMeta), new(new SalvagedFile(bytes).Bytes)])
        {
            Assert.Equal(SalvagedFile.KeysIn(bytes), result.Keys);
            Assert.Equal(Records(original), Records(result.Snapshot!));
        }

        static string Records(EtcdSnapshot s)
            => $"{DataPosition.Of(s).Revision} {s.StorageVersion} {s.ClusterVersion} {s.Leases} {s.IsAuthEnabled} {s.Members.Count}";
    }

    [Fact]
    public void A_checksum_that_does_not_match_is_stated()
    {
        byte[] bytes = File.ReadAllBytes(Golden.PathOf("snapshots/3.5.30/snapshot.db"));
        Assert.DoesNotContain(new SalvagedFile(bytes).Salvage.Warnings(), warning => warning.Contains("checksum"));
        bytes[bytes.AsSpan().IndexOf(SalvagedFile.KeysIn(bytes).Values.MaxBy(entry => entry.Value.Length)!.Value.Span) + 1] ^= 1;

        Assert.Contains("The snapshot's checksum does not match, so any value may be wrong.", new SalvagedFile(bytes).Salvage.Warnings());
    }

    [Fact]
    public void Random_bytes_give_a_valid_snapshot_or_no_key_and_need_little_memory()
    {
        byte[] original = File.ReadAllBytes(Golden.PathOf("snapshots/3.5.30/snapshot.db"));
        for (int seed = 0; seed < 1500; seed++)
        {
            Random random = new(seed);
            byte[] bytes = original[..(seed % 5 == 0 ? random.Next(original.Length) : original.Length)];
            random.NextBytes(seed % 7 == 0 ? bytes : []);
            for (int page = 0; (page + 1) * 4096 <= bytes.Length; page++)
            {
                // The headers and the elements have the offsets and lengths.
                bytes[(page * 4096) + random.Next(seed % 2 == 0 ? 200 : 4096)] = (byte)random.Next(256);
                BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(page * 4096), page);
                if (seed % 7 == 0)
                {
                    BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan((page * 4096) + 8), (random.Next(300) << 16) + random.Next(1, 3));
                }
            }

            long before = GC.GetAllocatedBytesForCurrentThread();
            _ = new SalvagedFile(bytes, log: bytes);
            Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 8 << 20);
        }
    }

    [Fact]
    public void The_risks_name_pending_deletions_and_the_missing_claims_of_bound_volumes()
    {
        ObjectRisks risks = new();
        risks.Add(Key("namespaces/shop"), Plain with { IsBeingDeleted = true });
        risks.Add(
            Key("persistentvolumes/lost"), Plain with { IsBound = true, VolumeClaim = new(Key("persistentvolumeclaims/shop/a"), "a") });
        risks.Add(
            Key("persistentvolumes/kept"), Plain with { IsRetained = true, VolumeClaim = new(Key("persistentvolumeclaims/shop/b"), "b") });

        Assert.Equal([Key("namespaces/shop")], risks.BeingDeleted);
        Assert.Equal([Key("persistentvolumeclaims/shop/a")], risks.Missing);

        static ObjectKey Key(string path) => ObjectKey.Parse($"/registry/{path}")!;
    }
}
