using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Restore;

/// <summary>Clusters that share hosts, member names and a backup folder.</summary>
[Collection<OwnCluster>]
public sealed class ClusterIdentityTests(OwnClusters clusters)
{
    private const string Name = "-ClusterName \"$(T)\"";

    [LabFact]
    public void The_files_of_a_drill_never_reach_the_cluster_that_has_reused_its_host()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(5);
        using var home = new OpenSshHome();
        using var folder = OperatorFolder.Build(clusters.Reset());
        hosts[0].Ctl("ctl put kept yes");
        folder.Succeed($"""
            T | Backup-EtcdCluster ./backups
            New-EtcdDrillCluster -BackupPath ./backups {Name} -Name drill -Address infra0={hosts[3].Address}
            $drill = Backup-EtcdCluster ./drill/etcd.yaml ./backups
            Uninstall-EtcdCluster ./drill/etcd.yaml
            T | Stop-EtcdMember -Member infra0
            T | Repair-EtcdMember -Member infra0 -Address {hosts[3].Address}
            """);

        Assert.Equal("HostBelongsToOtherCluster", folder.ErrorOf("Uninstall-EtcdCluster ./drill/etcd.yaml"));
        Assert.Equal("RefreshClusterNotFound", folder.ErrorOf("Import-EtcdTopology ./drill/etcd.yaml | Import-EtcdCluster -Refresh"));
        Assert.Equal("RestoreSourceForeign", folder.ErrorOf($"T | Restore-EtcdCluster -BackupPath $drill.Path {Name} -Rollback"));
        Assert.Equal(
            EtcdClusterState.Ok, folder.Succeed("T | Get-EtcdCluster -BackupPath ./backups").As<EtcdClusterStatus>().Single().State);
    }

    [LabFact]
    public void After_an_undone_rollback_a_folder_stands_for_the_data_from_before_that_rollback()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using var folder = OperatorFolder.Build(clusters.Reset());
        folder.Succeed("$early = T | Backup-EtcdCluster ./backups");
        hosts[0].Ctl("ctl put kept yes");
        folder.Succeed($"""
            T | Backup-EtcdCluster ./backups
            T | Restore-EtcdCluster -BackupPath $early.Path -Rollback {Name}
            T | Restore-EtcdCluster -BackupPath (Get-Item etcd-staging/snapshot-*.db).FullName -Rollback {Name}
            """);

        MemberData.LoseHost([.. hosts]);
        folder.Succeed($"T | Restore-EtcdCluster -BackupPath ./backups {Name}");

        Assert.Equal("yes", hosts[0].Kept());
    }

    [LabFact]
    [Integration]
    public void A_break_that_the_status_has_shown_stays_after_the_revision_has_caught_up()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using var folder = OperatorFolder.Build(clusters.Reset());
        MemberData.WhileStopped(hosts, "cp -a /var/lib/etcd/member /var/lib/etcd/earlier");
        folder.Succeed("T | Test-EtcdClusterHealth -Wait");
        hosts[0].Ctl("for i in $(seq 5); do ctl put later $i; done");
        folder.Succeed("T | Backup-EtcdCluster ./backups");
        MemberData.WhileStopped(hosts, "cd /var/lib/etcd; rm -r member; mv earlier member");
        folder.Succeed("T | Test-EtcdClusterHealth -Wait");
        Assert.True(HasBreak());

        hosts[0].Ctl("for i in $(seq 10); do ctl put new $i; done");
        Assert.True(HasBreak());

        folder.Succeed($"T | Confirm-EtcdClusterData {Name}");
        Assert.False(HasBreak());

        bool HasBreak() => folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single().Findings
            .Any(finding => finding.Id == EtcdFindingId.ClusterDataLost);
    }

    [LabFact]
    public void The_best_scheduled_backup_has_the_data_that_the_operator_has_kept()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using var folder = OperatorFolder.Build(clusters.Reset());
        MemberData.WhileStopped(hosts, "cp -a /var/lib/etcd/member /var/lib/etcd/earlier");
        folder.Succeed("T | Test-EtcdClusterHealth -Wait");
        hosts[0].Ctl("for i in $(seq 20); do ctl put given-up $i; done");
        folder.Succeed("T | Register-EtcdBackupSchedule");
        MemberData.WhileStopped(hosts, "cd /var/lib/etcd; rm -r member; mv earlier member");
        folder.Succeed("T | Test-EtcdClusterHealth -Wait");

        folder.Succeed($"T | Confirm-EtcdClusterData {Name}");

        long[] revisions = [.. folder.Succeed("(T | Get-EtcdBackup).Revision").As<long>()];
        Assert.InRange(revisions[0], 1, 10);
        Assert.Contains(revisions, revision => revision > 20);
    }

    [LabFact]
    public void Two_operators_get_the_same_UID_and_it_survives_a_restore_from_the_last_member_with_data()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using var folder = OperatorFolder.Build(clusters.Reset());
        using var colleague = OperatorFolder.Import(folder.Path + "-colleague", options: "");
        string uid = Uid(folder);
        Assert.All(hosts, host => host.Root($"grep -q state=existing {MemberData.Manifest}"));
        hosts[0].Ctl("ctl put kept yes");
        folder.Succeed("T | Stop-EtcdMember -Member infra0");

        // The other two start empty, and write more than infra0 has.
        MemberData.StartEmpty(hosts[1], hosts[2]);
        hosts[1].Ctl("for i in $(seq 30); do ctl put new $i; done");
        EtcdClusterStatus status = folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single();
        Assert.Contains(status.Findings, f => f.Id == EtcdFindingId.ClusterDataLost);

        folder.Succeed($"T | Restore-EtcdCluster -FromMember infra0 -Rollback {Name}");
        colleague.Succeed("T | Import-EtcdCluster -Refresh");

        Assert.All(hosts, host => Assert.Equal("yes", host.Kept()));
        Assert.Equal((uid, uid, uid), (Uid(folder), Uid(colleague), hosts[2].Ctl("ctl get /etcdha/cluster-uid --print-value-only")));
        Assert.Equal(EtcdClusterState.Ok, folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single().State);
    }

    [LabFact]
    public void A_cluster_restored_by_hand_from_the_snapshot_of_another_keeps_its_own_UID()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        string root = clusters.Reset();
        using var prod = OperatorFolder.Build(root + "/prod", $"p0={hosts[1].Address}");
        using var test = OperatorFolder.Create(root + "/test", $"t0={hosts[0].Address}");
        test.StartAsInGuide();
        string snapshot = prod.Succeed("(T | Backup-EtcdCluster ../backups).Path").As<string>().Single();
        hosts[0].Root($"""
            echo {Convert.ToBase64String(File.ReadAllBytes(snapshot))} | base64 -d > /var/lib/etcd/s.db
            podman exec etcd-etcd etcdutl snapshot restore /var/lib/etcd/s.db --data-dir /var/lib/etcd/new --name t0 --bump-revision 1000 \
                --mark-compacted --initial-cluster t0=https://{hosts[0].Address}:2380 \
                --initial-advertise-peer-urls https://{hosts[0].Address}:2380
            """);
        MemberData.WhileStopped([hosts[0]], "cd /var/lib/etcd; rm -r member; mv new/member .; rm -r new s.db");
        hosts[0].Ctl("for try in $(seq 200); do ctl put test 1 && exit; sleep 0.3; done; exit 1");

        using var imported = OperatorFolder.Import(root + "/imported");
        imported.Succeed("$null = T | Import-EtcdCluster -Refresh; T | Backup-EtcdCluster ../backups");

        // The advice quotes a UID that starts with a digit.
        Assert.Matches($"-SourceCluster '?{Uid(prod)}", imported.ImportWarnings);
        Assert.NotEqual(Uid(prod), Uid(imported));
        Assert.DoesNotContain(Status(prod, "-BackupPath ../backups").Findings, f => f.Id == EtcdFindingId.ClusterDataLost);
    }

    [LabFact]
    public void A_safety_snapshot_survives_a_data_loss_and_is_the_advised_restore_source()
    {
        LabHost[] hosts = [.. LabEnvironment.Hosts()];
        using var folder = OperatorFolder.BuildByGuide(clusters.Reset());
        folder.Succeed("T | Backup-EtcdCluster ./backups");
        hosts[0].Ctl("ctl put kept yes");
        Repair();
        string snapshot = Directory.GetFiles(folder.Staging, "snapshot-*.db").Single();
        Assert.Equal("DataLossNotFound", folder.ErrorOf("T | Confirm-EtcdClusterData -ClusterName \"$(T)\" -BackupPath ./backups"));

        // Three later snapshots would be enough to push the first one out.
        File.Copy(snapshot, $"{folder.Staging}/snapshot-20990101T000000Z.db");
        File.Copy(snapshot, $"{folder.Staging}/snapshot-20990102T000000Z.db");
        MemberData.StartEmpty(hosts);
        Repair();

        Assert.True(File.Exists(snapshot));
        folder.Succeed(FirstForEarlierData(Status(folder, "-BackupPath ./backups")).Command);
        Assert.All(hosts, host => Assert.Equal("yes", host.Kept()));

        void Repair() => folder.Succeed("T | Stop-EtcdMember -Member infra2; T | Repair-EtcdMember -Member infra2");
    }

    [LabFact]
    [Integration]
    public void A_peer_without_a_valid_URL_stops_a_restore_until_it_is_declared_lost()
    {
        const string Restore = "T | Restore-EtcdCluster -BackupPath ./backups -ClusterName infra0 -Rollback";
        LabHost[] hosts = [.. LabEnvironment.Hosts()];
        using var folder = OperatorFolder.Build(clusters.Reset(), $"infra0={hosts[0].Address}");
        hosts[0].Ctl("ctl put kept yes");
        hosts[0].Ctl($"ctl member add other --learner --peer-urls=https://{hosts[1].Address}:99999");
        folder.Succeed("T | Backup-EtcdCluster ./backups");
        MemberData.LoseHost(hosts[..1]);

        var refusal = (EtcdHaException)folder.Run(Restore).Errors[0].Exception;
        Assert.Equal(EtcdError.RestorePeerSilent, refusal.Id);
        string lost = $"-LostMember 'https://{hosts[1].Address}:99999'";
        Assert.Contains(lost, refusal.RecommendedAction, StringComparison.Ordinal);
        folder.Succeed($"{Restore} {lost}");

        Assert.Equal("yes", hosts[0].Kept());
    }

    [LabFact]
    public void The_backup_of_a_rehearsal_with_the_same_UID_is_only_a_note_in_production()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        string root = clusters.Reset();
        using var home = new OpenSshHome();
        using var prod = OperatorFolder.Build(root + "/prod", $"infra0={hosts[0].Address}");
        prod.Succeed("T | Backup-EtcdCluster ../backups");
        using (Faults.WithoutRoute(hosts[0]))
        using (Faults.WithoutEtcdPorts(hosts[0]))
        {
            using var rehearsal = OperatorFolder.Empty(root + "/rehearsal");
            string rebuild = $"Restore-EtcdCluster -BackupPath ../backups -ClusterName infra0 -Address infra0={hosts[1].Address}";
            Assert.Equal("RestorePeerSilent", rehearsal.ErrorOf(rebuild));
            rehearsal.Succeed($"{rebuild} -LostMember {hosts[0].Address}; T | Backup-EtcdCluster ../backups");
        }

        hosts[0].Ctl("ctl put kept yes");
        prod.Succeed("T | Backup-EtcdCluster ../backups; Remove-EtcdBackup ../backups -KeepLast 1");
        EtcdClusterStatus status = Status(prod, "-BackupPath ../backups");
        prod.Succeed("T | Restore-EtcdCluster -BackupPath ../backups -ClusterName infra0 -Rollback");

        Assert.Contains(status.Findings, f => f is { Id: EtcdFindingId.BackupOfCopy, IsProblem: false });
        Assert.DoesNotContain(status.Findings, f => f.Id == EtcdFindingId.ClusterDataLost);
        Assert.Equal("yes", hosts[0].Kept());
    }

    // Shortened from seed 729820129 of the sequence test.
    [LabFact]
    public void After_an_empty_bootstrap_the_advice_restores_from_a_survivor_that_is_not_in_the_member_list()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(5);
        using var folder = OperatorFolder.BuildByGuide(clusters.Reset());
        using OperatorFolder colleague = folder.Copy("-colleague");
        folder.Succeed($"T | Stop-EtcdMember -Member infra0; T | Repair-EtcdMember -Member infra0 -Address {hosts[3].Address}");
        hosts[3].Ctl("ctl put kept yes");
        hosts[3].Root("systemctl stop kubelet; pkill -x etcd; while pgrep -x etcd; do sleep 0.1; done");
        MemberData.StartEmpty(hosts[1], hosts[2]);

        hosts[3].Root(string.Join(" && ", ShellAdvice.CommandsIn(FirstForEarlierData(Status(folder, "")).Description)));
        string advice = FirstForEarlierData(Status(folder, "")).Command;
        colleague.Succeed(Status(colleague, "").NextSteps[0].Command);
        folder.Succeed(advice);

        Assert.Contains("-FromMember infra0", advice, StringComparison.Ordinal);
        Assert.Contains(hosts[3].Address, File.ReadAllText(colleague.TopologyFile), StringComparison.Ordinal);
        Assert.All(hosts.Take(1..4), host => Assert.Equal("yes", host.Kept()));
    }

    private static EtcdClusterStatus Status(OperatorFolder folder, string options)
        => folder.Succeed($"T | Get-EtcdCluster {options}").As<EtcdClusterStatus>().Single();

    private static EtcdAction FirstForEarlierData(EtcdClusterStatus status)
        => status.NextSteps.First(step => !step.Condition.HasFlag(EtcdActionCondition.PresentDataIsWanted));

    private static string Uid(OperatorFolder folder) => folder.Succeed("(T).ClusterUid").As<string>().Single();
}
