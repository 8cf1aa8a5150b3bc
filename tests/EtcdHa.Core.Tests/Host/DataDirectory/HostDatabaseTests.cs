using System.Buffers.Binary;
using System.Text;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.Salvage.Database;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Documents.Snapshots;

namespace EtcdHa.Core.Tests.Host.DataDirectory;

[Integration]
public sealed class HostDatabaseTests
{
    private const string Database = "/var/lib/etcd/it's old/snap/db";
    private const int PageSize = 4096;
    private const int Revisions = 20_000;

    private static readonly EtcdMember Member = new("infra0", "10.0.0.6");

    public static TheoryData<string> Shells => ["/usr/bin/dash", "/usr/bin/bash", "/usr/bin/busybox"];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(Shells))]
    public async Task The_position_in_a_deep_tree_with_large_values_takes_one_small_request(string shell)
    {
        await using TestHost host = await TestHost.CreateAsync(shell);
        await using ClusterHosts hosts = Place(host, Written());

        DataPosition? position = await HostDatabase.PositionAsync(hosts, Member, Database, Token);

        Assert.Equal(Revisions, position?.Revision);
        Assert.InRange(Assert.Single(host.Traffic).Result!.Output.Length, 1, 100_000);
    }

    [Theory]
    [MemberData(nameof(SnapshotReaderTests.Versions), MemberType = typeof(SnapshotReaderTests))]
    public async Task The_summary_of_a_real_database_equals_a_full_read_and_takes_one_request(string version)
    {
        byte[] bytes = SnapshotReaderTests.Bytes(version);
        await using TestHost host = await TestHost.CreateAsync();
        await using ClusterHosts hosts = Place(host, bytes);

        DatabaseSummary summary = (await HostDatabase.SummaryAsync(hosts, Member, Database, Token))!;

        EtcdSnapshot full = SnapshotReader.Read(new MemoryStream(bytes), "", Token);
        Assert.Equal((DataPosition.Of(full), full.DatabaseSize), (summary.Position, summary.Size));
        Assert.Equal(full.Members.Select(member => member.Id), summary.Members!.Current.Select(member => member.Id));
        Assert.Single(host.Traffic);
    }

    [Fact]
    public async Task Pages_that_the_host_has_not_found_are_requested()
    {
        byte[] bytes = Written();
        bytes.AsSpan(0, PageSize).Clear();
        await using TestHost host = await TestHost.CreateAsync();
        await using ClusterHosts hosts = Place(host, bytes);

        Assert.Equal(Revisions, (await HostDatabase.PositionAsync(hosts, Member, Database, Token))?.Revision);
    }

    [Fact]
    public async Task A_damaged_key_after_a_large_value_is_damage_and_leaves_the_members_readable()
    {
        byte[] bytes = Written();
        bytes[bytes.AsSpan().IndexOf(EtcdEntry.WriteRevision(Revisions, 0)) + 8] = 0;
        await using TestHost host = await TestHost.CreateAsync();
        await using ClusterHosts hosts = Place(host, bytes);

        DatabaseSummary summary = (await HostDatabase.SummaryAsync(hosts, Member, Database, Token))!;

        Assert.Equal((null, 1), (summary.Position, summary.Members?.Removed.Count));
        Assert.NotNull(await HostDatabase.DamageAsync(hosts, Member, Database, Token));
    }

    [Theory]
    [MemberData(nameof(Shells))]
    public async Task A_page_that_is_its_own_child_is_damage(string shell)
    {
        byte[] bytes = Written();
        ulong root = BinaryPrimitives.ReadUInt64LittleEndian(
            new BoltDatabase(new MemoryStream(bytes), Token).Buckets().Single(bucket => bucket.Name == "key").Value);
        int page = (int)root * PageSize;
        int lastElement = page + (BinaryPrimitives.ReadUInt16LittleEndian(bytes.AsSpan(page + 10)) * BoltPage.ElementLength);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(lastElement + 8), root);
        await using TestHost host = await TestHost.CreateAsync(shell);
        await using ClusterHosts hosts = Place(host, bytes);

        Wording.Mentions(await HostDatabase.DamageAsync(hosts, Member, Database, Token) ?? "", "used twice");
    }

    [Fact]
    public async Task A_member_list_of_many_megabytes_is_unknown_after_a_limited_number_of_requests()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await using ClusterHosts hosts = Place(host, Written(removedMembers: 3000));

        Assert.Null(await HostDatabase.MembersAsync(hosts, Member, Database, Token));
        Assert.InRange(host.Traffic.Count, 2, 64);
    }

    [Fact]
    public async Task A_read_that_fails_on_the_host_is_not_damage()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await using ClusterHosts hosts = Place(host, Written());
        host.Install("dd", "case $* in *if=*) /usr/bin/dd \"$@\" | head -c 100 ;; *) exec /usr/bin/dd \"$@\" ;; esac");
        host.Install("tail", "exit 1");

        Assert.Null(await HostDatabase.DamageAsync(hosts, Member, Database, Token));
        Assert.Null(await HostDatabase.PositionAsync(hosts, Member, Database, Token));
    }

    [Fact]
    public async Task Each_of_several_databases_gets_its_own_result_from_two_requests()
    {
        const string Uid = "0123456789abcdef";
        string[] paths = ["/var/lib/missing/snap/db", "/var/lib/text/snap/db", "/var/lib/ours/snap/db", Database];
        await using TestHost host = await TestHost.CreateAsync();
        await using ClusterHosts hosts = Place(host, SnapshotReaderTests.Bytes("3.5.30"));
        host.Write(paths[1], "no database");
        Write(host, paths[2], [.. Written(), .. Encoding.ASCII.GetBytes(Uid)]);
        Write(host, "/var/lib/ours/wal/0.wal", [.. WalBytes.Head, .. new byte[256]]);

        OtherDatabase[] read = await OtherDatabase.ReadAsync(hosts, Member, paths, Uid, Token);

        Assert.Equal([false, false, true, true], read.Select(database => database.Content is not null));
        Assert.Equal([null, null, Uid, null], read.Select(database => database.Content?.ClusterUid));
        Assert.Equal([null, null, "8d971f096edb4c69", null], read.Select(database => database.ClusterId));
        Assert.Equal(Revisions, read[2].Content!.Revision);
        Assert.Equal(2, host.Traffic.Count);
    }

    private static ClusterHosts Place(TestHost host, byte[] database)
    {
        Write(host, Database, database);
        return new(host.Connector, _ => TestHost.Target);
    }

    private static void Write(TestHost host, string path, byte[] bytes)
    {
        host.Write(path, "");
        File.WriteAllBytes(host[path], bytes);
    }

    // The tree has three levels. In its last leaf, the last key follows a value of 2 MB.
    private static byte[] Written(int removedMembers = 1)
    {
        using MemoryStream file = new();
        BoltWriter.WriteSnapshot(file, Fill, Fill);
        return file.ToArray();

        void Fill(BoltWriter writer)
        {
            for (int revision = 1; revision <= Revisions; revision++)
            {
                writer.Add(EtcdEntry.WriteRevision(revision, 0), new byte[revision == Revisions - 1 ? 2 << 20 : 10]);
            }

            writer.EndBucket("key");
            for (int i = 0; i < removedMembers; i++)
            {
                writer.Add(Encoding.ASCII.GetBytes($"{i:x16}"), new byte[4000]);
            }

            writer.EndBucket("members_removed");
            writer.EndBucket("meta");
        }
    }
}
