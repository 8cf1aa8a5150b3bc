using System.Text;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Maintenance;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Cluster.Quorum;

/// <summary>The quorum guard with running members, on test hosts that use this machine's shell.</summary>
[Integration]
public sealed class QuorumGuardTests
{
    private const string CaPath = "/etc/kubernetes/pki/etcd/ca.crt";

    // A kubelet restart, as the quorum guard receives it.
    private static readonly ItemChange KubeletRestart =
        new(new UnitItem(MemberItems.KubeletUnit, [], ""), MemberItems.KubeletUnit, null, EtcdChange.Restarted, "configuration changed");

    private readonly List<string> _warnings = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_member_list_that_changed_during_a_restart_is_a_failure()
    {
        await using TestCluster cluster = await RunningAsync();
        await using ClusterHosts hosts = cluster.Connections();
        var health = new FakeHealth();

        EtcdClusterException error = await Assert.ThrowsAsync<EtcdClusterException>(
            () => DisruptAsync(Guard(cluster, hosts, health), cluster.Member, () =>
            {
                health.Members = [Entry("0", "infra0", cluster.Member.PeerUrl(cluster.Topology))];
                return Task.CompletedTask;
            }));

        Assert.Equal("MemberListChanged", error.ErrorId);
    }

    [Fact]
    public async Task A_failed_restart_after_a_CA_replacement_does_not_roll_back_the_CA_file()
    {
        await using TestCluster cluster = await RunningAsync();
        await using ClusterHosts hosts = cluster.Connections();
        cluster.Host.Write(CaPath, "damaged");
        var health = new FakeHealth { IsHealthy = (_, m) => m.Name != "infra2" || cluster.Host.Read(CaPath) == "damaged" };
        HostSession session = await hosts.OpenAsync(cluster.Member, Token);
        var observer = new QuorumGuardHook(Guard(cluster, hosts, health), session, TestHost.FirstMember(cluster.Topology));
        var item = new FileItem(CaPath, "right"u8.ToArray(), HostItem.RootOwner, MemberItems.FileMode, "/etc/kubernetes/pki")
        {
            Effect = ItemEffect.ReplacesCa,
        };
        HostState state = await session.ObserveAsync([item], Token);

        EtcdTimeoutException error = await Assert.ThrowsAsync<EtcdTimeoutException>(
            () => FilePlacement.PlaceAsync(
                session, ItemComparer.Compare([item], state), state, new ChangeTools(OperationLog.Silent, observer), Token));

        Assert.Equal(("MemberRestartTimeout", "right"), (error.ErrorId, cluster.Host.Read(CaPath)));
    }

    [Theory]
    [InlineData(1, null, true)]
    [InlineData(2, null, false)]
    [InlineData(1, "infra4", false)]
    [InlineData(1, null, false, "infra3")]
    public async Task A_requested_leadership_transfer_keeps_the_stability_period_and_any_other_change_resets_it(
        uint terms, string? falls, bool isSteady, string? usurper = null)
    {
        await using TestCluster cluster = await TestCluster.CreateAsync(5);
        await using ClusterHosts hosts = cluster.Connections();
        cluster.Host.Unit();
        ulong term = 1;
        FakeHealth health = new()
        {
            Moves = to =>
            {
                term += terms;
                return usurper ?? to;
            },
            EditRow = row => row with { RaftTerm = term },
            IsHealthy = (_, member) => term == 1 || member.Name != falls,
        };
        hosts.Begin(TestHost.RunOf("20261126T104227Z-00000002"));
        OperationSettings settings = new() { StabilityPeriod = TimeSpan.FromMilliseconds(200) };
        QuorumGuard quorumGuard = new(cluster.Topology, hosts, health, settings, OperationLog.Silent, TimeProvider.System);

        DisruptionPermit passage = await quorumGuard.BeginDisruptionAsync(
            new(cluster.Member, await quorumGuard.ObserveHostAsync(cluster.Member, Token), KubeletRestart), Token);

        Assert.Equal(isSteady, passage.View!.StableFor >= settings.StabilityPeriod);
    }

    [Fact]
    public async Task A_manifest_change_that_leaves_the_pod_the_same_causes_no_restart()
    {
        await using TestCluster cluster = await RunningAsync();
        await using ClusterHosts hosts = cluster.Connections();
        string desired = cluster.Host.Read(MemberItems.ManifestPath);
        cluster.Host.Write(
            MemberItems.ManifestPath,
            "# ours\n" + desired.Replace("hostNetwork: true", "hostNetwork: true # as ever", StringComparison.Ordinal),
            "600");
        HostSession session = await hosts.OpenAsync(cluster.Member, Token);
        var observer = new QuorumGuardHook(
            Guard(cluster, hosts, new FakeHealth { Leader = "infra1" }), session, TestHost.FirstMember(cluster.Topology));
        IReadOnlyList<HostItem> items = MemberItems.StaticPod(cluster.Topology, cluster.Member, desired, new(default));
        HostState state = await session.ObserveAsync(items, Token);

        await FilePlacement.PlaceAsync(
            session, ItemComparer.Compare(items, state), state, new ChangeTools(OperationLog.Silent, observer), Token);

        Assert.Equal(desired, cluster.Host.Read(MemberItems.ManifestPath));
    }

    [Fact]
    public async Task A_failed_restart_with_an_unchanged_manifest_attempts_no_rollback()
    {
        await using TestCluster cluster = await RunningAsync();
        await using ClusterHosts hosts = cluster.Connections();
        bool isBack = true;
        QuorumGuard quorumGuard =
            Guard(cluster, hosts, new FakeHealth { Leader = "infra1", IsHealthy = (_, m) => isBack || m.Name != "infra0" });
        HostEtcd before = await quorumGuard.ObserveHostAsync(cluster.Member, Token);
        var manifest = new FileItem(
            MemberItems.ManifestPath, Encoding.UTF8.GetBytes(before.Manifest!), HostItem.RootOwner,
            MemberItems.PrivateFileMode, "/etc/kubernetes")
        { Effect = ItemEffect.RestartsEtcd };
        DisruptionPermit passage = await quorumGuard.BeginDisruptionAsync(
            new DisruptionPermit(cluster.Member, before, new ItemChange(manifest, manifest.Path, null, EtcdChange.Restarted, "requested")),
            Token);
        cluster.StartEtcd("infra0");
        isBack = false;

        EtcdTimeoutException error = await Assert.ThrowsAsync<EtcdTimeoutException>(() => quorumGuard.Recovery.WaitAsync(passage, Token));

        Assert.Equal("MemberRestartTimeout", error.ErrorId);
        Assert.Empty(_warnings);
    }

    // The texts are those in the files of etcd 3.5.30 and 3.6.8.
    [Theory]
    [InlineData("3.7.3-0", true, null, true)]
    [InlineData("3.7.3-0", true, "3.5.0", true)]
    [InlineData("3.7.3-0", true, "3.6.0", false)]
    [InlineData("3.7.3-0", false, null, false)]
    [InlineData("3.7.4-0", true, null, false)]
    public async Task A_member_that_would_replay_a_v2_request_does_not_get_a_release_that_crashes_on_it(
        string tag, bool hasRequest, string? snapshotVersion, bool isRefused)
    {
        await using TestCluster cluster = await RunningAsync();
        await using ClusterHosts hosts = cluster.Connections();
        EtcdTopology topology = cluster.Topology with { KubernetesVersion = "v1.34.10", ImageTag = "3.6.11-0" };
        cluster.Host.Write(MemberItems.ManifestPath, EtcdManifest.Write(topology, cluster.Member), "600");
        string log = hasRequest ? "\0PUT\u001a&/0/members/8e9e05c52164694d/attributes\0" : "\0";
        cluster.Host.Write($"{topology.DataDir}/member/wal/1.wal", log);
        if (snapshotVersion is not null)
        {
            WriteSnapshot(1, "3.5.0");
            WriteSnapshot(2, snapshotVersion);
        }

        QuorumGuard quorumGuard = Guard(cluster, hosts, new FakeHealth { Leader = "infra1" });
        byte[] manifest = Encoding.UTF8.GetBytes(EtcdManifest.Write(topology with { ImageTag = tag }, cluster.Member));
        var item = new FileItem(MemberItems.ManifestPath, manifest, HostItem.RootOwner, MemberItems.PrivateFileMode, "/etc/kubernetes")
        {
            Effect = ItemEffect.RestartsEtcd,
        };
        var change = new ItemChange(item, item.Path, null, EtcdChange.Updated, "content differs") { Difference = ItemDifference.Content };
        var permit = new DisruptionPermit(cluster.Member, await quorumGuard.ObserveHostAsync(cluster.Member, Token), change);

        Exception? error = await Record.ExceptionAsync(() => quorumGuard.BeginDisruptionAsync(permit, Token));

        Assert.Equal(isRefused ? "UpgradeCrashesOnLog" : null, (error as EtcdHaException)?.ErrorId ?? error?.Message);

        void WriteSnapshot(int index, string version) => cluster.Host.Write(
            $"{topology.DataDir}/member/snap/0000000000000002-{index:x16}.snap",
            $$"""{"Path":"/0/version","CreatedIndex":3,"ExpireTime":"0001-01-01T00:00:00Z","Value":"{{version}}","Children":null}""");
    }

    // The messages are those of etcdutl 3.5.32. The check runs while the manifest is moved aside.
    [Theory]
    [InlineData("3.5.32-0", "detected custom content in v2store", "3.5.32-0")]
    [InlineData("3.5.32-0", "detected custom v2 content in WAL records", "3.5.32-0")]
    [InlineData("3.5.16-0", "detected custom v2 content in WAL records", "3.5.33-0")]
    [InlineData("3.5.32-0", "detected custom v2 content in WAL records", null, "v2-deprecation=write-only-skip-check")]
    public async Task Custom_v2_store_content_blocks_the_upgrade_of_a_member_unless_the_check_is_skipped(
        string now, string toolError, string? tool, params string[] arguments)
    {
        await using TestCluster cluster = await RunningAsync();
        await using ClusterHosts hosts = cluster.Connections();
        EtcdTopology topology = cluster.Topology with { KubernetesVersion = "v1.34.10", ImageTag = now };
        string old = EtcdManifest.Write(topology, cluster.Member);
        string desired = EtcdManifest.Write(
            topology with
            {
                ImageTag = now == "3.5.16-0" ? "3.5.33-0" : "3.6.14-0",
                ExtraArgs = [.. arguments.Select(a => new EtcdNameValue(a))],
            },
            cluster.Member);
        cluster.Host.Write(MemberItems.ManifestPath, old, "600");
        cluster.Host.Write(MemberItems.StoppedManifestPath, "stale", "600");
        string seen = cluster.Host.Root + "/seen";
        cluster.Host.Install(
            "podman",
            $"echo \"$@\" >> {seen}; case $* in *--help) ;; *) ls /etc/kubernetes >> {seen}; "
                + $"echo 'Error: {toolError}' >&2; exit 1 ;; esac");
        QuorumGuard quorumGuard = Guard(cluster, hosts, new FakeHealth { Leader = "infra1" }, checksV2Store: true);
        var item = new FileItem(
            MemberItems.ManifestPath, Encoding.UTF8.GetBytes(desired), HostItem.RootOwner,
            MemberItems.PrivateFileMode, "/etc/kubernetes")
        { Effect = ItemEffect.RestartsEtcd };
        var change = new ItemChange(item, item.Path, null, EtcdChange.Updated, "content differs") { Difference = ItemDifference.Content };
        DisruptionPermit passage = await quorumGuard.BeginDisruptionAsync(
            new DisruptionPermit(cluster.Member, await quorumGuard.ObserveHostAsync(cluster.Member, Token), change), Token);

        if (tool is null)
        {
            await quorumGuard.V2Store.CheckAsync(passage, Token);
            Assert.False(File.Exists(seen));
            return;
        }

        Task kubelet = KubeletAsync();
        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => quorumGuard.V2Store.CheckAsync(passage, Token));
        await kubelet;

        Assert.Equal(("EtcdV2StoreInUse", old), (error.ErrorId, cluster.Host.Read(MemberItems.ManifestPath)));
        Assert.Empty(_warnings);
        string lines = await File.ReadAllTextAsync(seen, Token);
        Assert.Contains($"etcd:{tool} ", lines, StringComparison.Ordinal);
        Assert.Contains("\netcd.yaml.stopped\n", lines, StringComparison.Ordinal);

        async Task KubeletAsync()
        {
            string manifest = cluster.Host[MemberItems.ManifestPath];
            while (File.Exists(manifest))
            {
                await Task.Delay(20, Token);
            }

            cluster.StopEtcd("infra0");
            while (!File.Exists(manifest))
            {
                await Task.Delay(20, Token);
            }

            cluster.StartEtcd("infra0");
        }
    }

    [Fact]
    public async Task A_start_leaves_out_a_member_that_has_become_healthy_and_is_needed_for_the_quorum()
    {
        await using TestCluster cluster = await RunningAsync();
        await using ClusterHosts hosts = cluster.Connections();
        QuorumGuard quorumGuard = Guard(cluster, hosts, new FakeHealth { IsHealthy = (_, member) => member.Name != "infra2" });

        await quorumGuard.RollAsync(
            [cluster.Member], (_, _) => throw new InvalidOperationException("disrupted"), (_, error) => Assert.Fail(error.Message),
            (_, _) => Assert.Fail("skipped"), Token, leavesHealthy: true);
    }

    [Fact]
    public async Task The_next_member_is_disrupted_only_after_the_cluster_has_been_stable_again()
    {
        await using TestCluster cluster = await RunningAsync();
        await using ClusterHosts hosts = cluster.Connections();
        var health = new FakeHealth { Leader = "infra2" };
        QuorumGuard quorumGuard = Guard(cluster, hosts, health, steady: TimeSpan.FromSeconds(3), clock: new HealthQueryClock(health));
        List<(string Member, long At)> disrupted = [];

        await RollAsync(quorumGuard, cluster, member => DisruptAsync(quorumGuard, member, () =>
        {
            disrupted.Add((member.Name, health.QueryCount));
            return Task.CompletedTask;
        }));

        Assert.Equal(["infra0", "infra1", "infra2"], disrupted.Select(d => d.Member));
        Assert.InRange(disrupted[1].At - disrupted[0].At, 4, long.MaxValue);
    }

    [Fact]
    public async Task Members_that_recover_after_quorum_loss_are_disrupted_one_at_a_time()
    {
        await using TestCluster cluster = await RunningAsync();
        await using ClusterHosts hosts = cluster.Connections();
        QuorumGuard quorumGuard = Guard(cluster, hosts, new FakeHealth { IsHealthy = (query, _) => query > 0 });
        int now = 0;
        int most = 0;
        int all = 0;

        await RollAsync(quorumGuard, cluster, member => DisruptAsync(quorumGuard, member, async () =>
        {
            most = Math.Max(most, Interlocked.Increment(ref now));
            await Task.Delay(300, Token);
            Interlocked.Decrement(ref now);
            all++;
        }));

        Assert.Equal((1, 3), (most, all));
        Wording.Approve(Assert.Single(_warnings));
    }

    [Fact]
    public async Task A_leadership_transfer_fails_if_the_old_leader_is_always_elected_again()
    {
        await using TestCluster cluster = await RunningAsync();
        await using ClusterHosts hosts = cluster.Connections();
        QuorumGuard quorumGuard = Guard(cluster, hosts, new FakeHealth { Leader = "infra0", Moves = _ => "infra0" });

        EtcdClusterException error = await Assert.ThrowsAsync<EtcdClusterException>(
            () => quorumGuard.WaitUntilSafeToStopAsync([cluster.Member], Token).WaitAsync(TimeSpan.FromSeconds(30), Token));

        Assert.Equal("LeaderTransferFailed", error.ErrorId);
    }

    // Each health query takes as long as the whole health timeout.
    [Fact]
    public async Task Leadership_is_transferred_even_if_the_health_check_used_up_the_timeout()
    {
        await using TestCluster cluster = await RunningAsync();
        await using ClusterHosts hosts = cluster.Connections();
        var health = new FakeHealth { Leader = "infra0" };

        await Guard(cluster, hosts, health, clock: new HealthQueryClock(health)).WaitUntilSafeToStopAsync([cluster.Member], Token);

        Assert.NotEqual("infra0", health.Leader);
    }

    // The timeout is three health queries. The cluster is healthy at the third, and misses the first one after the transfer.
    [Fact]
    public async Task A_late_leadership_transfer_leaves_the_members_time_to_follow_the_new_leader()
    {
        await using TestCluster cluster = await RunningAsync();
        await using ClusterHosts hosts = cluster.Connections();
        var health = new FakeHealth { Leader = "infra0", IsHealthy = (query, m) => m.Name != "infra2" || query is 2 or > 3 };

        await Guard(cluster, hosts, health, clock: new HealthQueryClock(health), healthTimeout: TimeSpan.FromSeconds(3))
            .WaitUntilSafeToStopAsync([cluster.Member], Token);

        Assert.Equal(("infra1", 5), (health.Leader, health.QueryCount));
    }

    [Fact]
    public async Task If_a_member_does_not_accept_the_leadership_the_next_member_gets_it()
    {
        await using TestCluster cluster = await RunningAsync();
        await using ClusterHosts hosts = cluster.Connections();
        var health = new FakeHealth { Leader = "infra0", Moves = to => to == "infra1" ? null : to };

        await Guard(cluster, hosts, health).WaitUntilSafeToStopAsync([cluster.Member], Token);

        Assert.Equal("infra2", health.Leader);
    }

    // The topology has the addresses of two members swapped. The guard must count the member that really runs on the host.
    [Fact]
    public async Task A_member_is_matched_to_its_host_by_peer_URL_and_not_by_name()
    {
        await using TestCluster cluster = await RunningAsync();
        await using ClusterHosts hosts = cluster.Connections();
        string[] names = ["infra1", "infra0", "infra2"];
        var health = new FakeHealth
        {
            Leader = "infra2",
            IsHealthy = (_, m) => m.Name != "infra1",
            Members = [.. cluster.Topology.Members.Select((m, i) => Entry($"{i}", names[i], m.PeerUrl(cluster.Topology)))],
        };

        Assert.Equal((1, 2), Arithmetic(cluster, await Guard(cluster, hosts, health).ObserveAsync([cluster.Member], Token)));
    }

    [Fact]
    public async Task A_member_that_does_not_answer_is_identified_by_the_etcd_name_on_its_host()
    {
        await using TestCluster cluster = await RunningAsync();
        await using ClusterHosts hosts = cluster.Connections();
        cluster.StartEtcd("infra0", "--name=etcd-a");
        var health = new FakeHealth
        {
            Leader = "infra2",
            Answers = m => m.Name != "infra0",
            IsHealthy = (_, m) => m.Name != "infra1",
            Members = [.. "abc".Select((c, i) => Entry($"{i}", $"etcd-{c}", $"https://{c}.example.com:2380"))],
        };

        ClusterView view = await Guard(cluster, hosts, health).ObserveAsync([cluster.Member], Token);

        Assert.Equal(EtcdServingState.Unknown, view.Find(cluster.Member)?.ServingState);
        Assert.Equal((1, 2), Arithmetic(cluster, view));
        Assert.Equal(
            EtcdQuorumVerdict.Wait,
            QuorumRule.Decide(new Disruption(EtcdQuorumAction.Restart, cluster.Member), view, TimeSpan.Zero).Verdict);
    }

    private static EtcdClusterMember Entry(string id, string name, string peerUrl)
        => new(id, name, [peerUrl], ["https://10.0.0.99:2379"], IsLearner: false);

    [Fact]
    public async Task A_defragmentation_that_would_take_too_long_is_refused_and_later_members_are_skipped()
    {
        await using TestCluster cluster = await RunningAsync();
        await using ClusterHosts hosts = cluster.Connections();
        var health = new FakeHealth { Maintenance = (_, _) => Task.Delay(100, Token) };
        cluster["infra1"].Unit(active: "activating"); // The backup service reports this state too.

        (List<string> done, Dictionary<string, string> failed) = await DefragmentAsync(cluster, hosts, health);

        // The leader would have been the last.
        Assert.Equal(["infra1"], done);
        Assert.Equal(["stop -- etcdha-backup.service", "start --no-block -- etcdha-backup.service"], cluster["infra1"].SystemctlCalls);
        Assert.Equal(new() { ["infra2"] = "DefragmentationTooSlow", ["infra0"] = "MemberSkipped" }, failed);
    }

    [Fact]
    public async Task A_database_whose_copy_would_fill_the_disk_is_not_defragmented()
    {
        await using TestCluster cluster = await RunningAsync();
        await using ClusterHosts hosts = cluster.Connections();

        (List<string> done, Dictionary<string, string> failed) =
            await DefragmentAsync(cluster, hosts, new FakeHealth { DbSize = 1L << 60 });

        Assert.Empty(done);
        Assert.Equal("DefragmentationDiskSpaceInsufficient", failed["infra1"]);
    }

    private async Task<(List<string> Done, Dictionary<string, string> Failed)> DefragmentAsync(
        TestCluster cluster, ClusterHosts hosts, FakeHealth health)
    {
        foreach (EtcdMember member in cluster.Topology.Members)
        {
            Directory.CreateDirectory(cluster[member.Name][cluster.Topology.DataDir]);
        }

        var settings = new DefragmentationPolicy { Pause = TimeSpan.Zero, MaxUnresponsiveTime = TimeSpan.FromMilliseconds(50) };
        List<string> done = [];
        Dictionary<string, string> failed = [];
        var events = new RunEvents
        {
            HostFailed = (member, error) => failed[member.Name] = ((EtcdHaException)error).ErrorId,
            Detail = row => done.Add(((EtcdDefragmentation)row).Member.Name),
        };
        await new Defragmentation(cluster.Context(hosts, health).With(events), Guard(cluster, hosts, health), settings)
            .RunAsync(cluster.Topology.Members, Token);
        return (done, failed);
    }

    private static (int Staying, int Quorum) Arithmetic(TestCluster cluster, ClusterView view)
    {
        EtcdQuorumDecision decision = QuorumRule.Decide(new Disruption(EtcdQuorumAction.Restart, cluster.Member), view, TimeSpan.Zero);
        return (decision.Remaining, decision.Quorum);
    }

    private static async Task<TestCluster> RunningAsync()
    {
        TestCluster cluster = await TestCluster.CreateAsync(3);
        cluster.Topology = cluster.Topology with { InitialClusterToken = "token" };
        foreach (EtcdMember member in cluster.Topology.Members)
        {
            cluster[member.Name].Unit();
            cluster[member.Name].Write(MemberItems.ManifestPath, EtcdManifest.Write(cluster.Topology, member));
            cluster.StartEtcd(member.Name);
        }

        return cluster;
    }

    private QuorumGuard Guard(
        TestCluster cluster, ClusterHosts hosts, IEtcdClusterClient health, TimeSpan steady = default,
        bool checksV2Store = false, TimeProvider? clock = null,
        TimeSpan? healthTimeout = null)
    {
        hosts.Begin(TestHost.RunOf("20261126T104227Z-00000002"));
        var settings = new OperationSettings
        {
            HealthTimeout = healthTimeout ?? TimeSpan.FromSeconds(1),
            StabilityPeriod = steady,
            RestartTimeout = TimeSpan.FromSeconds(checksV2Store ? 20 : 1),
            PollInterval = TimeSpan.FromMilliseconds(50),
            ChecksV2Store = checksV2Store,
        };
        return new QuorumGuard(
            cluster.Topology, hosts, health, settings, new OperationLog(_ => { }, _warnings.Add), clock ?? TimeProvider.System);
    }

    private static Task RollAsync(QuorumGuard quorumGuard, TestCluster cluster, Func<EtcdMember, Task> disrupt) => quorumGuard.RollAsync(
        cluster.Topology.Members, (member, _) => disrupt(member), (member, error) => Assert.Fail($"{member}: {error}"),
        (_, _) => Assert.Fail("skipped"), Token);

    private static async Task DisruptAsync(QuorumGuard quorumGuard, EtcdMember member, Func<Task> work)
    {
        DisruptionPermit passage = await quorumGuard.BeginDisruptionAsync(
            new DisruptionPermit(member, await quorumGuard.ObserveHostAsync(member, Token), KubeletRestart), Token);
        await work();
        await quorumGuard.Recovery.WaitAsync(passage, Token);
    }
}
