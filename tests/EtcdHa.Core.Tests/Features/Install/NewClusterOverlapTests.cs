using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Tests.Engine;

namespace EtcdHa.Core.Tests.Features.Install;

/// <summary>What a new cluster does not wait for, and what it still does. Told by the order of things, not by their time.</summary>
[Integration]
public sealed class NewClusterOverlapTests
{
    private const string Key = "/etc/kubernetes/pki/etcd/server.key";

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

    private static string Await(string path) => $"for i in $(seq 250); do [ ! -e {path} ] || {{ : > /run/came; break; }}; sleep 0.1; done";
}
