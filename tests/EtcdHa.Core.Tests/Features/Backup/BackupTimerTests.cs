using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Host;

namespace EtcdHa.Core.Tests.Features.Backup;

[Integration]
public sealed class BackupTimerTests
{
    private static readonly EtcdBackupScheduleSettings Schedule = new() { Interval = TimeSpan.FromHours(12), KeepLast = 5 };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_stopped_or_deleted_timer_is_drift_and_an_install_restores_it_without_a_disruption()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        cluster.Host.EmulateBackupTimer();
        cluster.Topology = cluster.Topology with { BackupSchedule = Schedule };
        cluster.Topology = (await cluster.RunAsync(await cluster.PlanAsync())).Topology;
        cluster.StartEtcd("infra0");
        cluster.Host.StopBackupTimer();
        Assert.Equal([BackupUnits.Timer], await DriftAsync());
        File.Delete(cluster.Host[BackupUnits.TimerPath]);
        Assert.Equal([BackupUnits.TimerPath, BackupUnits.Timer], await DriftAsync());

        EtcdPlan plan = await cluster.PlanAsync();
        Assert.DoesNotContain(plan.Steps, step => step.IsDisruptive);
        await cluster.RunAsync(plan);

        Assert.Empty(await DriftAsync());
        Assert.Equal(
            Schedule.Interval, (await BackupSchedule.ObserveAsync(cluster.Topology, cluster.Hosts, TimeProvider.System, Token)).Interval);

        async Task<IEnumerable<string>> DriftAsync()
            => (await new ClusterComparer(cluster.Context()) { SkipsMembers = true }.CompareAsync(cluster.Request(), Token))
                .Where(row => row.Kind == EtcdDifferenceKind.BackupSchedule).Select(row => row.Target);
    }

    [Fact]
    public async Task A_schedule_whose_backups_cannot_be_listed_is_unknown_instead_of_stale()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        cluster.Host.EmulateBackupTimer();
        cluster.Topology = cluster.Topology with { BackupSchedule = Schedule };
        cluster.Topology = (await cluster.RunAsync(await cluster.PlanAsync())).Topology;
        cluster.Host.FailLookups(BackupScript.Folder + "/c-2026-12-23T080000Z-r2.db");

        EtcdBackupSchedule status = await BackupSchedule.ObserveAsync(cluster.Topology, cluster.Hosts, TimeProvider.System, Token);

        Assert.Equal(EtcdBackupScheduleState.Unknown, status.State);
    }

    // If another operator registered the schedule, only the hosts have it.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_new_host_gets_the_schedule_of_the_topology_or_else_of_most_hosts(bool isInTopology)
    {
        await using TestCluster cluster = await TestCluster.CreateAsync(3);
        await using ClusterHosts hosts = cluster.Connections();
        hosts.Begin(TestHost.RunOf("20261126T104227Z-00000002"));
        foreach (TestHost host in cluster.Topology.Members.Select(m => cluster[m.Name]))
        {
            Directory.CreateDirectory(host["/etc/systemd/system"]);
            host.EmulateBackupTimer();
        }

        var backups = new BackupSchedule(cluster.Context(hosts));
        EtcdTopology scheduled = await backups.RegisterAsync([.. cluster.Topology.Members.Take(2)], Schedule, Token);
        Assert.Empty(cluster.Failures);
        EtcdTopology known = isInTopology ? scheduled : cluster.Topology;
        TopologyRecorder.WriteStaged(known, cluster.StagingPath);

        EtcdTopology synced = await backups.SyncAsync(known, known.Members, Token);

        Assert.Equal((Schedule, Schedule), (synced.BackupSchedule, StagedTopology.Read(cluster.StagingPath).BackupSchedule));
        BackupTimerState added = await cluster["infra2"].Session.QueryAsync(BackupTimerState.Query(known, known.Members[2]), Token);
        Assert.Equal((true, Schedule), (added.IsEnabled, added.Settings));
    }

    // Not every host takes backups, so the only recent backup can be on the host that left.
    [Theory]
    [InlineData(null, 1)]
    [InlineData(13, 1)]
    [InlineData(11, 0)]
    public async Task A_membership_change_takes_a_backup_if_the_remaining_hosts_have_no_recent_one(int? ageInHours, int started)
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        await using ClusterHosts hosts = cluster.Connections();
        hosts.Begin(TestHost.RunOf("20261126T104227Z-00000002"));
        Directory.CreateDirectory(cluster.Host["/etc/systemd/system"]);
        cluster.Host.EmulateBackupTimer();
        if (ageInHours is { } age)
        {
            cluster.Host.Write(
                FormattableString.Invariant($"{BackupScript.Folder}/1f-{DateTime.UtcNow.AddHours(-age):yyyy-MM-dd'T'HHmmss}Z-r7.db"), "");
        }

        EtcdTopology scheduled = cluster.Topology with { BackupSchedule = Schedule };
        await new BackupSchedule(cluster.Context(hosts).With(scheduled)).SyncAsync(scheduled, scheduled.Members, Token);

        Assert.Equal(started, cluster.Host.BackupsStarted());
    }
}
