using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Salvage;
using EtcdHa.Core.Features.Salvage.Database;
using EtcdHa.Core.Tests.Documents.Snapshots;
using EtcdHa.Core.Tests.Staging;
using Google.Protobuf;
using Mvccpb;
using static EtcdHa.Core.Tests.Documents.Snapshots.WrittenDatabase;

namespace EtcdHa.Core.Tests.Features.Salvage;

/// <summary>Real etcd starts on a database whose top page is a leaf, and gets the requests of an API server that finds nothing.</summary>
[Integration]
public sealed class EmptyStartTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData("3.4", 0.5, false)]
    [InlineData("3.5", 0, false)]
    [InlineData("3.5", 0.3, true)]
    [InlineData("3.5", 0.8, false)]
    [InlineData("3.5", 0.97, true)]
    [InlineData("3.5", 1, false)]
    public void Each_cluster_is_salvaged_without_a_value_of_the_other(string version, double leaf, bool compacts)
    {
        WrittenDatabase old = Of(version);
        Restarted now = new(version, leaf, compacts);

        foreach (byte[] database in (byte[][])[now.Database, [.. new byte[2 * Page], .. now.Database[(2 * Page)..]]])
        {
            foreach (string kind in (string[])["complete", "recent", "none"])
            {
                SalvagedFile older = new(database, Cut(now.Log, kind), cluster: 1);
                SalvagedFile newer = new(database, Cut(now.Log, kind), cluster: 2);

                int exact = old.Keys.Count(key => key.Value.Value == older.Keys.GetValueOrDefault(key.Key)?.Value);
                int intact = old.Keys.Values.Count(entry => database.AsSpan().IndexOf(entry.ToByteArray()) >= 0);
                output.WriteLine($"etcd {version}, leaf {leaf}, log {kind}: {exact} of {old.Keys.Count} keys; {intact} are in the file.");
                Assert.DoesNotContain(older.Keys, key => !old.Stored.Contains((key.Key, key.Value.Value)) && !older.IsInDoubt(key.Key));
                Assert.DoesNotContain(older.Keys, key => now.Written.Contains(key.Value.Value));
                Assert.InRange(exact, intact * 0.97, old.Keys.Count);
                Assert.Empty(Differences(now.Keys, newer));
                Assert.InRange(older.Snapshot!.CompactRevision!.Value, now.Keys.Values.Max(entry => entry.ModRevision), long.MaxValue);
                if (kind == "complete")
                {
                    Assert.Empty(Differences(old.Keys, older));
                }
            }
        }
    }

    [Fact]
    public async Task Only_the_record_of_the_emptied_cluster_marks_it_as_the_newest()
    {
        using TemporaryFolder folder = new();
        File.WriteAllBytes(folder["two.db"], new Restarted("3.5", leaf: 0.5, compacts: false).Database);
        File.WriteAllBytes(folder["one.db"], Of("3.5").Database);

        Assert.False(await IsMarkedAsync("one.db", 1));
        Assert.False(await IsMarkedAsync("two.db", 1));
        Assert.True(await IsMarkedAsync("two.db", 2));

        async Task<bool> IsMarkedAsync(string file, int number)
        {
            DatabaseRepair repair = new(folder[$"{number}-{file}"], _ => { }, TimeProvider.System) { ClusterNumber = number };
            EtcdDatabaseRepair result = await repair.SalvageFileAsync(folder[file], "prod", TestContext.Current.CancellationToken);
            return new BackupFiles(result.Path).Read()!.IsNewestOfSeveralClusters;
        }
    }

    [Fact]
    public void A_log_that_does_not_show_the_empty_start_is_not_applied()
    {
        Restarted now = new("3.5", leaf: 0.5, compacts: false);
        int border = RecordsIn(Of("3.5").Log)[^1];
        byte[] log = [.. now.Log];
        Array.Clear(log, border, 200);

        SalvagedFile older = new(now.Database, log, cluster: 1);

        Assert.Equal(new SalvagedFile(now.Database, cluster: 1).Keys, older.Keys);
        Assert.Contains(older.Salvage.Warnings(), warning => warning.Contains("where the older cluster ends"));
    }

    [Fact]
    public void The_older_cluster_is_found_without_its_default_objects()
    {
        byte[] database = new Restarted("3.5", leaf: 0.5, compacts: false).Database;
        PageScan scan = new(new MemoryStream(database), CancellationToken.None);
        foreach ((_, FoundVersion old) in scan.Entries.Where(entry => entry.Version.Revision < 100))
        {
            Array.Clear(database, old.Leaf * Page, Page);
        }

        Assert.InRange(new SalvagedFile(database, cluster: 1).Keys.Count, 500, int.MaxValue);
    }

    [Fact]
    public void An_older_cluster_whose_pages_are_all_gone_is_salvaged_from_a_complete_log()
    {
        Restarted now = new("3.5", leaf: 1, compacts: false, defragments: true);

        Assert.Empty(Differences(Of("3.5").Keys, new(now.Database, now.Log, cluster: 1)));
        Assert.Empty(Differences(now.Keys, new(now.Database, now.Log, cluster: 2)));
    }

    [Theory]
    [InlineData(0.5)]
    [InlineData(1)]
    public void If_nothing_identifies_the_older_cluster_its_logged_writes_are_still_not_mixed_in(double leaf)
    {
        Restarted now = new("3.5", leaf, compacts: false, defragments: true, createsDefaults: false);

        SalvagedFile result = new(now.Database, now.Log);

        Assert.DoesNotContain(result.Keys.Keys, key => !now.Keys.ContainsKey(key));
        Assert.Contains(result.Salvage.Warnings(), warning => warning.Contains("was replaced"));
    }

    [Theory]
    [InlineData(0.3)]
    [InlineData(1)]
    public void The_log_shows_the_older_cluster_if_its_default_objects_are_gone_and_the_new_tree_is_damaged(double leaf)
    {
        Restarted now = new("3.5", leaf, compacts: false);
        byte[] database = [.. now.Database];
        var intact = DamagedDatabase.Read(new MemoryStream(now.Database), CancellationToken.None);
        Array.Clear(database, (int)intact.Scan.Roots[intact.Tree.Root!.Id] * Page, Page);
        foreach ((_, FoundVersion old) in intact.Scan.Entries.Where(entry => entry.Version.Revision < 100))
        {
            Array.Clear(database, old.Leaf * Page, Page);
        }

        Assert.Empty(Differences(Of("3.5").Keys, new(database, now.Log, cluster: 1)));
    }

    [Fact]
    public void After_two_empty_starts_the_oldest_cluster_is_salvaged_without_a_value_of_the_other_two()
    {
        Restarted once = new("3.5", leaf: 0.5, compacts: false);
        Restarted twice = new("3.5", leaf: 1, compacts: false, earlier: once);

        Assert.Empty(Differences(Of("3.5").Keys, new(twice.Database, twice.Log, cluster: 1, clusterCount: 3)));
    }

    [Fact]
    public void A_complete_log_without_any_database_still_separates_the_clusters()
    {
        Restarted now = new("3.5", leaf: 0.5, compacts: false);

        Assert.Empty(Differences(Of("3.5").Keys, new([], now.Log, cluster: 1)));
    }

    [Fact]
    public void A_cluster_whose_keys_were_deleted_and_created_again_is_one_cluster()
    {
        using TemporaryFolder folder = new();
        using PlainEtcd etcd = new(PlainEtcd.ProgramOf("3.5"), folder["data"]);
        new KubernetesRequests(etcd, seed: 0).CreateDefaults();
        etcd.Ctl("del", "--prefix", "/");
        new KubernetesRequests(etcd, seed: 1).CreateDefaults();

        Assert.Equal(etcd.ReadAll(), new SalvagedFile(etcd.ReadDatabase(), etcd.ReadLog()).Keys);
    }

    [Fact]
    public void A_cluster_whose_first_objects_were_deleted_is_one_cluster()
    {
        using TemporaryFolder folder = new();
        using PlainEtcd etcd = new(PlainEtcd.ProgramOf("3.5"), folder["data"]);
        KubernetesRequests apiServer = new(etcd, seed: 0);
        apiServer.CreateDefaults();
        etcd.Ctl("del", "--prefix", "/registry/clusterroles/");
        apiServer.Create(20);
        apiServer.WorkAndCompact(seconds: 1);

        Assert.Equal(etcd.ReadAll(), new SalvagedFile(etcd.ReadDatabase(), etcd.ReadLog()).Keys);
    }

    // The inherited leaf can have a key whose lease has ended.
    private static IEnumerable<string> Differences(Dictionary<string, KeyValue> truth, SalvagedFile result)
        => truth.Keys.Union(result.Keys.Keys).Where(key => !Equals(truth.GetValueOrDefault(key), result.Keys.GetValueOrDefault(key)))
            .Where(key => !result.States[key].Contains(EtcdSalvageState.Lost) || truth[key].Lease == 0)
            .Select(key => $"{result.Keys.GetValueOrDefault(key)?.ModRevision} for {truth.GetValueOrDefault(key)?.ModRevision}: {key}");

    private sealed class Restarted
    {
        // The leaf is given by its place among the leaves, from 0 to 1.
        public Restarted(
            string version, double leaf, bool compacts, bool defragments = false, bool createsDefaults = true, Restarted? earlier = null)
        {
            WrittenDatabase old = Of(version);
            using TemporaryFolder folder = new();
            byte[] bytes = [.. earlier?.Database ?? old.Database];
            var database = DamagedDatabase.Read(new MemoryStream(bytes), CancellationToken.None);
            long[] leaves =
            [
                .. database.Scan.KeyPages.Where(page => page.Value.Children is null && database.Tree.Reaches(page.Key))
                    .Where(page => BitConverter.ToInt32(bytes, ((int)page.Key * Page) + 12) == 0)
                    .OrderBy(page => page.Value.First).Select(page => page.Key),
            ];
            int top = (int)database.Scan.Roots[database.Tree.Root!.Id];
            Array.Copy(bytes, (leaves[(int)(leaf * (leaves.Length - 1))] * Page) + 8, bytes, (top * Page) + 8, Page - 8);
            Directory.CreateDirectory(folder["data/member/snap"]);
            Directory.CreateDirectory(folder["data/member/wal"]);
            File.WriteAllBytes(folder["data/member/snap/db"], bytes);
            File.WriteAllBytes(folder["data/member/wal/0000000000000000-0000000000000000.wal"], earlier?.Log ?? old.Log);

            using PlainEtcd etcd = new(PlainEtcd.ProgramOf(version), folder["data"]);
            Assert.InRange(etcd.ReadAll().Count, 0, 30);
            HashSet<(string Key, ByteString Value)> inherited = [.. etcd.ReadAll().Select(key => (key.Key, key.Value.Value))];
            KubernetesRequests apiServer = new(etcd, seed: earlier is null ? 1 : 2);
            if (createsDefaults)
            {
                apiServer.CreateDefaults();
            }

            apiServer.Create(50);
            for (int round = 0; round < (compacts ? 2 : 0); round++)
            {
                apiServer.WorkAndCompact(seconds: 10);
            }

            // Either creates several objects again that the older cluster had, or only one.
            if (createsDefaults)
            {
                apiServer.Work(seconds: 10);
            }
            else
            {
                new KubernetesRequests(etcd, seed: 0).Create(1);
            }

            if (defragments)
            {
                etcd.Ctl("defrag");
            }

            Keys = etcd.ReadAll();
            Database = etcd.ReadDatabase();
            Log = etcd.ReadLog();
            Written = [.. Keys.Where(key => !inherited.Contains((key.Key, key.Value.Value))).Select(key => key.Value.Value)];
        }

        public Dictionary<string, KeyValue> Keys { get; }

        public byte[] Database { get; }

        public byte[] Log { get; }

        public HashSet<ByteString> Written { get; }
    }
}
