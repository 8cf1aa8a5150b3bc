using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Salvage.Database;
using EtcdHa.Core.Tests.Documents.Snapshots;
using EtcdHa.Core.Tests.Staging;
using Etcdserverpb;
using Google.Protobuf;
using Mvccpb;
using static EtcdHa.EtcdSalvageState;

namespace EtcdHa.Core.Tests.Features.Salvage;

/// <summary>Salvages databases that real etcd has written, after the damage of a power loss (etcd-io/etcd#10722).</summary>
[Integration]
public sealed class RealSalvageTests
{
    public static TheoryData<string> Versions => ["3.4", "3.5"];

    [Theory]
    [MemberData(nameof(Versions))]
    public void An_intact_database_gives_exactly_its_keys_and_its_failed_transactions_cause_no_finding(string version)
    {
        WrittenDatabase written = Of(version);

        SalvagedFile result = new(written.Database, written.Log);

        Assert.True(result.Salvage.IsTreeIntact);
        Assert.Equal(written.Keys, result.Keys);
        Assert.Empty(result.Salvage.Findings);
        Assert.Equal(written.Keys, new SalvagedFile(written.Database).Keys);
    }

    [Theory]
    [MemberData(nameof(Versions))]
    public void Etcd_serves_a_salvaged_backup_with_its_leases_and_users_and_its_next_snapshot_is_not_marked(string version)
    {
        using TemporaryFolder folder = new();
        SalvagedFile result = new(Of(version).Damaged("30 s", seed: 1), Of(version).Log);
        File.WriteAllBytes(folder["salvaged.db"], result.Bytes);

        using var etcd = PlainEtcd.Restore(PlainEtcd.ProgramOf(version), folder["salvaged.db"], folder["data"]);

        Assert.Equal(result.Keys, etcd.ReadAll());
        Assert.Equal("ada", etcd.Ctl("user", "list").Trim());
        foreach (long lease in result.Keys.Values.Select(entry => entry.Lease).Where(lease => lease != 0).Distinct())
        {
            etcd.Ctl("lease", "revoke", $"{lease:x}");
        }

        Assert.Equal(result.Keys.Values.Count(entry => entry.Lease == 0), etcd.ReadAll().Count);

        // bbolt must be able to rebalance every page.
        CancellationToken token = TestContext.Current.CancellationToken;
        long revision = etcd.Kv
            .DeleteRange(new() { Key = ByteString.CopyFrom(1), RangeEnd = ByteString.CopyFrom(0) }, cancellationToken: token)
            .Header.Revision;
        etcd.Ctl("compact", "--physical", $"{revision}");
        etcd.Ctl("snapshot", "save", folder["next.db"]);
        Assert.Equal(EtcdSnapshotIntegrity.Verified, SnapshotVerifier.Read(folder["next.db"], token).Integrity);
    }

    [Fact]
    public void Without_any_list_of_the_buckets_the_losses_are_reported_and_keys_with_a_lease_are_left_out()
    {
        using TemporaryFolder folder = new();
        byte[] bytes = [.. Of("3.5").Database];
        foreach (long page in new PageScan(new MemoryStream(bytes), CancellationToken.None).Roots.Keys)
        {
            Array.Clear(bytes, (int)page * 4096, 4096);
        }

        SalvagedFile result = new(bytes, log: null);

        Assert.Equal(5, result.Salvage.Warnings().Count());
        Assert.All(Of("3.5").Keys, key => Assert.Equal(key.Value.Lease == 0 ? key.Value : null, result.Keys.GetValueOrDefault(key.Key)));
        File.WriteAllBytes(folder["salvaged.db"], result.Bytes);
        using var etcd = PlainEtcd.Restore(PlainEtcd.ProgramOf("3.5"), folder["salvaged.db"], folder["data"]);
        Assert.Equal(result.Keys, etcd.ReadAll());
    }

    [Theory]
    [InlineData("nothing", "none")]
    [InlineData("meta", "none")]
    [InlineData("branches", "none")]
    [InlineData("branches", "recent")]
    public void A_value_that_contains_pages_adds_no_key_and_is_reported(string damage, string log)
    {
        WrittenDatabase written = Of("3.5");
        byte[] bytes = damage == "nothing" ? [.. written.Database] : written.Damaged(damage, seed: 0);
        ForgeLeaf(bytes, FindPageInValue(written, bytes), revision: 9999);
        Assert.Contains("forged", new PageScan(new MemoryStream(bytes), CancellationToken.None).Versions);

        SalvagedFile result = new(bytes, WrittenDatabase.Cut(written.Log, log));

        Assert.DoesNotContain("forged", result.Keys);
        Assert.Equal([Unconfirmed], result.States["forged"]);
    }

    [Theory]
    [InlineData(-5, "none")]
    [InlineData(100, "none")]
    [InlineData(100, "complete")]
    public void A_forged_page_that_is_left_of_a_deleted_value_adds_no_key_to_an_undamaged_tree(int revisionsAhead, string log)
    {
        WrittenDatabase written = Of("3.5");
        byte[] bytes = [.. written.Database, .. new byte[4096]];
        ForgeLeaf(bytes, (bytes.Length / 4096) - 1, written.Keys.Values.Max(entry => entry.ModRevision) + revisionsAhead);

        SalvagedFile result = new(bytes, WrittenDatabase.Cut(written.Log, log));

        Assert.True(result.Salvage.IsTreeIntact);
        Assert.Equal(written.Keys, result.Keys);
        Assert.Equal([Unconfirmed], result.States["forged"]);
    }

    [Theory]
    [InlineData(true, "complete")]
    [InlineData(false, "complete")]
    [InlineData(false, "none")]
    public void A_forged_deletion_at_the_revision_of_a_real_write_deletes_nothing(bool isInsideValue, string log)
    {
        WrittenDatabase written = Of("3.5");
        byte[] bytes = [.. written.Database, .. new byte[4096]];
        KeyValue victim = written.Keys.Values.MaxBy(entry => entry.ModRevision)!;
        byte[] tombstone = [.. EtcdEntry.WriteRevision(victim.ModRevision, 1), (byte)'t'];
        int page = isInsideValue ? FindPageInValue(written, bytes) : (bytes.Length / 4096) - 1;
        ForgeLeaf(bytes, page, tombstone, new() { Key = victim.Key });

        SalvagedFile result = new(bytes, WrittenDatabase.Cut(written.Log, log));

        Assert.Equal(victim, result.Keys.GetValueOrDefault(victim.Key.ToStringUtf8()));
    }

    [Fact]
    public void A_forged_copy_of_a_version_does_not_replace_the_copy_in_an_undamaged_tree()
    {
        WrittenDatabase written = Of("3.5");
        byte[] bytes = [.. written.Database, .. new byte[4096]];
        KeyValue victim = written.Keys.Values.Where(entry => entry.Value.Length > 8192).MinBy(entry => entry.ModRevision)!;
        KeyValue forged = new(victim) { Value = ByteString.CopyFromUtf8("k8s:enc:aescbc:v1:key1:forged") };
        ForgeLeaf(bytes, (bytes.Length / 4096) - 1, EtcdEntry.WriteRevision(victim.ModRevision, 0), forged);

        Assert.Equal(written.Keys, new SalvagedFile(bytes).Keys);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(9999)]
    public void A_forged_creation_of_the_system_namespace_does_not_split_an_undamaged_cluster(long revision)
    {
        WrittenDatabase written = Of("3.5");
        byte[] bytes = [.. written.Database, .. new byte[4096]];
        ForgeLeaf(bytes, (bytes.Length / 4096) - 1, revision, "/registry/namespaces/kube-system");

        Assert.Equal(written.Keys, new SalvagedFile(bytes, written.Log).Keys);
    }

    [Fact]
    public void A_value_with_a_page_of_zeros_is_kept_and_reported()
    {
        using TemporaryFolder folder = new();
        using PlainEtcd etcd = new(PlainEtcd.ProgramOf("3.5"), folder["data"]);
        byte[] value = [.. "k8s\0"u8, .. new byte[9000], 1];
        PutRequest bitmap = new() { Key = ByteString.CopyFromUtf8("bitmap"), Value = ByteString.CopyFrom(value) };
        etcd.Kv.Put(bitmap, cancellationToken: TestContext.Current.CancellationToken);

        SalvagedFile result = new([.. new byte[8192], .. etcd.ReadDatabase()[8192..]]);

        Assert.Equal(bitmap.Value, result.Keys["bitmap"].Value);
        Assert.Equal([Unverified], result.States["bitmap"]);
    }

    [Fact]
    public void Doubts_without_evidence_for_the_single_key_are_no_findings()
    {
        SalvagedFile intact = new(Of("3.5").Database);
        SalvagedFile withoutBranches = new(Of("3.5").Damaged("branches", seed: 0));

        Assert.Empty(intact.Salvage.Findings);
        Assert.NotEmpty(intact.Salvage.Doubts);
        Assert.DoesNotContain(Of("3.5").Keys.Keys, key => withoutBranches.States[key].Contains(PossiblyDeleted));
    }

    [Fact]
    public void A_stale_page_that_looks_like_a_small_valid_tree_is_not_trusted()
    {
        // After a compaction, the last leaf alone has every revision that must exist.
        using TemporaryFolder folder = new();
        using (PlainEtcd etcd = new(PlainEtcd.ProgramOf("3.5"), folder["data"]))
        {
            for (int i = 0; i < 25; i++)
            {
                etcd.Ctl("put", $"key{i}", new string('x', 500));
            }

            etcd.Ctl("compact", "--physical", "26");
            etcd.Ctl("put", "last", "x");
            etcd.Ctl("endpoint", "hashkv");
            PlainEtcd.Run("cp", folder["data/member/snap/db"], folder["db"]);
        }

        byte[] bytes = File.ReadAllBytes(folder["db"]);
        Dictionary<string, KeyValue> keys = SalvagedFile.KeysIn(bytes);
        PageScan scan = new(new MemoryStream(bytes), CancellationToken.None);
        int root = (int)scan.Roots[(long)scan.Meta!.Root];
        int leaf = (int)scan.KeyPages[root].Children![^1].Page;
        Array.Copy(bytes, (leaf * 4096) + 8, bytes, (root * 4096) + 8, 4096 - 8);
        Assert.InRange(SalvagedFile.KeysIn(bytes).Count, 0, 20);

        SalvagedFile result = new(bytes);

        Assert.False(result.Salvage.IsTreeIntact);
        Assert.Equal(keys, result.Keys);
    }

    [Fact]
    public void Random_changes_to_the_log_never_change_the_keys_of_an_intact_database()
    {
        WrittenDatabase written = Of("3.5");
        Random random = new(1);
        for (int round = 0; round < 20; round++)
        {
            byte[] log = [.. written.Log];
            Span<byte> part = log.AsSpan(random.Next(log.Length - 9000), random.Next(9000));
            part.Clear();
            random.NextBytes(round % 2 == 0 ? part : []);

            Assert.Equal(written.Keys, new SalvagedFile(written.Database, log).Keys);
        }
    }

    private static int FindPageInValue(WrittenDatabase written, byte[] database)
    {
        PageScan scan = new(new MemoryStream(database), CancellationToken.None);
        KeyValue large = written.Keys.Values.First(one => one.Value.Length > 8192 && scan.Versions[one.Key.ToStringUtf8()].Count == 1);
        return (int)(scan.Versions[large.Key.ToStringUtf8()][0].Offset / 4096) + 1;
    }

    private static void ForgeLeaf(byte[] database, int page, long revision, string key = "forged")
    {
        KeyValue entry = new() { Key = ByteString.CopyFromUtf8(key), CreateRevision = revision, ModRevision = revision, Version = 1 };
        ForgeLeaf(database, page, EtcdEntry.WriteRevision(revision, 0), entry);
    }

    private static void ForgeLeaf(byte[] database, int page, byte[] revision, KeyValue entry)
    {
        byte[] leaf =
        [
            .. ((int[])[page, 0, 0x1_0002, 0, 0, 16, revision.Length, entry.CalculateSize()]).SelectMany(BitConverter.GetBytes),
            .. revision, .. entry.ToByteArray(),
        ];
        leaf.CopyTo(database, page * 4096);
    }

    private static WrittenDatabase Of(string version) => WrittenDatabase.Of(version);
}
