using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Two operators share a topology file, and each has a staging folder.</summary>
[Collection<OwnCluster>]
public sealed class TeamSettingsTests(OwnClusters clusters)
{
    private const string Install = "T | Install-EtcdCluster -SkipPreflight";
    private const string Setting = "extraArgs: {snapshot-count: '7000'}\n";

    private static LabHost First => LabEnvironment.Hosts()[0];

    private static bool IsApplied => First.Root($"cat {MemberData.Manifest}").Contains("snapshot-count=7000", StringComparison.Ordinal);

    [LabFact]
    public void A_setting_of_a_colleague_is_overwritten_only_by_someone_who_has_seen_it()
    {
        using var colleague = OperatorFolder.Build(clusters.Reset());
        using OperatorFolder own = colleague.Copy("-own");
        string before = File.ReadAllText(own.TopologyFile);
        File.AppendAllText(colleague.TopologyFile, Setting);
        colleague.Succeed(Install);

        Assert.Equal("LocalStateStale", own.ErrorOf(Install));
        Assert.Equal("LocalStateStale", own.ErrorOf("T | Install-EtcdStaticPod"));

        // An import does not bring the setting into a file that lacks it.
        using (OperatorFolder clone = own.Copy("-clone"))
        {
            Directory.Delete(clone.Staging, recursive: true);
            clone.Succeed("Import-EtcdCluster ./etcd.yaml -IncludeCaKey");
            Assert.Equal("LocalStateStale", clone.ErrorOf(Install));
            File.AppendAllText(clone.TopologyFile, Setting.Replace("7000", "6000", StringComparison.Ordinal));
            clone.Succeed($"{Install} -WhatIf");
        }

        // Only a member that is down gets the old topology.
        LabHost last = LabEnvironment.Hosts()[2];
        last.Root($"sed -i 's/snapshot-count=7000/snapshot-count=x/' {MemberData.Manifest}; while pgrep -x etcd; do sleep 0.2; done");
        Assert.Equal("LocalStateStale", own.ErrorOf(Install));
        own.Succeed($"{Install} -Member infra2");
        colleague.Succeed(Install);

        // A recovery goes on.
        MemberData.LoseHost(last);
        own.Succeed("T | Repair-EtcdMember -Member infra2 -SkipSnapshot");
        Assert.Equal("LocalStateStale", own.ErrorOf(Install));
        Assert.True(IsApplied);

        // The colleague's file arrives through git. Reverting it is then an own edit.
        File.AppendAllText(own.TopologyFile, Setting);
        own.Succeed(Install);
        File.WriteAllText(own.TopologyFile, before);
        own.Succeed(Install);
        Assert.False(IsApplied);
        Assert.Equal("LocalStateStale", colleague.ErrorOf(Install));
        colleague.RefreshAsAdvisedBy(Install);
        Assert.Equal(EtcdRunOutcome.Unchanged, colleague.Succeed(Install).As<EtcdOperation>().Single().Outcome);
    }

    [LabFact]
    public void A_recovery_leaves_the_backup_timers_as_they_are_if_the_schedule_of_its_topology_would_be_refused()
    {
        const string Rollback = "T | Restore-EtcdCluster -BackupPath ./backups -ClusterName \"$(T)\" -Rollback";
        using var colleague = OperatorFolder.Build(clusters.Reset());
        colleague.Succeed("T | Register-EtcdBackupSchedule -KeepLast 5; T | Backup-EtcdCluster ./backups");
        using OperatorFolder own = colleague.Copy("-own");
        using OperatorFolder monitor = colleague.Copy("-monitor");
        colleague.Succeed("T | Register-EtcdBackupSchedule -KeepLast 48");
        string script = TimerScript();

        MemberData.LoseHost(LabEnvironment.Hosts()[2]);
        own.Succeed("T | Repair-EtcdMember -Member infra2 -SkipSnapshot");
        Assert.Equal(script, TimerScript());
        Assert.Equal("LocalStateStale", own.ErrorOf(Install));

        string plain = File.ReadAllText(colleague.TopologyFile)
            .Replace("  keepLast: 48\n", "  keepLast: 48\n  copy: {command: 'cp -r $BACKUP_DIR /srv'}\n", StringComparison.Ordinal);
        File.WriteAllText(colleague.TopologyFile, plain);
        Assert.Equal("BackupEncryptionRequired", colleague.ErrorOf(Install));
        ScriptResult rollback = colleague.Succeed(Rollback);
        Assert.Equal(script, TimerScript());
        Assert.Contains(rollback.Warnings, warning => warning.Contains("backup timers", StringComparison.Ordinal));

        // The upgrade step for a monitor.
        Assert.NotEqual("", monitor.ErrorOf("T | Test-EtcdClusterHealth -Wait -Timeout 5"));
        monitor.Succeed("Import-EtcdCluster ./etcd.yaml -Refresh");
        monitor.Succeed("T | Test-EtcdClusterHealth -Wait -Timeout 5");

        static string TimerScript() => First.Sha256("/var/lib/etcdha/backup.sh");
    }

    [LabFact]
    public void Drift_is_corrected_without_a_switch()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        First.Root($"sed -i 's/snapshot-count=10000/snapshot-count=7000/' {MemberData.Manifest}");
        Assert.True(IsApplied);

        folder.Succeed($"T | Test-EtcdClusterHealth -Wait; {Install}");

        Assert.False(IsApplied);
    }

    [LabFact]
    public void A_change_through_an_imported_variable_is_saved_to_the_file_that_it_came_from()
    {
        using var colleague = OperatorFolder.Build(clusters.Reset());
        using OperatorFolder clone = colleague.Copy("-clone");
        Directory.Delete(clone.Staging, recursive: true);

        clone.Succeed("$t = Import-EtcdCluster ./etcd.yaml; Register-EtcdBackupSchedule $t -Interval 1h");

        Assert.Contains("interval: 1h", File.ReadAllText(clone.TopologyFile), StringComparison.Ordinal);
    }
}
