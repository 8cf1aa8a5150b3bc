using EtcdHa.Core.Hosts;
using EtcdHa.Core.Kubelet;
using EtcdHa.Core.Planning;
using EtcdHa.Core.Tests.Hosts;
using EtcdHa.Core.Tests.Ssh;

namespace EtcdHa.Core.Tests.Runs;

/// <summary>What a new cluster does not wait for, and what it still does. Told by the order of things, not by their time.</summary>
[Collection(KubeletPort.Users)]
public sealed class NewClusterOverlapTests
{
    private const string Key = "/etc/kubernetes/pki/etcd/server.key";

    private readonly StillClock _clock = new();

    [Fact]
    public async Task Files_are_copied_while_the_kubelet_comes_up()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        cluster.Host.Install("journalctl", Await(Key));

        EtcdRun run = await cluster.RunAsync(await cluster.PlanAsync());

        Assert.Equal((EtcdRunOutcome.Completed, true), (run.Outcome, File.Exists(cluster.Host["/run/came"])));
    }

    [Fact]
    public async Task A_kubelet_that_fails_meanwhile_gets_no_manifest_and_each_step_has_its_own_outcome()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        cluster.Host.Unit(active: "failed", sub: "failed");

        EtcdRun run = await cluster.RunAsync(await cluster.PlanAsync());

        Assert.Equal("KubeletNotRunning", run.Steps.Single(r => r.Step.Target == MemberSteps.KubeletUnit).ErrorId);
        Assert.Equal(EtcdPlanStepOutcome.Done, run.Steps.Single(r => r.Step.Target == Key).Outcome);
        Assert.False(File.Exists(cluster.Host[MemberSteps.ManifestPath]));
    }

    [Fact]
    public async Task A_majority_starts_without_waiting_for_a_slow_host()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync(3);
        string others = cluster["infra0"][MemberSteps.ManifestPath];
        cluster["infra2"].Install("mv", $"case $* in *server.key*) {Await(others)} ;; esac; exec /usr/bin/mv \"$@\"");

        EtcdRun run = await cluster.RunAsync(await cluster.PlanAsync());

        Assert.Equal((EtcdRunOutcome.Completed, true), (run.Outcome, File.Exists(cluster["infra2"]["/run/came"])));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(3, 2)]
    public async Task The_look_of_the_plan_serves_the_run_while_it_is_fresh(int seconds, int looks)
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();

        await cluster.InstallAsync(_clock, () => Task.FromResult(_clock.Seconds += seconds));

        IEnumerable<string> scripts = cluster.Host.Traffic.Select(t => new FakeCommand(t.Command, t.Input).Script!);
        Assert.Equal(looks, scripts.Count(script => script.Contains("kubelet-program|", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task What_another_run_did_between_look_and_lock_is_drift()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();

        EtcdPlanException error = await Assert.ThrowsAsync<EtcdPlanException>(() => cluster.InstallAsync(_clock, async () =>
        {
            await using HostSession other = await cluster.Host.OpenAsync("20261126T104227Z-00000002");
            string change = $"mkdir -p /etc/kubernetes; echo theirs > {KubeletOptions.DefaultConfigPath}";
            await other.ChangeAsync("place files", change, TimeSpan.FromMinutes(1), default);
        }));

        Assert.Equal(("EtcdPlanDrifted", "theirs\n"), (error.ErrorId, cluster.Host.Read(KubeletOptions.DefaultConfigPath)));
    }

    private static string Await(string path) => $"for i in $(seq 250); do [ ! -e {path} ] || {{ : > /run/came; break; }}; sleep 0.1; done";

    private sealed class StillClock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long GetTimestamp() => Seconds * TimestampFrequency;
    }
}
