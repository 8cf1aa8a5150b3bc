using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

public sealed class PowerTests(LabCluster cluster) : LabTest(cluster)
{
    [LabFact]
    public void A_powered_off_host_is_the_only_unhealthy_endpoint_until_it_is_on_again()
    {
        LabHost off = Hosts[2];
        LabEnvironment.Lab("off", off.Name);
        using (new InjectedFault(() => LabEnvironment.Lab("on", off.Name)))
        {
            // If that host was the leader, the others need an election first.
            IReadOnlyList<EtcdEndpointHealth> rows = Eventually(
                () => Run<EtcdEndpointHealth>("$topology | Test-EtcdClusterHealth -StagingPath $staging -ResponseTimeout 3"),
                rows => rows.Count(r => r.Healthy) == 2);

            EtcdEndpointHealth down = Assert.Single(rows, r => !r.Healthy);
            Assert.Equal(off.Name, down.Member!.Name);
            Assert.NotEmpty(down.Error);
            Assert.Null(down.Version);
            Assert.Equal([false], Run<bool>("$topology | Test-EtcdClusterHealth -StagingPath $staging -Quiet -ResponseTimeout 3"));

            Session.Set("impatient", Cluster.Topology.WithShortConnectTimeout(off));
            EtcdEndpointHealth throughSsh = Assert.Single(
                Run<EtcdEndpointHealth>("$impatient | Test-EtcdClusterHealth -StagingPath $staging -ThroughSsh"), r => !r.Healthy);
            Assert.Equal(off.Name, throughSsh.Member!.Name);
            Assert.NotEmpty(throughSsh.Error);
            Assert.NotEqual(TimeSpan.Zero, throughSsh.Took);
        }

        RequireHealthy();
    }

    [LabFact]
    public void After_a_power_cut_right_after_the_install_the_files_are_complete_and_the_member_rejoins()
    {
        LabHost host = Hosts[1];
        string memberId = Cluster.Built.Health.Single(h => h.Member!.Name == host.Name).MemberId!;
        string before = Contents(host);
        host.Root(
            "rm -rf /etc/kubernetes/pki/* /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/kubelet-etcd.yaml "
            + "/home/ubuntu/kubeadmcfg.yaml; sync");

        // If etcd exited between the command's two inspections, the command would refuse the changed plan.
        host.Root("timeout 60 sh -c 'while pgrep -x etcd; do sleep 0.1; done'");
        try
        {
            Run<EtcdKubeletService>("$topology | Install-EtcdKubeletService -Member infra1");
            IReadOnlyList<EtcdStaticPod> pods = Run<EtcdStaticPod>(
                "$topology | Copy-EtcdMemberFiles -StagingPath $staging -Member infra1 | Install-EtcdStaticPod");
            LabEnvironment.Lab("cut", host.Name);
            Assert.Equal(EtcdChange.Created, Assert.Single(pods).Status);
        }
        finally
        {
            LabEnvironment.Lab("on", host.Name);
        }

        Assert.Equal(before, Contents(host));
        RequireHealthy();
        Assert.Equal(
            memberId, Run<EtcdEndpointHealth>("$topology | Test-EtcdClusterHealth -StagingPath $staging -Member infra1").Single().MemberId);
        Assert.Equal([true], Run<bool>("$topology | Test-EtcdMemberFiles -StagingPath $staging -Quiet"));
    }

    // Every installed file with its owner, mode and hash. Files written after the first build have the cluster state "existing".
    private static string Contents(LabHost host) => host.Root("""
        find /etc/kubernetes /etc/systemd/system/kubelet.service.d /home/ubuntu/kubeadmcfg.yaml -type f -printf '%p %m %u:%g ' \
            -exec sh -c 'sed s/existing/new/ "$1" | sha256sum' - {} \; | sort
        """);

    private static T Eventually<T>(Func<T> query, Func<T, bool> isAccepted)
    {
        T found = query();
        for (int i = 0; i < 20 && !isAccepted(found); i++)
        {
            Thread.Sleep(500);
            found = query();
        }

        return found;
    }
}
