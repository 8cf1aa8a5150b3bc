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
    public void Change_a_setting()
    {
        Install();
        using RunbookRun runbook = Open("change-setting.md");

        runbook.RunUntil("etcd.yaml has the change");
        File.AppendAllText(Workstation.TopologyFile, File.ReadAllText(Workstation.Folder + "/change.yaml"));

        runbook.RunUntil("the setting is changed");
        RequireCluster(Members);
        Assert.All(Members, host => Assert.Contains("--metrics=extensive", host.Root("pgrep -ax etcd"), StringComparison.Ordinal));
        Assert.All(Members, host => Assert.Contains(
            "etcd.example.com", host.Root($"openssl x509 -text -in {Pki}/etcd/server.crt"), StringComparison.Ordinal));
    }

    [LabFact]
    public void A_node_can_log_in_to_itself_after_the_commands_of_the_rescue_runbook()
    {
        using IDisposable restored =
            Spare.Inject("cp -a /home/ubuntu/.ssh /root/ssh", "rm -r /home/ubuntu/.ssh; mv /root/ssh /home/ubuntu/.ssh");

        // An operator would answer the question about the host key.
        Spare.Root($"""
            runuser -u ubuntu -- env HOME=/home/ubuntu sh -e <<'END'
            echo StrictHostKeyChecking accept-new > ~/.ssh/config
            chmod 600 ~/.ssh/config
            {new RunbookPage("rescue-stacked.md").FileText("localhost.sh")}
            END
            """);
    }

    [LabFact]
    public void Take_over_an_existing_cluster()
    {
        BuildByGuide();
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
        Assert.Empty(Directory.GetFiles(Workstation.Staging, "*.key", SearchOption.AllDirectories));
        Succeed("Import-EtcdCluster ./etcd.yaml -IncludeCaKey");
        Assert.Equal(["ca.key"], Directory.GetFiles(Workstation.Staging, "*.key", SearchOption.AllDirectories).Select(Path.GetFileName));
        Assert.Equal(processes, Members.Select(host => host.Root("pgrep -x etcd")));
    }
}
