using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Whatever is typed, and by how many: a cluster that cannot do without one more member keeps it.</summary>
public sealed class DisturbanceTests(LabCluster cluster) : LabTest(cluster)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);

    // Each command asks for a restart of every member it reaches, or for the end of one.
    public static TheoryData<string, string[]> Losses { get; } = new()
    {
        {
            "unplugged",
            [
                "$changed | Install-EtcdStaticPod -SkipFileCheck -HealthTimeoutSec 2",
                "$changed | Get-EtcdPlan | Invoke-EtcdPlan -Confirm:$false -HealthTimeoutSec 2",
                "$topology | Restart-EtcdMember -Confirm:$false -HealthTimeoutSec 2",
            ]
        },
        {
            "without its etcd ports",
            [
                "$changed | Install-EtcdCluster -SkipHostCheck -Force -HealthTimeoutSec 2",
                "$otherKubelet | Install-EtcdKubeletService -HealthTimeoutSec 2",
                "$topology | Uninstall-EtcdMember -Member infra0 -Confirm:$false -TimeoutSec 2",
            ]
        },
    };

    [LabTheory]
    [MemberData(nameof(Losses))]
    public async Task With_one_member_lost_no_command_takes_a_second(string loss, string[] commands)
    {
        Session.Set("changed", WithSnapshots("3"));
        Session.Set("otherKubelet", Cluster.Topology with { Kubelet = new() { ConfigPath = "/etc/kubernetes/another.yaml" } });
        Run("$PSDefaultParameterValues = @{ '*-Etcd*:StagingPath' = $staging }");
        string[] before = [Etcd(Hosts[0]), Etcd(Hosts[1])];
        using (loss == "unplugged" ? Faults.Unplugged(Hosts[2]) : Faults.WithoutEtcdPorts(Hosts[2]))
        {
            await Task.Delay(TimeSpan.FromSeconds(3), TestContext.Current.CancellationToken);
            await using ClusterWatch watch = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);
            foreach (string command in commands)
            {
                Assert.NotEmpty(Run(command, Patience).Errors);
                Assert.Equal(before, new[] { Etcd(Hosts[0]), Etcd(Hosts[1]) });
            }

            Assert.True(watch.Seen() is { MinHealthy: 2, FailedWrites: 0 }, watch.Seen().ToString());
        }

        RequireHealthy();

        // What was begun on the member that was lost, and the way back.
        Run("$topology | Install-EtcdCluster -SkipHostCheck -Force", Patience).RequireNoErrors();
    }

    [LabFact]
    public async Task Of_two_workstations_that_restart_members_at_once_one_waits_or_is_refused()
    {
        string other = Path.Combine(Cluster.Folder, Path.GetRandomFileName());
        WorkstationFiles.Copy(Cluster.Staging, other);
        using var second = new LabSession();
        second.Set("changed", WithSnapshots("4"));
        second.Set("staging", other);
        await using ClusterWatch watch = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);

        Task<ScriptResult> theirs = Task.Run(() => second.Run("$changed | Install-EtcdStaticPod -SkipFileCheck -StagingPath $staging", Patience));
        ScriptResult ours = Run("$topology | Restart-EtcdMember -StagingPath $staging -Confirm:$false", Patience);
        ScriptResult[] both = [ours, await theirs];

        Assert.True(watch.Seen() is { MinHealthy: >= 2, MinProcesses: >= 2, FailedWrites: 0 }, watch.Seen().ToString());
        Assert.Contains(both, result => result.Errors.Count == 0);
        Assert.All(both.SelectMany(r => r.Errors), e => Assert.StartsWith("HostLocked,", e.FullyQualifiedErrorId, StringComparison.Ordinal));
        Run("$topology | Install-EtcdStaticPod -StagingPath $staging", Patience).RequireNoErrors();
    }

    private static string Etcd(LabHost host) => host.Root("pgrep -x etcd");

    private EtcdTopology WithSnapshots(string count) => Cluster.Topology with { ExtraArgs = [new EtcdNameValue("max-snapshots", count)] };
}
