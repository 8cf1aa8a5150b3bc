using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Three clusters of one member in one pipeline.</summary>
[Collection<OwnCluster>]
public sealed class FleetTests(OwnClusters clusters)
{
    [LabFact]
    public void A_failed_cluster_skips_the_rest_unless_the_failure_limit_is_raised()
    {
        string root = clusters.Reset();
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using OperatorFolder first = Create(0), second = Create(1), third = Create(2);
        string install = $"'{first.TopologyFile}', '{second.TopologyFile}', '{third.TopologyFile}' | Install-EtcdCluster -SkipPreflight";

        // The first host has the data of an unknown member, so its installation is refused.
        hosts[0].Root("mkdir -p /var/lib/etcd/member/snap /var/lib/etcd/member/wal && echo unknown > /var/lib/etcd/member/snap/db");
        ScriptResult stopped = first.Run(install);

        Assert.Null(stopped.Terminating);
        Assert.StartsWith($"[{hosts[0].Name}] ", stopped.Errors[0].ToString(), StringComparison.Ordinal);
        Assert.Equal(["ClusterSkipped", "ClusterSkipped"], stopped.ErrorIds.TakeLast(2));
        Assert.All(hosts, host => host.Root("test ! -e /etc/kubernetes/manifests/etcd.yaml"));

        ScriptResult continued = first.Run(install + " -FailureLimit 3");

        Assert.StartsWith($"[{hosts[0].Name}] ", Assert.Single(continued.Errors).ToString(), StringComparison.Ordinal);
        Assert.Equal(
            [(hosts[1].Name, EtcdRunOutcome.Completed), (hosts[2].Name, EtcdRunOutcome.Completed)],
            continued.As<EtcdOperation>().Select(run => (run.Topology.ToString(), run.Outcome)));

        Assert.Equal(
            [EtcdRunOutcome.Completed, EtcdRunOutcome.Unchanged, EtcdRunOutcome.Unchanged],
            first.Succeed(install + " -StaleData MoveAside").As<EtcdOperation>().Select(run => run.Outcome));
        Assert.All([first, second, third], folder => folder.RequireNoDrift());

        OperatorFolder Create(int host) => OperatorFolder.Create($"{root}/{host}", $"{hosts[host].Name}={hosts[host].Address}");
    }
}
