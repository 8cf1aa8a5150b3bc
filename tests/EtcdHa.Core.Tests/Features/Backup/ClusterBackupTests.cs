using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Tests.Host.DataDirectory;
using EtcdHa.Core.Tests.Staging;

namespace EtcdHa.Core.Tests.Features.Backup;

/// <summary>Hosts with manifests, and members that send a snapshot of a real etcd.</summary>
[Integration]
public sealed class ClusterBackupTests : IDisposable
{
    private static readonly byte[] Data = File.ReadAllBytes(Golden.PathOf("snapshots/3.5.16/snapshot.db"));
    private static readonly EtcdSnapshot Known = SnapshotReader.Read(new MemoryStream(Data), "/snapshot.db", CancellationToken.None);

    private readonly TemporaryFolder _files = new();
    private readonly List<string> _warnings = [];
    private readonly List<string> _failed = [];

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task A_backup_has_a_verified_snapshot_and_the_topology_and_manifests_and_CA_certificate()
    {
        await using TestCluster cluster = await StartAsync();

        EtcdBackup backup = await TakeAsync(cluster, Health(), _files.Path);

        Assert.Equal(
            (true, true, EtcdSnapshotHashCheck.Match, "infra0"),
            (backup.IsVerified, backup.IsComplete, backup.Snapshot.HashCheck, backup.Source));
        Assert.Matches($@"/prod-eu-\d{{4}}-\d\d-\d\dT\d{{6}}Z-r{Known.Revision}\.db$", backup.Path);
        Assert.Equal(Data, File.ReadAllBytes(backup.Path));
        string folder = Path.ChangeExtension(backup.Path, ".cluster");
        Assert.Equal(
            [".gitignore", "backup.json", "ca.crt", "manifests/infra0.yaml", "manifests/infra1.yaml", "topology.yaml"],
            Directory.GetFiles(folder, "*", SearchOption.AllDirectories)
                .Select(f => Path.GetRelativePath(folder, f))
                .Order(StringComparer.Ordinal));
        Assert.Equal(cluster.Host.Read(MemberItems.ManifestPath), File.ReadAllText(Path.Combine(folder, "manifests", "infra0.yaml")));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, new DirectoryInfo(folder).UnixFileMode);
        Assert.Equal("registry.k8s.io/etcd:3.6.8-0", backup.Images[1].Image);
        Assert.Equal(cluster.Topology.Members, new BackupFiles(backup.Path).ReadTopology()!.Unconfirmed.Members);
        Assert.Equal([backup], BackupFiles.FindIn(_files.Path));
        Assert.Empty(_warnings);

        // An existing file name is refused before the download, and the existing backup is kept.
        Assert.Equal("SnapshotUnwritable", await RefusalAsync(cluster, new FakeHealth(), backup.Path));
        File.AppendAllText(backup.Path, "more");
        File.Delete(Path.Combine(folder, "ca.crt"));
        EtcdBackup changed = Assert.Single(BackupFiles.FindIn(_files.Path));
        Assert.Equal((false, "ca.crt"), (changed.IsVerified, Path.GetFileName(Assert.Single(changed.MissingFiles))));

        BackupFiles.Delete(changed);
        Assert.Equal([_files[".gitignore"]], Directory.GetFileSystemEntries(_files.Path));
    }

    [Fact]
    public async Task A_backup_queries_slow_members_again_before_it_gives_up()
    {
        await using TestCluster cluster = await StartAsync();
        FakeHealth health = Health() with
        {
            IsHealthy = (query, _) => query > 1,
            EditRow = row => row.Healthy ? row : row with { IsSlow = true, MemberId = null, ClusterId = null, LeaderId = null },
        };

        Assert.True((await TakeAsync(cluster, health, _files.Path)).IsVerified);
    }

    [Theory]
    [InlineData(EtcdManager.Systemd, true)]
    [InlineData(EtcdManager.Kubeadm, false)]
    public async Task A_backup_without_a_manifest_is_complete_only_for_a_service(EtcdManager manager, bool isComplete)
    {
        await using TestCluster cluster = await StartAsync();
        cluster.Topology = cluster.Topology with { ManagedBy = manager };
        File.Delete(cluster.Host[MemberItems.ManifestPath]);

        Assert.Equal(isComplete, (await TakeAsync(cluster, Health(), _files.Path)).IsComplete);
    }

    [Fact]
    public async Task A_backup_has_the_manifest_of_a_stopped_member()
    {
        await using TestCluster cluster = await StartAsync();
        File.Move(cluster.Host[MemberItems.ManifestPath], cluster.Host[MemberItems.StoppedManifestPath]);

        Assert.Empty((await TakeAsync(cluster, Health(), _files.Path)).MissingFiles);
    }

    [Theory]
    [InlineData("a.db.gz", EtcdCompression.Gzip, "gzip -dc a.db.gz")]
    [InlineData("a.db.zst", EtcdCompression.Zstd, "zstd -dc a.db.zst")]
    [InlineData("a.db.zip", EtcdCompression.Zip, "unzip -p a.db.zip a.db")]
    public async Task A_compressed_backup_is_listed_verified_deleted_and_readable_by_standard_tools(
        string name, EtcdCompression compression, string unpack)
    {
        await using TestCluster cluster = await StartAsync();

        EtcdBackup backup = await TakeAsync(cluster, Health(), _files[name]);

        Assert.Equal((_files[name], compression, true), (backup.Path, backup.Snapshot.Compression, backup.IsVerified));
        Assert.Equal((new FileInfo(backup.Path).Length, Data.Length), (backup.Length, backup.Snapshot.Length));
        Assert.Equal([backup], BackupFiles.FindIn(_files.Path));
        Assert.True(BackupFiles.IsIntact(backup, TestContext.Current.CancellationToken));
        Assert.Equal("SnapshotUnwritable", await RefusalAsync(cluster, new FakeHealth(), _files["a.db"]));
        OpenSnapshotTests.Run(_files, $"{unpack} | cmp - \"$0\"", Golden.PathOf("snapshots/3.5.16/snapshot.db"));

        File.WriteAllBytes(backup.Path, File.ReadAllBytes(backup.Path)[..^9]);
        Assert.False(Assert.Single(BackupFiles.FindIn(_files.Path)).IsVerified);
        BackupFiles.Delete(backup);
        Assert.Equal([_files[".gitignore"]], Directory.GetFileSystemEntries(_files.Path));
    }

    [Theory]
    [InlineData("folder")]
    [InlineData("snapshot")]
    [InlineData("download")]
    public async Task A_verified_backup_that_cannot_be_renamed_is_kept(string blocked)
    {
        await using TestCluster cluster = await StartAsync();
        Task SaveAndBlockAsync(Stream file)
        {
            if (blocked == "folder")
            {
                File.WriteAllText(_files["one.cluster"], "");
            }
            else
            {
                string download = ((FileStream)file).Name;
                Directory.CreateDirectory(
                    blocked == "snapshot" ? _files["one.db"] : download[..(download.LastIndexOf(".db.", StringComparison.Ordinal) + 3)]);
            }

            return file.WriteAsync(Data).AsTask();
        }

        EtcdHaException error =
            await Assert.ThrowsAnyAsync<EtcdHaException>(() => TakeAsync(cluster, Health(SaveAndBlockAsync), _files["one.db"]));

        Assert.Equal("SnapshotRenameFailed", error.ErrorId);
        Assert.Equal(Data, File.ReadAllBytes((string)error.Subject!));
        Assert.Empty(BackupFiles.FindLeftovers(_files.Path, DateTimeOffset.UtcNow.AddDays(2)));
    }

    [Fact]
    public async Task A_failed_download_is_retried_from_the_next_member_and_leaves_no_partial_file()
    {
        await using TestCluster cluster = await StartAsync();
        int requested = 0;
        Task BreakAsync(Stream file)
        {
            file.Write(Data.AsSpan(0, 5000));
            throw new EtcdClusterException(EtcdError.SnapshotFailed, "infra0", "connection lost");
        }

        EtcdBackup backup = await TakeAsync(
            cluster, Health(file => requested++ == 0 ? BreakAsync(file) : file.WriteAsync(Data).AsTask()), _files["one.db"]);
        Assert.Equal(("infra1", _files["one.db"], true), (backup.Source, backup.Path, backup.IsVerified));
        Assert.Contains("connection lost", Assert.Single(_warnings), StringComparison.Ordinal);

        Assert.Equal("SnapshotFailed", await RefusalAsync(cluster, Health(BreakAsync), _files["two.db"]));
        Assert.Equal(
            "SnapshotUnwritable",
            await RefusalAsync(cluster, Health(_ => throw new IOException("No space left on device")), _files["two.db"]));
        Assert.Equal(
            [".gitignore", "one.cluster", "one.db"],
            Directory.GetFileSystemEntries(_files.Path).Select(Path.GetFileName).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Backups_of_the_same_second_get_different_file_names()
    {
        await using TestCluster cluster = await StartAsync();
        var clock = new StoppedClock();
        EtcdBackup[] backups =
            [await TakeAsync(cluster, Health(), _files.Path, clock), await TakeAsync(cluster, Health(), _files.Path, clock)];
        Assert.Equal(backups[0].Path[..^3] + "-2.db", backups[1].Path);
        Assert.Equal(2, BackupFiles.FindIn(_files.Path).Count(b => b.IsVerified));
    }

    [Fact]
    public async Task A_backup_without_quorum_or_with_an_alarm_causes_a_warning()
    {
        await using TestCluster cluster = await StartAsync();
        FakeHealth health = Health() with { IsHealthy = (_, _) => false, Alarms = () => ["NOSPACE"] };
        EtcdBackup backup = await TakeAsync(cluster, health, _files.Path);
        Assert.Equal((true, EtcdSnapshotHashCheck.Unknown), (backup.IsVerified, backup.Snapshot.HashCheck));
        Assert.Contains(_warnings, w => w.Contains("NOSPACE", StringComparison.Ordinal));
        Wording.Approve(_warnings);
    }

    [Fact]
    public async Task Another_cluster_at_the_addresses_is_neither_saved_nor_written_to()
    {
        await using TestCluster cluster = await StartAsync();
        cluster.Topology = cluster.Topology with { ClusterId = "1234", ClusterUid = ClusterUid.New() };
        List<string> calls = [];
        FakeHealth health = Health() with
        {
            Maintenance = (_, call) =>
            {
                calls.Add(call);
                return Task.CompletedTask;
            },
        };

        Assert.Equal("SnapshotOfOtherCluster", await RefusalAsync(cluster, health, _files.Path));

        Assert.Empty(calls);
        Assert.Empty(BackupFiles.FindIn(_files.Path));
    }

    [Fact]
    public async Task A_cluster_that_a_colleague_has_restored_is_saved_although_it_has_a_new_ID()
    {
        await using TestCluster cluster = await StartAsync();
        string uid = ClusterUid.New();
        cluster.Topology = cluster.Topology with { ClusterId = "1234", ClusterUid = uid };

        EtcdBackup backup = await TakeAsync(cluster, Health() with { Key = new(uid, 1) }, _files.Path);

        Assert.Equal(uid, backup.ClusterUid);
    }

    [Fact]
    public async Task A_backup_stays_verified_after_a_later_compaction_but_not_after_a_hash_mismatch()
    {
        await using TestCluster cluster = await StartAsync();
        EtcdBackup later = await TakeAsync(
            cluster,
            Health() with
            {
                Hash = (_, revision) => revision == 0
                    ? new(1, Known.Revision!.Value + 5, Known.Revision.Value + 9)
                    : throw new EtcdClusterException(EtcdError.EtcdHashFailed, "infra0", "compacted"),
            },
            _files["later.db"]);
        Assert.Equal((true, EtcdSnapshotHashCheck.Compacted), (later.IsVerified, later.Snapshot.HashCheck));

        EtcdBackup other = await TakeAsync(
            cluster,
            Health() with { Hash = (m, _) => new(m.Name == "infra1" ? 1 : Known.DataHash!.Value, Known.CompactRevision ?? -1, 1) },
            _files["other.db"]);
        Assert.Equal((false, EtcdSnapshotHashCheck.Mismatch), (other.IsVerified, other.Snapshot.HashCheck));
        Assert.Equal(["infra0"], _failed);
        Assert.True(File.Exists(other.Path));
    }

    [Fact]
    public async Task A_corrupt_leader_is_not_backed_up_when_the_majority_has_different_data()
    {
        await using TestCluster cluster = await StartAsync(members: 3);
        int requested = 0;
        FakeHealth health = Health(file =>
        {
            requested++;
            return file.WriteAsync(Data).AsTask();
        });

        // The first download is from the leader, infra0, whose data differs from that of the others.
        EtcdBackup backup = await TakeAsync(
            cluster,
            health with
            {
                Hash = (m, _) => new(m.Name == "infra0" == (requested == 1) ? Known.DataHash!.Value : 1, Known.CompactRevision ?? -1, 1),
            },
            _files.Path);

        Assert.Equal(("infra1", true, EtcdSnapshotHashCheck.Match), (backup.Source, backup.IsVerified, backup.Snapshot.HashCheck));
        Wording.Approve(_warnings[0]);
        Wording.Approve(_warnings[1]);
        Assert.Empty(_failed);
    }

    [Fact]
    public async Task An_encrypted_backup_is_relied_on_only_while_it_has_its_recorded_hash()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        await using TestCluster cluster = await StartAsync();
        Assert.Equal(0, TestHost.Run(
            "openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=ops",
            "-keyout", _files["ops.key"], "-out", _files["ops.crt"]));
        for (int i = 0; i < 2; i++)
        {
            string path = (await TakeAsync(cluster, Health(), _files.Path)).Path;
            await EncryptedSnapshot.EncryptAsync(path, path + EtcdBackup.EncryptedExtension, [_files["ops.crt"]], _ => { }, token);
            File.Delete(path);
        }

        IReadOnlyList<EtcdBackup> backups = BackupFiles.FindIn(_files.Path);
        IEnumerable<string> Outdated() => new BackupRetention(1, 0, 0, 0)
            .SelectForDeletion(BackupFiles.FindIn(_files.Path), b => BackupFiles.IsIntact(b, token)).Select(b => b.Path);
        Assert.Equal([backups[1].Path], Outdated());

        using (FileStream newest = File.OpenWrite(backups[0].Path))
        {
            newest.Write(new byte[2000]);
        }

        Assert.Empty(Outdated());

        // Backups that were encrypted without EtcdHa have no recorded hash.
        foreach (string record in Directory.GetFiles(_files.Path, "backup.json", SearchOption.AllDirectories))
        {
            File.WriteAllText(record, File.ReadAllText(record).Replace("encryptedSha256", "unknown", StringComparison.Ordinal));
        }

        Assert.Empty(Outdated());
    }

    [Fact]
    public async Task An_encrypted_backup_shorter_than_its_snapshot_is_not_verified()
    {
        await using TestCluster cluster = await StartAsync();
        EtcdBackup backup = await TakeAsync(cluster, Health(), _files.Path);
        File.Delete(backup.Path);
        string encrypted = backup.Path + EtcdBackup.EncryptedExtension;
        foreach ((int length, bool isComplete) in ((int, bool)[])[(0, false), (Data.Length + 1000, true)])
        {
            File.WriteAllBytes(encrypted, new byte[length]);
            EtcdBackup found = Assert.Single(BackupFiles.FindIn(_files.Path));
            Assert.Equal((isComplete, false), (found.IsVerified, BackupFiles.IsIntact(found, TestContext.Current.CancellationToken)));
        }
    }

    [Fact]
    public async Task Host_backups_are_copied_once_newest_first_and_a_damaged_backup_is_reported()
    {
        await using TestCluster cluster = await StartAsync();
        Assert.Equal("ScheduledBackupNotFound", (await Assert.ThrowsAsync<EtcdClusterException>(() => DownloadAsync(cluster, 1))).ErrorId);
        Save(cluster.Host, "c-2026-12-22T080000Z-r1.db", Data);
        Save(cluster["infra1"], "c-2026-12-23T080000Z-r2.db", [.. Data[..^1], (byte)~Data[^1]]);
        Save(cluster["infra1"], "notes.db", Data);

        // The newest backup is damaged, so the download continues until it has a valid one.
        EtcdBackup newest = (await DownloadAsync(cluster, 1))[0];
        Assert.Equal(
            ("infra1", "c", false, new DateTimeOffset(2026, 12, 23, 8, 0, 0, TimeSpan.Zero)),
            (newest.Source, newest.ClusterId, newest.IsVerified, newest.Time));
        Assert.Equal(["infra1"], _failed);

        IReadOnlyList<EtcdBackup> all = await DownloadAsync(cluster, 9);
        Assert.Equal([newest.Path, all[1].Path], BackupFiles.FindIn(_files.Path).Select(b => b.Path));
        Assert.Equal((true, true, EtcdSnapshotHashCheck.Match), (all[1].IsVerified, all[1].IsComplete, all[1].Snapshot.HashCheck));
        Assert.Equal(Data, File.ReadAllBytes(all[1].Path));
    }

    [Fact]
    public async Task Host_backups_are_copied_in_revision_order_and_a_failed_copy_does_not_block_the_others()
    {
        await using TestCluster cluster = await StartAsync();
        string own = EtcdIds.Hex(WalBytes.Ids.ClusterId);
        string wal = cluster.Topology.DataDir + "/member/wal/0.wal";
        cluster.Host.Write(wal, "");
        File.WriteAllBytes(cluster.Host[wal], WalBytes.Head);
        Save(cluster.Host, own + "-2026-12-23T080000Z-r20.db", Data);
        Save(cluster["infra1"], own + "-2099-01-01T080000Z-r3.db", Data);
        Save(cluster["infra1"], "c-2099-01-02T080000Z-r82.db", Data);

        cluster["infra1"].Install("tail", "exit 1");
        EtcdBackup latest = Assert.Single(await DownloadAsync(cluster, 9));
        Assert.Equal((own, 2026), (latest.ClusterId, latest.Time.Year));
        Assert.Equal(["infra1", "infra1"], _failed);

        cluster["infra1"].Uninstall("tail");
        _warnings.Clear();
        Assert.Equal([own, own], (await DownloadAsync(cluster, 2)).Select(b => b.ClusterId));
        Assert.Empty(_warnings);
        Assert.Equal([own, own, "c"], (await DownloadAsync(cluster, 3)).Select(b => b.ClusterId));
        Wording.Approve(Assert.Single(_warnings));
    }

    [Fact]
    public async Task A_later_backup_of_the_same_second_is_not_mistaken_for_the_copy_of_the_earlier_one()
    {
        await using TestCluster cluster = await StartAsync();
        Save(cluster.Host, $"c-2026-12-23T080000Z-r{Known.Revision}.db", Data);
        EtcdBackup earlier = Assert.Single(await DownloadAsync(cluster, 1));
        Save(cluster.Host, $"c-2026-12-23T080000Z-r{Known.Revision + 1}.db", Data);

        Assert.NotEqual(earlier.Path, (await DownloadAsync(cluster, 1))[0].Path);
    }

    [Fact]
    public async Task An_unreadable_backup_folder_is_not_reported_as_one_without_backups()
    {
        await using TestCluster cluster = await StartAsync();
        cluster.Host.FailLookups(BackupScript.Folder);

        Assert.Equal("HostFileUnreadable", (await Assert.ThrowsAsync<EtcdHostException>(() => DownloadAsync(cluster, 1))).ErrorId);
    }

    private static void Save(TestHost host, string name, byte[] data)
    {
        host.Write($"{BackupScript.Folder}/{name}", "");
        File.WriteAllBytes(host[$"{BackupScript.Folder}/{name}"], data);
    }

    private async Task<IReadOnlyList<EtcdBackup>> DownloadAsync(TestCluster cluster, int count)
    {
        List<EtcdBackup> downloaded = [];
        await new BackupDownloader(ContextOf(cluster, Health()), cluster.Topology.Members)
            .DownloadAsync(_files.Path, count, downloaded.Add, TestContext.Current.CancellationToken);
        return downloaded;
    }

    private static FakeHealth Health(Func<Stream, Task>? snapshot = null) => new()
    {
        Snapshot = snapshot ?? (file => file.WriteAsync(Data).AsTask()),
        Hash = (_, _) => new EtcdDataHash(Known.DataHash!.Value, Known.CompactRevision ?? -1, Known.Revision!.Value),
    };

    private static async Task<TestCluster> StartAsync(int members = 2)
    {
        TestCluster cluster = await TestCluster.CreateAsync(members);
        cluster.Topology = cluster.Topology with { Name = "prod/eu", InitialClusterTokenGenerated = false };
        foreach (EtcdMember member in cluster.Topology.Members)
        {
            cluster[member.Name].Write(MemberItems.ManifestPath, EtcdManifest.Write(cluster.Topology, member), "600");
            cluster[member.Name].Write("/etc/kubernetes/pki/etcd/ca.crt", "the CA\n", "644");
        }

        return cluster;
    }

    private async Task<string> RefusalAsync(TestCluster cluster, FakeHealth health, string path)
        => (await Assert.ThrowsAnyAsync<EtcdHaException>(() => TakeAsync(cluster, health, path))).ErrorId;

    private Task<EtcdBackup> TakeAsync(TestCluster cluster, FakeHealth health, string path, TimeProvider? clock = null)
        => Work(cluster, health, clock).TakeAsync(path, TestContext.Current.CancellationToken);

    private ClusterBackup Work(TestCluster cluster, FakeHealth health, TimeProvider? clock = null)
        => new(ContextOf(cluster, health, clock), cluster.Topology.Members);

    private ClusterContext ContextOf(TestCluster cluster, FakeHealth health, TimeProvider? clock = null) =>
        cluster.Context(health: health) with
        {
            Events = new RunEvents { Warning = _warnings.Add, HostFailed = (member, _) => _failed.Add(member.Name) },
            Clock = clock ?? TimeProvider.System,
        };

    private sealed class StoppedClock : TimeProvider
    {
        private readonly DateTimeOffset _now = DateTimeOffset.UtcNow;

        public override DateTimeOffset GetUtcNow() => _now;
    }
}
