using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Tests.Host.DataDirectory;

namespace EtcdHa.Core.Tests.Features.Backup;

public sealed class BackupScheduleTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddYears(56);

    [Theory]
    [InlineData("Ok Ok Ok", 11, EtcdBackupScheduleState.Ok)]
    [InlineData("Ok Ok Ok", 13, EtcdBackupScheduleState.Stale)]
    [InlineData("Ok Ok Ok", -13, EtcdBackupScheduleState.Stale)] // A wrong clock has dated the backup in the future.
    [InlineData("Ok Ok Ok", null, EtcdBackupScheduleState.Stale)]
    [InlineData("Ok Unknown Ok", 11, EtcdBackupScheduleState.Unknown)]
    [InlineData("Ok Unknown Ok", 13, EtcdBackupScheduleState.Unknown)]
    [InlineData("Ok Failing Ok", 11, EtcdBackupScheduleState.Failing)]
    [InlineData("Ok Failing Ok", 13, EtcdBackupScheduleState.Stale)]
    [InlineData("Ok Ok Missing", 11, EtcdBackupScheduleState.Missing)]
    [InlineData("Ok Ok Missing", 13, EtcdBackupScheduleState.Missing)]
    public void The_schedule_is_Ok_only_if_all_hosts_are_Ok_and_the_last_backup_is_recent(
        string hosts, int? hoursAgo, EtcdBackupScheduleState state)
    {
        EtcdTopology topology = Samples.Guide();
        var schedule = new EtcdBackupSchedule
        {
            Topology = topology,
            Time = Now,
            Hosts = [.. topology.Members.Zip(
                hosts.Split(' '),
                (m, s) =>
                    new EtcdBackupScheduleHost(m, Enum.Parse<EtcdBackupScheduleState>(s), "why") { Interval = TimeSpan.FromHours(6) })],
        };
        schedule = schedule with
        {
            Hosts =
                [schedule.Hosts[0] with { LastBackup = hoursAgo is { } hours ? Now.AddHours(-hours) : null }, .. schedule.Hosts.Skip(1)],
        };
        Assert.Equal(state, schedule.State);
        Assert.Equal(state == EtcdBackupScheduleState.Ok, schedule.Reason.Length == 0);
    }

    [Integration]
    [Theory]
    [InlineData(15, 0, "*:00,15,30,45:00 UTC")]
    [InlineData(30, 4.5, "*:04,34:30 UTC")]
    [InlineData(60, 20, "00,01,02,03,04,05,06,07,08,09,10,11,12,13,14,15,16,17,18,19,20,21,22,23:20:00 UTC")]
    [InlineData(480, 160, "02,10,18:40:00 UTC")]
    [InlineData(1440, 960, "16:00:00 UTC")]
    public void The_backup_times_of_a_host_form_a_valid_systemd_calendar_expression(
        int intervalMinutes, double turnMinutes, string calendar)
    {
        Assert.Equal(calendar, BackupUnits.Calendar(TimeSpan.FromMinutes(intervalMinutes), TimeSpan.FromMinutes(turnMinutes)));
        Assert.SkipUnless(File.Exists("/usr/bin/systemd-analyze"), "systemd is not installed");
        Assert.Equal(0, TestHost.Run("systemd-analyze", "calendar", calendar));
    }

    [Integration]
    [Fact]
    public async Task A_host_that_cannot_be_queried_is_Unknown_with_a_reason()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync(2);
        cluster["infra1"].Install("systemctl", "exit 1");
        EtcdBackupSchedule schedule = await BackupSchedule.ObserveAsync(
            cluster.Topology, cluster.Hosts, TimeProvider.System, TestContext.Current.CancellationToken);
        Assert.Equal([EtcdBackupScheduleState.Missing, EtcdBackupScheduleState.Unknown], schedule.Hosts.Select(h => h.State));
        Assert.Contains("infra1: ", schedule.Reason, StringComparison.Ordinal);
    }

    [Integration]
    [Fact]
    public async Task Backups_of_an_earlier_cluster_on_the_same_host_do_not_count()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        string wal = cluster.Topology.DataDir + "/member/wal/0.wal";
        cluster.Host.Write(wal, "");
        File.WriteAllBytes(cluster.Host[wal], WalBytes.Head);
        cluster.Host.Write($"{BackupScript.Folder}/c-2026-12-23T080000Z-r2.db", "old");
        Assert.Null((await ObserveAsync()).LastBackup);
        cluster.Host.Write($"{BackupScript.Folder}/{EtcdIds.Hex(WalBytes.Ids.ClusterId)}-2025-12-23T080000Z-r1.db", "new");
        Assert.Equal(2025, (await ObserveAsync()).LastBackup?.Year);

        Task<EtcdBackupSchedule> ObserveAsync()
            => BackupSchedule.ObserveAsync(cluster.Topology, cluster.Hosts, TimeProvider.System, TestContext.Current.CancellationToken);
    }
}
