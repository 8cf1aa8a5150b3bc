using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Host;

namespace EtcdHa.Core.Tests.Features.Restore;

/// <summary>The file operations of a restore, on a test host.</summary>
[Integration]
public sealed class DataRestorerTests
{
    private const string Folder = "/var/lib/etcd/restore";

    private static readonly EtcdTopology Topology = Samples.Guide() with { InitialClusterToken = "new" };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task New_data_replaces_the_old_data_of_a_stopped_member_that_has_a_separate_WAL_directory()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/var/lib/etcd/member/snap/db", "old");
        host.Write("/var/lib/etcd/wal/0.wal", "old");
        host.Write(MemberItems.StoppedManifestPath, "manifest");
        host.Write(Folder + "/data/member/snap/db", "new");
        host.Write(Folder + "/data/member/wal/0.wal", "new");

        await On(host, Topology with { ExtraArgs = [new("wal-dir", "/var/lib/etcd/wal")] }).SwapAsync(Token);

        Assert.Equal(("new", "new"), (host.Read("/var/lib/etcd/member/snap/db"), host.Read("/var/lib/etcd/wal/0.wal")));
        Assert.False(Directory.Exists(host["/var/lib/etcd/member/wal"]));
        Assert.Equal(
            "old", await File.ReadAllTextAsync(Assert.Single(Directory.GetDirectories(host["/var/lib/etcd"], "wal.2*")) + "/0.wal", Token));
        Assert.Single(Directory.GetFiles(host["/etc/kubernetes"], "etcd.yaml.stopped.2*"));
        Assert.False(File.Exists(host[MemberItems.StoppedManifestPath]));
    }

    [Theory]
    [InlineData("/var/lib/etcd/member/log", "/var/lib/etcd/member/log")]
    [InlineData("/var/lib/etcd/wal/", "/var/lib/etcd/wal")]
    [InlineData("", "/var/lib/etcd/member/wal")]
    public async Task The_new_log_is_where_etcd_looks_for_it(string flag, string log)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/var/lib/etcd/member/snap/db", "old");
        host.Write(log + "/0.wal", "old");
        host.Write(Folder + "/data/member/snap/db", "new");
        host.Write(Folder + "/data/member/wal/0.wal", "new");

        await On(host, Topology with { ExtraArgs = [new("wal-dir", flag)] }).SwapAsync(Token);

        Assert.Equal("new", host.Read(log + "/0.wal"));
    }

    [Fact]
    public async Task An_existing_restore_folder_that_no_restore_created_is_moved_aside()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(Folder + "/backup.db", "precious");

        await On(host).MarkAsync("source", new(7, 900), RestoreSwitches.None, isDamaged: false, Token);

        Assert.Equal(
            "precious",
            await File.ReadAllTextAsync(
                Assert.Single(Directory.GetDirectories(host["/var/lib/etcd"], "restore.2*")) + "/backup.db", Token));
        Assert.Equal("new|source|7|900\n", host.Read(Folder + "/mark"));
    }

    [Fact]
    public async Task Files_of_an_interrupted_restore_are_reused_only_for_the_same_snapshot()
    {
        await using TestHost host = await TestHost.CreateAsync();
        DataRestorer restorer = On(host);
        await restorer.MarkAsync("infra0", new(7, 900), RestoreSwitches.None, isDamaged: false, Token);
        await restorer.DeleteStaleFilesAsync(Of("then"), Token);
        host.Write(Folder + "/snapshot.db", "then");
        host.Write(Folder + "/data/member/snap/db", "made of it");

        await restorer.DeleteStaleFilesAsync(Of("then"), Token);
        Assert.Equal((true, true), await LeftAsync());
        await restorer.DeleteStaleFilesAsync(Of("now"), Token);
        Assert.Equal((false, false), await LeftAsync());

        host.Write(Folder + "/snapshot.db", "later");
        await restorer.DeleteStaleFilesAsync(Of("later"), Token);
        Assert.Equal((true, false), await LeftAsync());

        async Task<(bool, bool)> LeftAsync()
        {
            RestoreRecord? restoreRecord = await host.Session.QueryAsync(RestoreRecord.Query(Topology, Topology.Members[0]), Token);
            Assert.Equal(new(7, 900), restoreRecord!.Revisions);
            return (restoreRecord.HasFile, restoreRecord.IsReady);
        }
    }

    [Fact]
    public async Task An_interrupted_cleanup_of_the_restore_folder_can_be_repeated()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/var/lib/etcd/member/snap/db", "new");
        DataRestorer restorer = On(host);
        await restorer.MarkAsync("source", new(7, 900), RestoreSwitches.None, isDamaged: false, Token);
        await RestoreRecord.RemoveFolderAsync(host.Session, Topology, Token);

        await restorer.MarkStartedAsync(Token);
        await RestoreRecord.RemoveFolderAsync(host.Session, Topology, Token);

        Assert.False(Directory.Exists(host[Folder]));
    }

    [Fact]
    public async Task The_record_shows_the_switches_the_saved_snapshot_and_whether_the_member_has_run_since_its_stop()
    {
        const RestoreSwitches Switches = RestoreSwitches.Rollback | RestoreSwitches.SkipHashCheck;
        const string Wal = "/var/lib/etcd/member/wal/0.wal";
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(Wal, "old");
        DataRestorer restorer = On(host);
        await restorer.MarkAsync("source", new(7, 900), Switches, isDamaged: false, Token);
        await restorer.MarkUndoAsync("snapshot-1.db", Token);
        RestoreRecord prepared = await ReadAsync();
        Assert.Equal((Switches, "snapshot-1.db", null), (prepared.Switches, prepared.UndoSnapshot, prepared.HasStayedStopped));

        await restorer.MarkStoppedAsync(Token);
        Assert.True((await ReadAsync()).HasStayedStopped);

        File.SetLastWriteTimeUtc(host[Wal], File.GetLastWriteTimeUtc(host[Folder + "/stopped"]).AddSeconds(2));
        Assert.False((await ReadAsync()).HasStayedStopped);

        async Task<RestoreRecord> ReadAsync()
            => (await host.Session.QueryAsync(RestoreRecord.Query(Topology, Topology.Members[0]), Token))!;
    }

    private static DataRestorer On(TestHost host, EtcdTopology? topology = null)
        => new(host.Session, TestHost.FirstMember(topology ?? Topology));

    private static string Of(string content) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(content)));
}
