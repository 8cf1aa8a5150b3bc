using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Rescue;

/// <summary>What can happen after a recovery.</summary>
[Collection<OwnCluster>]
public sealed class SecondIncidentTests(OwnClusters clusters)
{
    private const string PowerOff = "systemctl stop kubelet; pkill -KILL -x etcd; while pgrep -x etcd; do sleep 0.1; done";

    [LabFact]
    public void Lost_nodes_that_return_are_not_advised_to_regain_their_quorum_and_are_reported_if_they_do()
    {
        using var cluster = new RescueCluster(new("", Shape.ThreeStacked, Fault.DeadHost, [0, 1], From: 2, Snapshot: false));
        cluster.Build(clusters);
        var witness = new Witness(cluster);
        witness.Write(cluster.Hosts[0], Incident.EarlierKeys);
        LabHost[] lost = [.. cluster.Hosts.Take(2)];
        using var folder = OperatorFolder.Empty(cluster.Root + "/first");
        using var colleague = OperatorFolder.Empty(cluster.Root + "/second");
        Parallel.ForEach(lost, host => host.Root(PowerOff));
        using (Faults.WithoutRoute(lost[1]))
        {
            using (Faults.WithoutRoute(lost[0]))
            {
                Import(folder, cluster.Hosts[2]);
                folder.Succeed(Status(folder).NextSteps.First(step => step.Kind == EtcdActionKind.Restore).Command);
                Assert.Equal(EtcdClusterState.Ok, LabClock.Poll(60, () => Status(folder).State, state => state == EtcdClusterState.Ok));
            }

            lost[0].Root("systemctl start kubelet");
            Import(colleague, lost[0]);
            Assert.DoesNotContain(Status(colleague).NextSteps, step => step.Kind is EtcdActionKind.Reconnect or EtcdActionKind.Start);
        }

        lost[1].Root("systemctl start kubelet");
        Assert.Equal(3, LabClock.Poll(90, () => witness.HealthyClusters().Sum(members => members.Count), count => count == 3));

        EtcdFinding split = Status(folder).Findings[0];

        Assert.Equal(EtcdFindingId.SeparateClusters, split.Id);
        Assert.Equal(lost.Select(host => host.Address), split.Members.Order());
        Assert.Equal(
            [EtcdActionCondition.PresentDataIsWanted, EtcdActionCondition.EarlierDataIsWanted],
            split.Actions.Select(step => step.Condition));
        Assert.DoesNotContain("unknown revision", split.Evidence, StringComparison.Ordinal);
        Parallel.ForEach(lost, host => host.Root(string.Join('\n', ShellAdvice.CommandsIn(split.Actions[0].Description)), timeoutSec: 180));
        Assert.Equal(EtcdClusterState.Ok, Status(folder).State);
        Assert.Equal(Incident.EarlierKeys, witness.KeysOf(cluster.Hosts[2]));
    }

    [LabFact]
    public void After_a_second_disaster_the_files_from_before_the_first_still_lead_to_the_newest_backup()
    {
        LabHost[] hosts = [.. LabEnvironment.Hosts()];
        using var owner = OperatorFolder.Build(clusters.Reset());
        string backups = $"-BackupPath '{owner.Path}/backups'";
        string restore = $"T | Restore-EtcdCluster {backups} -ClusterName \"$(T)\"";
        owner.Succeed("T | Backup-EtcdCluster ./backups");
        using OperatorFolder safe = owner.Copy("-safe");
        MemberData.LoseHost(hosts);
        owner.Succeed(restore);
        hosts[0].Ctl("ctl put kept yes");
        owner.Succeed("T | Backup-EtcdCluster ./backups");
        MemberData.LoseHost(hosts);

        Assert.Equal("RestoreSourceNotNewest", safe.ErrorOf(restore));
        EtcdAction first = Status(safe, backups).NextSteps[0];
        Assert.Equal(EtcdActionCondition.RestoredClusterIsWanted, first.Condition);
        safe.Succeed(first.Command);

        Assert.All(hosts, host => Assert.Equal("yes", host.Kept()));
    }

    private static void Import(OperatorFolder folder, LabHost host)
        => folder.Succeed($"Import-EtcdCluster {OperatorFolder.SshTarget(host)} -Name prod | Export-EtcdTopology ./etcd.yaml");

    private static EtcdClusterStatus Status(OperatorFolder folder, string parameters = "")
    {
        string shown = folder.Succeed($"($status = T | Get-EtcdCluster {parameters}) | Out-String -Width 200").Text();
        TestContext.Current.TestOutputHelper?.WriteLine(shown);
        return folder.Succeed("$status").As<EtcdClusterStatus>().Single();
    }
}
