using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Rescue;

/// <summary>The commands check the other members by themselves, so that a wrong answer or an outdated topology does no harm.</summary>
[Collection<OwnCluster>]
public sealed class SurvivorTests(OwnClusters clusters)
{
    private static readonly RescueCase AllWiped = new("", Shape.ThreeStacked, Fault.WipedData, [2, 1, 0], From: 2, Snapshot: true);

    [LabFact]
    public void A_restore_of_a_guessed_member_list_is_refused_while_its_peers_run_or_are_silent()
    {
        RescueCase row = new("", Shape.ThreeStacked, Fault.DamagedDatabase, [0], From: 0, Snapshot: true);
        using var cluster = new RescueCluster(row);
        Happen(row, cluster);
        LabHost[] peers = [.. cluster.Hosts.Skip(1)];
        using var folder = OperatorFolder.Empty(cluster.Root + "/operator");
        string restore;
        using (Faults.WithoutEtcdPorts(peers[0]))
        using (Faults.WithoutEtcdPorts(peers[1]))
        {
            folder.Succeed($"Import-EtcdCluster {OperatorFolder.SshTarget(cluster.Hosts[0])} -Name prod | Export-EtcdTopology ./etcd.yaml");
            restore = folder.Succeed($"T | Get-EtcdCluster -BackupPath '{cluster.Root}'").As<EtcdClusterStatus>().Single().NextSteps
                .First(step => step.Condition.HasFlag(EtcdActionCondition.NoOtherMemberExists)).Command;
            int lost = restore.IndexOf("-LostMember", StringComparison.Ordinal);
            int confirmation = restore.IndexOf("-ConfirmMemberList", StringComparison.Ordinal);

            Assert.Equal("RestoreMemberListGuessed", folder.ErrorOf(restore.Remove(confirmation, "-ConfirmMemberList".Length)));
            Assert.Equal("RestorePeerSilent", folder.ErrorOf(restore[..lost] + restore[confirmation..]));
        }

        Assert.Single(LabClock.Poll(60, new Witness(cluster).HealthyClusters, found => found.Count == 1));
        System.Management.Automation.ErrorRecord refusal = folder.Run(restore).Errors[0];
        Assert.StartsWith("RestoreOriginalRunning,", refusal.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Contains("Repair-EtcdMember", refusal.ErrorDetails.RecommendedAction, StringComparison.Ordinal);
    }

    [LabFact]
    public void A_refresh_keeps_both_sides_of_a_split()
    {
        RescueCase row = new("", Shape.ThreeStacked, Fault.RestoreByHand, [0], From: 0, Snapshot: true);
        using var cluster = new RescueCluster(row);
        Happen(row, cluster);
        using var folder = OperatorFolder.Import(cluster.Root + "/operator", "");

        // The topology has the ID of the side that lists one member, which etcdutl gives to data without cluster flags.
        folder.Succeed("""
            foreach ($file in 'etcd.yaml', 'etcd-staging/topology.yaml') {
                (Get-Content $file) -replace '^clusterId: .*', 'clusterId: cdf818194e3a8c32' | Set-Content $file
            }
            T | Import-EtcdCluster -Refresh
            """);

        EtcdClusterStatus status = folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single();
        Assert.Equal(3, status.Topology.Members.Count);
        Assert.Contains(status.Findings, finding => finding.Id == EtcdFindingId.SeparateClusters);
    }

    [LabFact]
    public void A_refresh_keeps_wiped_nodes_beside_a_first_node_that_has_started_again_until_the_list_is_confirmed()
    {
        using var cluster = new RescueCluster(AllWiped);
        using OperatorFolder folder = ImportAndWipeAll(cluster);

        // A colleague has only the topology.
        folder.Succeed("Remove-Item etcd-staging -Recurse -Force; T | Import-EtcdCluster -Refresh");

        EtcdClusterStatus status = folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single();
        Assert.Equal(3, status.Topology.Members.Count);
        Assert.Contains(status.Findings, finding => finding.Id == EtcdFindingId.ClusterDataLost);
        folder.Succeed(status.NextSteps.First(step => step.Condition == EtcdActionCondition.PresentDataIsWanted).Command);
        Assert.Equal(1, folder.Succeed("(T).Members.Count").As<int>().Single());
    }

    [LabFact]
    public void After_all_nodes_were_wiped_the_advised_restore_works_despite_a_dead_node_a_refresh_and_a_new_backup()
    {
        using var cluster = new RescueCluster(AllWiped);
        using OperatorFolder folder = ImportAndWipeAll(cluster);
        cluster.Destroy(cluster.Hosts[2]);
        folder.Succeed($"T | Import-EtcdCluster -Refresh; T | Backup-EtcdCluster -Path '{cluster.Root}'");

        EtcdClusterStatus status = folder.Succeed($"T | Get-EtcdCluster -BackupPath '{cluster.Root}'").As<EtcdClusterStatus>().Single();
        EtcdAction restore = status.NextSteps.First(
            step => step.Kind == EtcdActionKind.Restore && step.Condition.HasFlag(EtcdActionCondition.EarlierDataIsWanted));
        Assert.Contains($"{cluster.Root}/snapshot.db", restore.Command, StringComparison.Ordinal);
        folder.Succeed(restore.Command);

        Assert.Equal(2, Assert.Single(new Witness(cluster).HealthyClusters()).Count);
    }

    [LabFact]
    public void A_member_that_answers_under_its_name_from_another_host_shows_that_the_topology_is_outdated()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(4);
        string root = clusters.Reset();
        string names = string.Concat(hosts.Take(3).Select(host => $"{host.Address} {host}.etcd.test\n"));
        IDisposable[] entries = [.. hosts.Select(host => host.Inject($"printf '{names}' >> /etc/hosts", RemoveNames))];
        try
        {
            using var folder = OperatorFolder.Create(root + "/operator");
            folder.Succeed("""
                (Get-Content etcd.yaml) -replace '^(\s*)- name: (infra\d)$', "`$0`n`$1  dnsName: `$2.etcd.test" | Set-Content etcd.yaml
                Add-Content etcd.yaml 'throughSsh: true'
                T | Install-EtcdCluster
                """);

            // A colleague's topology still has the host that the member had before.
            string current = File.ReadAllText(folder.TopologyFile);
            File.WriteAllText(folder.TopologyFile, current.Replace(hosts[2].Address, hosts[3].Address, StringComparison.Ordinal));

            Assert.Equal("LocalStateStale", folder.ErrorOf("T | Install-EtcdKubeletService -Member infra2"));
            folder.Succeed(Outages.KubernetesOperator.ReadStatus(folder).NextSteps[0].Command);
            Assert.Equal(hosts[2].Address, folder.Succeed("(T).Members[2].Address").As<string>().Single());
            Assert.Equal(EtcdClusterState.Ok, folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single().State);
        }
        finally
        {
            Array.ForEach(entries, entry => entry.Dispose());
        }
    }

    private static string RemoveNames => "kept=$(grep -v etcd.test /etc/hosts); echo \"$kept\" > /etc/hosts";

    private OperatorFolder ImportAndWipeAll(RescueCluster cluster)
    {
        cluster.Build(clusters);
        var folder = OperatorFolder.Import(cluster.Root + "/operator", "");
        var witness = new Witness(cluster);
        new Incident(AllWiped, cluster, witness).Happen();
        Assert.Single(LabClock.Poll(60, witness.HealthyClusters, found => found.Count == 1));
        return folder;
    }

    private void Happen(RescueCase row, RescueCluster cluster)
    {
        cluster.Build(clusters);
        new Incident(row, cluster, new Witness(cluster)).Happen();
    }
}
