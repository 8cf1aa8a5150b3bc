using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Cluster.Quorum;

/// <summary>Stops, starts and restarts infra0. No etcd runs on its host at first.</summary>
[Integration]
public sealed class MemberStartTests
{
    private static readonly OperationSettings Settings =
        new() { StabilityPeriod = TimeSpan.Zero, PollInterval = TimeSpan.FromMilliseconds(50) };

    private readonly List<string> _warnings = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1, null)]
    [InlineData(2, "DataInconsistent")]
    public async Task A_stopped_member_is_not_restarted_and_its_data_is_compared_when_it_is_started(uint hash, string? expected)
    {
        await using TestCluster cluster = await InstalledAsync();
        var health = new FakeHealth { Leader = "infra1", Hash = (member, _) => new(member.Name == "infra0" ? hash : 1, 0, 1) };
        QuorumGuard quorumGuard = Guard(cluster, health, Settings);
        HostSession session = await cluster.Hosts.OpenAsync(cluster.Member, Token);
        string manifest = cluster.Host.Read(MemberItems.ManifestPath);

        await MemberStop.StopAsync(quorumGuard, session, cluster.Topology, cluster.Member, Token);

        Assert.Empty(Directory.GetFiles(cluster.Host[EtcdTopology.DefaultManifestDirectory]));
        Assert.Equal(
            "MemberStopped", await ErrorOfAsync(MemberRestart.RunAsync(quorumGuard, session, cluster.Topology, cluster.Member, Token)));

        Task start = MemberStop.StartAsync(quorumGuard, session, cluster.Member, Token);
        await HangGuard.UntilAsync(() => start.IsCompleted || File.Exists(cluster.Host[MemberItems.ManifestPath]));
        cluster.StartEtcd("infra0");

        Assert.Equal(expected, await ErrorOfAsync(start));
        Assert.Equal(manifest, cluster.Host.Read(MemberItems.ManifestPath));
    }

    [Fact]
    public async Task A_restart_without_a_quorum_fails_if_no_etcd_process_appears()
    {
        await using TestCluster cluster = await InstalledAsync();
        var health = new FakeHealth { IsHealthy = (_, _) => false };
        QuorumGuard quorumGuard = Guard(cluster, health, Settings with { HealthTimeout = TimeSpan.FromMilliseconds(1) });
        HostSession session = await cluster.Hosts.OpenAsync(cluster.Member, Token);

        Assert.Equal(
            "MemberRestartTimeout",
            await ErrorOfAsync(MemberRestart.RunAsync(quorumGuard, session, cluster.Topology, cluster.Member, Token)));
    }

    [Theory]
    [InlineData(false, "QuorumAtRisk", 0)]
    [InlineData(true, null, 1)]
    public async Task With_a_failed_member_AllowQuorumLoss_turns_the_refusal_of_a_restart_into_a_warning(
        bool isAllowed, string? expected, int warnings)
    {
        await using TestCluster cluster = await InstalledAsync();
        cluster.StartEtcd("infra0");
        var health = new FakeHealth { Leader = "infra1", IsHealthy = (_, member) => member.Name != "infra2" };
        QuorumGuard quorumGuard = Guard(cluster, health, Settings with { HealthTimeout = TimeSpan.Zero, MayLoseQuorum = isAllowed });
        HostEtcd before = await quorumGuard.ObserveHostAsync(cluster.Member, Token);
        FileItem manifest = MemberItems.Manifest(before.Manifest!);

        Task restart = quorumGuard.BeginDisruptionAsync(
            new(cluster.Member, before, new(manifest, manifest.Path, null, EtcdChange.Restarted, "")), Token);

        Assert.Equal(expected, await ErrorOfAsync(restart));
        Assert.Equal(warnings, _warnings.Count(warning => warning.Contains("-AllowQuorumLoss", StringComparison.Ordinal)));
    }

    private static async Task<string?> ErrorOfAsync(Task task)
        => await Record.ExceptionAsync(() => task) is { } error ? Assert.IsType<EtcdHaException>(error, exactMatch: false).ErrorId : null;

    private static async Task<TestCluster> InstalledAsync()
    {
        TestCluster cluster = await TestCluster.CreateAsync(3);
        cluster.Topology = cluster.Topology with { InitialClusterToken = "token" };
        cluster.Host.Unit();
        cluster.Host.SkipStopDelay();
        cluster.Host.Write(MemberItems.ManifestPath, EtcdManifest.Write(cluster.Topology, cluster.Member));
        cluster.Hosts.Begin(TestHost.RunOf("20261126T104227Z-00000002"));
        return cluster;
    }

    private QuorumGuard Guard(TestCluster cluster, FakeHealth health, OperationSettings settings)
        => new(cluster.Topology, cluster.Hosts, health, settings, new OperationLog(_ => { }, _warnings.Add), TimeProvider.System);
}
