using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Host.DataDirectory;

/// <summary>Installing a member on a host whose data directory is not empty.</summary>
[Integration]
public sealed class StaleDataTests
{
    // The path is unique, so that no other etcd process on this machine uses it.
    private static readonly string Data = $"/var/lib/etcd-{Guid.NewGuid():N}";

    // The WAL in WalBytes belongs to infra0 of the kubeadm guide's cluster with this token.
    private static readonly EtcdTopology Own = Samples.Guide() with { InitialClusterToken = WalBytes.Token, DataDir = Data };
    private static readonly EtcdTopology Another = Own with { InitialClusterToken = "another" };

    [Fact]
    public async Task Data_of_another_cluster_is_refused_with_both_IDs_and_nothing_is_changed()
    {
        await using TestHost host = await WithDataAsync();
        string before = host.Snapshot();

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => InstallAsync(host, Another, EtcdStaleData.Refuse));

        Assert.Equal("DataDirectoryStale", error.ErrorId);
        Wording.Mentions(error.Message, Data, "a19ddf3ef9f38b65", "8d971f096edb4c69");
        Wording.Approve(error.Message, Wording.Time, "(?<= )(?!a19ddf3ef9f38b65|8d971f096edb4c69)[0-9a-f]{12,16}");
        Assert.Contains("-StaleData MoveAside", error.RecommendedAction, StringComparison.Ordinal);
        Assert.Equal(before, host.Snapshot());
    }

    [Fact]
    public async Task MoveAside_preserves_the_old_data_and_leaves_an_empty_data_directory()
    {
        await using TestHost host = await WithDataAsync();

        EtcdStaticPod pod = await InstallAsync(host, Another, EtcdStaleData.MoveAside);

        EtcdStepResult move = pod.Steps[0];
        Assert.Equal((EtcdChange.MovedAside, Data + "/member"), (move.Change, move.Target));
        Wording.Mentions(move.Reason, "8d971f096edb4c69");
        Assert.Empty(Directory.GetFileSystemEntries(host[Data]));
        string aside = Assert.Single(Directory.GetDirectories(host["/var/lib/"], Path.GetFileName(Data) + ".20*"));
        Assert.Equal(
            WalBytes.Head,
            await File.ReadAllBytesAsync(
                aside + "/member/wal/0000000000000000-0000000000000000.wal", TestContext.Current.CancellationToken));
        Assert.True(File.Exists(host[MemberItems.ManifestPath]));
        Assert.Equal(EtcdChange.Unchanged, (await InstallAsync(host, Another, EtcdStaleData.MoveAside)).Status);
    }

    [Theory]
    [InlineData(EtcdStaleData.Refuse)]
    [InlineData(EtcdStaleData.MoveAside)]
    [InlineData(EtcdStaleData.Adopt)]
    public async Task The_data_of_the_same_member_is_kept_with_every_StaleData_option(EtcdStaleData how)
    {
        await using TestHost host = await WithDataAsync();

        EtcdStaticPod pod = await InstallAsync(host, Own, how);

        Assert.DoesNotContain(pod.Steps, s => s.Change == EtcdChange.MovedAside);
        Assert.True(Directory.Exists(host[Data + "/member"]));
    }

    [Fact]
    public async Task Data_of_another_cluster_or_without_a_readable_log_cannot_be_adopted()
    {
        await using TestHost host = await WithDataAsync();
        Assert.Equal(
            "DataDirectoryNotAdoptable",
            (await Assert.ThrowsAsync<EtcdHostException>(() => InstallAsync(host, Another, EtcdStaleData.Adopt))).ErrorId);

        host.Write(Data + "/member/wal/0000000000000000-0000000000000000.wal", "damaged");
        Assert.Equal(
            "DataDirectoryNotAdoptable",
            (await Assert.ThrowsAsync<EtcdHostException>(() => InstallAsync(host, Own, EtcdStaleData.Adopt))).ErrorId);
        Assert.Equal(
            "DataDirectoryStale",
            (await Assert.ThrowsAsync<EtcdHostException>(() => InstallAsync(host, Own, EtcdStaleData.Refuse))).ErrorId);
    }

    [Fact]
    public async Task Data_that_is_in_use_is_never_moved()
    {
        await using TestHost host = await WithDataAsync();
        host.Write(Data + "/member/snap/db", "db");
        using HostProcess holder = await host.LockAsync(Data + "/member/snap/db");

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => InstallAsync(host, Another, EtcdStaleData.MoveAside));

        Assert.Equal("DataDirectoryInUse", error.ErrorId);
        Assert.True(Directory.Exists(host[Data + "/member"]));
        Assert.False(File.Exists(host[MemberItems.ManifestPath]));
    }

    [Fact]
    public async Task Data_is_kept_if_the_host_already_has_a_manifest()
    {
        await using TestHost host = await WithDataAsync();
        host.Write(MemberItems.ManifestPath, "manifest");

        Assert.Equal(EtcdChange.Updated, (await InstallAsync(host, Another, EtcdStaleData.MoveAside)).Status);
        Assert.True(Directory.Exists(host[Data + "/member"]));
    }

    private static Task<EtcdStaticPod> InstallAsync(TestHost host, EtcdTopology topology, EtcdStaleData how)
        => StaticPodInstaller.InstallAsync(
            host.Session, TestHost.FirstMember(topology) with { Settings = new() { StaleData = how } }, null, EtcdManifestGenerator.Native,
            new ChangeTools(OperationLog.Silent), TestContext.Current.CancellationToken);

    private static async Task<TestHost> WithDataAsync()
    {
        TestHost host = await TestHost.CreateAsync();
        host.Write(Data + "/member/wal/0000000000000000-0000000000000000.wal", "");
        await File.WriteAllBytesAsync(
            host[Data + "/member/wal/0000000000000000-0000000000000000.wal"], WalBytes.Head, TestContext.Current.CancellationToken);
        TestHost.Run("chmod", "700", host[Data]);
        return host;
    }
}
