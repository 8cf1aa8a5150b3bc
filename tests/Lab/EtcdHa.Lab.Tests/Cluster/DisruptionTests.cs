using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>No command stops a member that the quorum needs, even if two operators work at the same time.</summary>
public sealed class DisruptionTests(LabCluster cluster) : LabTest(cluster)
{
    private static readonly TimeSpan ScriptTimeout = TimeSpan.FromMinutes(4);

    // Each command would restart every member that it reaches, or remove one member.
    [LabFact]
    public Task With_one_member_unreachable_no_command_stops_a_second_member() => RequireOthersUntouchedAsync(
        Faults.Unplugged,
        Cluster.Topology.WithShortConnectTimeout(Hosts[2]),
        "$changed | Install-EtcdStaticPod -SkipFileCheck -HealthTimeout 2",
        "$changed | Install-EtcdCluster -SkipPreflight -Confirm:$false -HealthTimeout 2",
        "$same | Restart-EtcdMember -Confirm:$false -HealthTimeout 2");

    [LabFact]
    public Task With_the_etcd_ports_of_one_member_blocked_no_command_stops_a_second_member() => RequireOthersUntouchedAsync(
        Faults.WithoutEtcdPorts,
        Cluster.Topology,
        "$changed | Install-EtcdCluster -SkipPreflight -Confirm:$false -HealthTimeout 2",
        "$otherKubelet | Install-EtcdKubeletService -HealthTimeout 2",
        "$same | Clear-EtcdHost -Member infra0 -Confirm:$false -StopTimeout 2");

    [LabFact]
    public void With_the_kubelet_of_one_member_stopped_an_install_is_refused_before_its_first_change()
    {
        Session.Set("changed", Cluster.Topology with { ExtraArgs = [new EtcdNameValue("max-snapshots", "3")] });
        string[] before = [.. Hosts.Select(Etcd)];
        using (Hosts[2].Inject("systemctl stop kubelet", "systemctl start kubelet"))
        {
            Assert.Equal(
                ["PreflightFailed"], Run("$changed | Install-EtcdCluster -Confirm:$false -StagingPath $staging", ScriptTimeout).ErrorIds);
        }

        Assert.Equal(before, Hosts.Select(Etcd));
        RequireHealthy();
    }

    [LabFact]
    public async Task Of_two_workstations_that_restart_members_at_the_same_time_one_waits_or_is_refused()
    {
        string other = Path.Combine(Cluster.Folder, Path.GetRandomFileName());
        WorkstationFiles.Copy(Cluster.Staging, other);
        using var second = new LabSession();
        second.Set("changed", Cluster.Topology with { ExtraArgs = [new EtcdNameValue("max-snapshots", "4")] });
        second.Set("staging", other);
        await using ClusterWatch observer = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);

        Task<ScriptResult> theirs =
            Task.Run(() => second.Run("$changed | Install-EtcdStaticPod -SkipFileCheck -StagingPath $staging", ScriptTimeout));
        ScriptResult ours = Run("$topology | Restart-EtcdMember -StagingPath $staging -Confirm:$false", ScriptTimeout);
        ScriptResult[] both = [ours, await theirs];

        Assert.True(observer.Seen() is { MinHealthy: >= 2, MinProcesses: >= 2, FailedWrites: 0 }, observer.Seen().ToString());
        Assert.Contains(both, result => result.Errors.Count == 0);
        Assert.All(
            both.SelectMany(r => r.Errors), e => Assert.StartsWith("HostLocked,", e.FullyQualifiedErrorId, StringComparison.Ordinal));
        Run("$topology | Install-EtcdStaticPod -StagingPath $staging", ScriptTimeout).RequireNoErrors();
    }

    private async Task RequireOthersUntouchedAsync(Func<LabHost, IDisposable> loss, EtcdTopology topology, params string[] commands)
    {
        Session.Set("same", topology);
        Session.Set("changed", topology with { ExtraArgs = [new EtcdNameValue("max-snapshots", "3")] });
        Session.Set("otherKubelet", topology with { Kubelet = new() { ConfigPath = "/etc/kubernetes/another.yaml" } });
        Run("$PSDefaultParameterValues = @{ '*-Etcd*:StagingPath' = $staging }");
        string[] before = [Etcd(Hosts[0]), Etcd(Hosts[1])];
        using (loss(Hosts[2]))
        {
            // The lost member may have been the leader.
            Assert.Equal([true], Run<bool>("$topology | Test-EtcdClusterHealth -Member infra0, infra1 -Wait -Quiet"));
            await using ClusterWatch observer = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);
            foreach (string command in commands)
            {
                Assert.NotEmpty(Run(command, ScriptTimeout).Errors);
                Assert.Equal(before, new[] { Etcd(Hosts[0]), Etcd(Hosts[1]) });
            }

            Assert.True(observer.Seen() is { MinHealthy: 2, FailedWrites: 0 }, observer.Seen().ToString());
        }

        RequireHealthy();

        // Finish what was started on the lost member, and return to the original topology.
        Run("$topology | Install-EtcdCluster -SkipPreflight -Confirm:$false", ScriptTimeout).RequireNoErrors();
    }

    private static string Etcd(LabHost host) => host.Root("pgrep -x etcd");
}
