using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Runbooks;

public sealed class SetupRunbookTests(OwnClusters clusters) : RunbookTest(clusters)
{
    [LabFact]
    public void Install_a_cluster_and_connect_a_control_plane()
    {
        File.Delete(Workstation.KnownHosts);
        using RunbookRun runbook = Open("install.md");

        runbook.RunUntil("keep the new topology");
        string topology = File.ReadAllText(Workstation.TopologyFile);

        runbook.RunUntil("start again with empty hosts");
        RequireCluster(Members, kept: "");
        LabEnvironment.Reset();
        Directory.Delete(Workstation.Staging, recursive: true);
        File.WriteAllText(Workstation.TopologyFile, topology);

        runbook.RunToEnd();
        RequireCluster(Members, kept: "");
        RequireControlPlaneAccess();
        Assert.All(
            Members, host => Assert.Contains("--initial-cluster-state=existing", host.Root("pgrep -ax etcd"), StringComparison.Ordinal));
        Assert.Equal(["ca.key"], Directory.GetFiles(Workstation.Staging, "*.key", SearchOption.AllDirectories).Select(Path.GetFileName));
    }

    [LabFact]
    public void Take_over_an_existing_cluster()
    {
        Assert.All(Members, host => host.Root("/usr/lib/etcdha-lab/era v1.32.13"));
        KubeadmGuideCluster.Build(
            Members, KubeadmGuideCluster.ConfigurationFile, "kubeadm-1.32.13/infra0", ("3.5.24-0", "3.5.30-0"), Workstation.Home + "/keys");
        Members[0].Ctl("ctl put kept original --command-timeout=30s");
        string keys = $"{Workstation.Home}/keys/infra0/pki";
        ControlPlane.Root($"mkdir -p {Pki}/etcd");
        foreach (string file in new[] { "etcd/ca.crt", "apiserver-etcd-client.crt", "apiserver-etcd-client.key" })
        {
            ControlPlane.Write($"{Pki}/{file}", File.ReadAllText($"{keys}/{file}"));
        }

        string[] before = [.. Members.Select(host => host.Fingerprint() + host.Processes())];
        string[] processes = [.. Members.Select(host => host.Root("pgrep -x etcd"))];
        using RunbookRun runbook = Open("take-over.md");

        runbook.RunUntil("no host has changed");
        Assert.Equal(before, Members.Select(host => host.Fingerprint() + host.Processes()));

        runbook.RunToEnd();
        RequireCluster(Members);
        RequireControlPlaneAccess();
        Assert.True(Succeed($"Test-EtcdClusterHealth ./etcd.yaml -From ubuntu@{ControlPlane.Address} -Client ApiServer -Quiet")
            .As<bool>()
            .Single());
        Assert.Equal(["ca.key"], Directory.GetFiles(Workstation.Staging, "*.key", SearchOption.AllDirectories).Select(Path.GetFileName));
        Assert.Equal(processes, Members.Select(host => host.Root("pgrep -x etcd")));
    }
}
