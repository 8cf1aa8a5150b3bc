using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Tests.Cluster.Etcd;
using EtcdHa.Core.Tests.Engine;

namespace EtcdHa.Core.Tests.Features.Backup;

public sealed class SnapshotDownloadTests : IDisposable
{
    private static readonly EtcdTopology Topology = new()
    {
        KubernetesVersion = "v1.36.3",
        Members = [new("infra0", "10.0.0.6")],
        InitialClusterToken = "t",
    };

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("etcdha-test-");

    private string Target => Path.Join(_folder.FullName, "etcd.db");

    [Integration]
    [Fact]
    public async Task A_snapshot_of_a_real_member_is_saved_complete_and_private_and_etcdctl_can_read_it()
    {
        using var ca = new TestCa();
        await using TestEtcdCluster cluster = await TestEtcdCluster.StartAsync(ca, size: 1);
        await cluster.EtcdctlAsync("put", "key", new string('v', 100_000));
        EtcdClientCredentials credentials = ca.Client();
        var reported = new List<(long Came, long All)>();
        var health = new FakeHealth
        {
            Snapshot = file => new EtcdHealthClient()
                .SaveSnapshotAsync(cluster.Endpoints[0], credentials, file, (came, all) => reported.Add((came, all))),
        };

        EtcdSnapshot read = await SaveAsync(health);

        var saved = new FileInfo(Target);
        Assert.Equal((Target, EtcdSnapshotIntegrity.Verified, 1), (read.Path, read.Integrity, read.Keys));
        Assert.Equal((saved.Length, saved.Length), reported[^1]);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, saved.UnixFileMode);
        Assert.Equal([".gitignore", Path.GetFileName(Target)], _folder.GetFileSystemInfos().Select(entry => entry.Name).Order());
        string status = await cluster.EtcdctlAsync("snapshot", "status", Target, "-w", "json");
        Assert.Contains("\"totalKey\":", status, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(512)]
    [InlineData(512 + 32)]
    public async Task A_download_without_a_valid_checksum_is_not_kept(int length)
    {
        var health = new FakeHealth { Snapshot = file => file.WriteAsync(new byte[length]).AsTask() };
        EtcdClusterException error = await Assert.ThrowsAsync<EtcdClusterException>(() => SaveAsync(health));
        Assert.Equal("SnapshotCorrupt", error.ErrorId);
        Assert.Equal([".gitignore"], _folder.GetFileSystemInfos().Select(entry => entry.Name));
    }

    [Fact]
    public async Task An_existing_file_is_not_overwritten()
    {
        await File.WriteAllTextAsync(Target, "older");
        EtcdStagingException error = await Assert.ThrowsAsync<EtcdStagingException>(() => SaveAsync(new FakeHealth()));
        Assert.Equal("SnapshotUnwritable", error.ErrorId);
        Assert.Equal("older", await File.ReadAllTextAsync(Target));
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private Task<EtcdSnapshot> SaveAsync(FakeHealth health)
        => SnapshotDownload.SaveAsync(health, Topology, Topology.Members[0], Target, null, TestContext.Current.CancellationToken);
}
