using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Scheduled backups continue on new, replaced and restored hosts.</summary>
[Collection<OwnCluster>]
public sealed class BackupScheduleRecoveryTests(OwnClusters clusters) : IDisposable
{
    // The state of a cluster whose timers were registered before the topology had the field.
    private const string ForgetSchedule = """
        foreach ($path in $file, "$staging/topology.yaml") {
            (Get-Content $path -Raw) -replace 'backupSchedule:\n(  .*\n)*' | Set-Content $path -NoNewline
        }
        """;

    private readonly LabSession _session = new();

    [LabFact]
    public void A_replaced_host_and_an_added_host_get_the_backup_timer()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(5);
        Build();

        // The host that is replaced has the only backup that is left.
        LabHost[] withBackup = [.. hosts.Take(3).Where(host => host.Root("ls /var/lib/etcdha/backups").Length > 0)];
        Assert.Equal(2, withBackup.Length);
        withBackup[1].Root("rm /var/lib/etcdha/backups/*");
        LabHost lost = withBackup[0];
        lost.Root("rm /etc/kubernetes/manifests/etcd.yaml; while pgrep -x etcd; do sleep 0.2; done");
        Run($"Repair-EtcdMember -Member {lost.Name} -Address {hosts[3].Address} -Confirm:$false");
        RequireBackups(hosts: 3);

        _session.Run(ForgetSchedule).RequireNoErrors();
        Run($"Add-EtcdMember infra4={hosts[4].Address} -Confirm:$false");
        RequireBackups(hosts: 4);
    }

    [LabFact]
    public void A_restore_after_an_uninstall_reinstalls_the_timers_and_takes_a_backup()
    {
        Build();
        _session.Set("snapshot", Run("Backup-EtcdCluster \"$staging-backups\"").As<EtcdBackup>().Single().Snapshot.Path);
        _session.Run(ForgetSchedule).RequireNoErrors();

        Run("Uninstall-EtcdCluster -Confirm:$false");
        Run("Restore-EtcdCluster -BackupPath $snapshot -ClusterName 'infra0,infra1,infra2' -Confirm:$false");

        RequireBackups(hosts: 3);
        Assert.Equal(EtcdClusterState.Ok, Run("Get-EtcdCluster").As<EtcdClusterStatus>().Single().State);
    }

    [LabFact]
    public void The_backups_on_the_hosts_are_listed_and_can_be_piped_to_a_download_and_to_a_rollback()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(3);
        Build();
        string folder = Directory.CreateTempSubdirectory().FullName;
        _session.Set("folder", folder);
        const string List = "Set-Location $folder; Get-EtcdBackup $file -StagingPath $staging";
        const string Rollback = $"{List} | Select-Object -First 1 | Restore-EtcdCluster -Rollback -ClusterName infra0,infra1,infra2";
        hosts[0].Ctl("ctl put unwanted 1");

        EtcdScheduledBackup[] listed = [.. Succeed(List).As<EtcdScheduledBackup>()];
        Succeed($"{Rollback} -WhatIf");
        Assert.Contains(_session.HostLines, line => line.Contains(listed[0].BackupPath, StringComparison.Ordinal));
        Succeed($"{List} | Select-Object -First 1 | New-EtcdDrillCluster -ClusterName infra0,infra1,infra2 -Name drill -WhatIf "
            + $"-Address infra0={LabEnvironment.Hosts(5)[3].Address}");

        Assert.Equal(2, listed.Where(backup => backup.IsVerified).DistinctBy(backup => backup.Member).Count());
        Assert.Equal(listed.Max(backup => backup.Time), Run("Get-EtcdCluster").As<EtcdClusterStatus>().Single().LastBackup);
        Assert.Empty(Directory.GetFileSystemEntries(folder));
        Assert.Equal(2, Succeed($"{List} | Copy-EtcdBackup ./copies").As<EtcdBackup>().Count(backup => backup.IsVerified));

        hosts.Single(host => host.Name == listed[1].Member.Name).Root($"truncate -s 4096 {listed[1].Source}");
        Assert.Equal([true, false], Succeed(List).As<EtcdScheduledBackup>().Select(backup => backup.IsVerified));

        LabHost idle = hosts.Single(host => listed.All(backup => backup.Member.Name != host.Name));
        string withDeadHost = $$"""
            $topology = Import-EtcdTopology $file
            $dead = New-EtcdMember {{idle.Name}} {{idle.Address}} -SshTarget 127.0.0.1:1
            $topology.Members = @($topology.Members | Where-Object Name -NE {{idle.Name}}) + $dead
            try { Get-EtcdBackup $topology -StagingPath $staging -ErrorAction Stop | ForEach-Object { 'row' } } catch { 'error' }
            """;
        Assert.Equal(["row", "row", "error"], Succeed(withDeadHost).As<string>());

        Succeed($"{Rollback} -Confirm:$false");
        Assert.Empty(hosts[0].Ctl("ctl get unwanted --command-timeout=30s"));
        Assert.Single(Directory.GetFiles(folder + "/backups", "*.db"));
        _session.Run("Set-Location /; Remove-Item $folder -Recurse -Force").RequireNoErrors();

        ScriptResult Succeed(string script) => _session.Run(script, TimeSpan.FromMinutes(4)).RequireNoErrors();
    }

    public void Dispose() => _session.Dispose();

    private void Build()
    {
        string staging = clusters.Reset();
        _session.Set("staging", staging);
        _session.Set("file", staging + ".yaml");
        _session.Run("Import-EtcdTopology $env:ETCDHA_LAB_TOPOLOGY | Export-EtcdTopology $file").RequireNoErrors();
        Run("Install-EtcdCluster -Confirm:$false");
        Run("Register-EtcdBackupSchedule -Interval 24h -KeepLast 3");
    }

    private void RequireBackups(int hosts)
    {
        EtcdBackupSchedule schedule = Run("Get-EtcdBackupSchedule").As<EtcdBackupSchedule>().Single();
        Assert.Equal((EtcdBackupScheduleState.Ok, ""), (schedule.State, schedule.Reason));
        Assert.Equal(Enumerable.Repeat<TimeSpan?>(TimeSpan.FromHours(24), hosts), schedule.Hosts.Select(h => h.Interval));
        Assert.Equal([3], _session.Run("(Import-EtcdTopology $file).BackupSchedule.KeepLast").As<int>());
        Assert.Empty(Run("Compare-EtcdCluster").Output);
    }

    private ScriptResult Run(string command)
        => _session.Run($"Import-EtcdTopology $file | {command} -StagingPath $staging", TimeSpan.FromMinutes(4)).RequireNoErrors();
}
