using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Host;

namespace EtcdHa.Core.Tests.Features.Install;

[Integration]
public sealed class InstallerTests
{
    private readonly List<string> _warnings = [];
    private readonly List<PhaseProgress> _printed = [];

    [Fact]
    public async Task The_first_build_records_the_cluster_ID_and_keeps_the_state_new_until_bootstrap_is_disabled()
    {
        await using TestCluster cluster = await CreateAsync(1);
        string id = EtcdIds.Hex(EtcdIds.ClusterId(cluster.Topology));

        cluster.Topology = (await InstallAsync(cluster, new FakeHealth { EditRow = row => row with { ClusterId = id } })).Topology;

        Assert.Equal((id, id), (cluster.Topology.ClusterId, StagedTopology.Read(cluster.StagingPath).ClusterId));
        Assert.True(InitialClusterState.IsNew(cluster.Host.Read(MemberItems.ManifestPath)));
        Assert.True((await cluster.PlanAsync()).IsEmpty);
        EtcdPlan plan = await cluster.PlanAsync(new() { DisableBootstrap = true });
        Assert.Contains(
            "+    - --initial-cluster-state=existing",
            plan.Steps.Single(s => s.Target == MemberItems.ManifestPath).Diff,
            StringComparison.Ordinal);
    }

    // A member that was repaired has an ID that the topology cannot compute. Only the member list in its database identifies it.
    [Theory]
    [InlineData(7, "10.0.0.6", null)]
    [InlineData(7, "10.0.0.7", "DataDirectoryStale")]
    [InlineData(8, "10.0.0.6", "DataDirectoryStale")]
    public async Task A_repaired_member_is_installed_on_data_that_lists_it_at_its_peer_URL(int listedId, string address, string? expected)
    {
        await using TestCluster cluster = await CreateAsync(1);
        cluster.Topology = cluster.Topology with { ClusterId = "c" };
        cluster.Host.WriteWal(cluster.Topology, new WalMetadata(MemberId: 7, ClusterId: 0xC));
        cluster.Host.Write(
            HostDatabase.PathOf(cluster.Topology), $$"""{"id":{{listedId}},"peerURLs":["https://{{address}}:2380"],"name":"infra0"}""");

        EtcdPlan? plan = await cluster.TryPlanAsync();

        Assert.Equal(expected, ((EtcdHaException?)cluster.Failures.Values.SingleOrDefault())?.ErrorId);
        Assert.Equal(expected is null, plan?.Steps.All(step => step.Change != EtcdChange.MovedAside) == true);
    }

    [Fact]
    public async Task Members_that_are_installed_on_different_data_are_an_error()
    {
        await using TestCluster cluster = await CreateAsync(2);
        cluster.Host.WriteWal(cluster.Topology, cluster.Member);
        var health = new FakeHealth { Hash = (member, _) => new(member.Name == "infra0" ? 1u : 2u, 0, 1) };

        Assert.Equal(["DataInconsistent"], (await InstallAsync(cluster, health)).ErrorIds());
    }

    [Fact]
    public async Task A_member_that_does_not_start_is_reported_with_the_last_error_in_its_log()
    {
        await using TestCluster cluster = await CreateAsync(1);
        cluster.Host.Write("/run/etcd.log", """2999-01-01T00:00:00Z stderr F {"level":"panic","msg":"invalid database"}""");
        cluster.Host.Install("find", "case $* in */var/log/pods*) echo /run/etcd.log ;; *) exec /usr/bin/find \"$@\" ;; esac");

        EtcdOperation run = await InstallAsync(cluster, new FakeHealth { IsHealthy = (_, _) => false });

        Assert.Equal((EtcdRunOutcome.Failed, "ClusterUnhealthy"), (run.Outcome, Assert.Single(run.Errors).ErrorId));
        Wording.Mentions(run.Errors[0].Message, "invalid database");
    }

    [Theory]
    [InlineData("NOSPACE", EtcdRunOutcome.Completed)]
    [InlineData("CORRUPT", EtcdRunOutcome.Failed)]
    public async Task A_full_database_does_not_fail_the_installation_that_raises_its_quota(string alarm, EtcdRunOutcome expected)
    {
        await using TestCluster cluster = await CreateAsync(1);

        EtcdOperation run = await InstallAsync(cluster, new FakeHealth { EditRow = row => row with { Healthy = false, Alarms = [alarm] } });

        Assert.Equal(expected, run.Outcome);
        Assert.Equal(alarm == "NOSPACE", _warnings.Any(warning => warning.Contains("NOSPACE", StringComparison.Ordinal)
            && warning.Contains("Get-EtcdCluster", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Advisories_are_in_the_plan_and_are_not_repeated_as_warnings()
    {
        await using TestCluster cluster = await CreateAsync(1);
        cluster.Topology = cluster.Topology with { KubernetesVersion = "v1.33.13", ImageTag = "3.5.16-0" };

        string plan = PlanText.Of(await cluster.PlanAsync());
        await InstallAsync(cluster, new FakeHealth());

        Wording.Mentions(plan, "etcd-io/etcd#18799", "GHSA-6vch-q96h-7gc3");
        Assert.DoesNotContain(_warnings, warning => warning.Contains("etcd-io/etcd#", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_enclosing_procedure_has_the_phases_of_the_installation_in_its_result_and_its_journal()
    {
        await using TestCluster cluster = await CreateAsync(1);

        EtcdOperation run = await InstallAsync(cluster, new FakeHealth());

        string[] expected =
        [
            "before", "create-configs", "create-certificates", "configure-kubelet", "copy-files", "create-manifests",
            "update-members", "check-health", "after",
        ];
        Assert.Equal(expected, run.Phases.Select(phase => phase.Id));
        Assert.Equal(expected, WorkstationJournal.Read(cluster.StagingPath)[0].Steps.Select(step => step.Action.Split(':')[0]));
    }

    [Fact]
    public async Task An_enclosing_procedure_prints_only_the_phases_that_had_something_to_do_and_numbers_them_without_gaps()
    {
        await using TestCluster cluster = await CreateAsync(1);

        EtcdOperation run = await InstallAsync(cluster, new FakeHealth());

        Assert.Equal(["update-members"], run.Phases.Select(phase => phase.Id).Except(_printed.Select(ended => ended.Phase.Id)));
        Assert.Equal(Enumerable.Range(1, _printed.Count).Select(n => ((int?)n, _printed.Count)), _printed.Select(p => (p.Number, p.Count)));
    }

    [Fact]
    public async Task An_enclosing_procedure_stops_after_the_health_check_if_a_host_has_failed()
    {
        await using TestCluster cluster = await CreateAsync(3);

        EtcdOperation run = await InstallAsync(cluster, new FakeHealth(), token => Task.Run(
            () => cluster["infra2"].Install("mv", "case $* in *server.key*) exit 1 ;; esac; exec /usr/bin/mv \"$@\""), token));

        Assert.Equal((EtcdRunOutcome.Failed, EtcdPhaseOutcome.NotStarted), (run.Outcome, run.Phases[^1].Outcome));
        Assert.True(File.Exists(cluster["infra1"][MemberItems.ManifestPath]));
    }

    private static async Task<TestCluster> CreateAsync(int members)
    {
        TestCluster cluster = await TestCluster.CreateAsync(members);
        cluster.Topology = cluster.Topology with { InitialClusterToken = "first-build" };
        return cluster;
    }

    private async Task<EtcdOperation> InstallAsync(TestCluster cluster, FakeHealth health, PhaseAction? before = null)
    {
        await using ClusterHosts hosts = cluster.Connections();
        ClusterContext context = cluster.Context(hosts, health) with
        {
            Settings = new() { HealthTimeout = TimeSpan.FromMilliseconds(1) },
            Events = new() { Warning = _warnings.Add, PhaseEnded = ended => _printed.Add(ended) },
        };
        return await context.RunAsync(run => new EnclosingProcedure(run, cluster.Request(), before ?? (_ => Task.CompletedTask)));
    }

    // Has the installation's phases between two of its own, as a restore does.
    private sealed class EnclosingProcedure(ClusterContext context, PlanRequest request, PhaseAction before) : Procedure(context)
    {
        private Installer Installer => field ??= new(Context, () => request)
        {
            Idle = InstallWork.Restarts,
            TopologyRecorded = topology => Topology = topology,
        };

        public override Task<ProcedurePlan> PlanAsync(CancellationToken cancellationToken) => Task.FromResult(new ProcedurePlan("Install",
        [
            new("before", "Prepare") { Pending = Change.OnCluster("prepare"), Apply = before },
            .. Phase.Provisional(() => Installer.Phases),
            new("after", "Finish") { Verify = _ => Task.CompletedTask },
        ]));
    }
}
