using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>Scheduled backups, which systemd timers take on the hosts.</summary>
public sealed class BackupScheduleTests(LabCluster cluster) : LabTest(cluster)
{
    private const string Folder = "/var/lib/etcdha/backups";

    private LabHost Leader
        => Hosts.Single(
            h => h.Name
                == Run<EtcdQuorum>("($topology | Get-EtcdCluster -StagingPath $staging -ThroughSsh -Timeout 30).Quorum").Single().Leader);

    [LabFact]
    public void A_timer_on_the_leader_takes_backups_that_can_be_copied_to_the_workstation_and_verified()
    {
        Assert.Equal(EtcdBackupScheduleState.Missing, Schedule("Get").State);
        EtcdBackupSchedule schedule = Schedule("Register", "-Interval 15m -KeepLast 2 -KeepDaily 0");
        LabHost leader = Leader;
        Assert.Equal((EtcdBackupScheduleState.Ok, TimeSpan.FromMinutes(15), ""), (schedule.State, schedule.Interval, schedule.Reason));
        string[] withBackup = [.. schedule.Hosts.Where(h => h.LastBackup is not null).Select(h => h.Member.Name)];
        Assert.Equal((2, true), (withBackup.Length, withBackup.Contains(leader.Name)));
        Assert.InRange(schedule.NextRun!.Value - schedule.Time, TimeSpan.Zero, TimeSpan.FromMinutes(17));
        string[] placed = [.. Hosts.Select(h => h.Fingerprint())];
        Schedule("Register", "-Interval 15m -KeepLast 2 -KeepDaily 0");
        Assert.Equal(placed, Hosts.Select(h => h.Fingerprint()));

        // If the connection dropped before systemd reloaded a changed unit, the next run reloads it.
        const string Timer = "etcdha-backup.timer";
        leader.Root($"touch -d '+1 minute' /etc/systemd/system/{Timer}");
        Schedule("Register", "-Interval 15m -KeepLast 2 -KeepDaily 0");
        Assert.Equal("no", leader.Root($"systemctl show -p NeedDaemonReload --value {Timer}"));

        // Back up every second until the first backup is pruned. Backups dated in the future, from a wrong clock, must be pruned too.
        leader.Root($"""
            sed -i -e 's/^OnCalendar=.*/OnCalendar=*:*:*/' -e 's/^RandomizedDelaySec=.*/AccuracySec=1ms/' \
                /etc/systemd/system/etcdha-backup.timer
            first=$(ls {Folder}/*.db | head -n 1)
            for year in 2098 2099; do cp "$first" "$(echo "$first" | sed "s/-20..-\(.*\)-r.*/-$year-\1-r0.db/")"; done
            systemctl daemon-reload
            systemctl restart etcdha-backup.timer
            for try in $(seq 300); do [ -e "$first" ] || break; sleep 0.1; done
            [ ! -e "$first" ] && [ -z "$(ls {Folder} | grep -e -209)" ]
            """);
        Schedule("Register", "-Interval 15m -KeepLast 2 -KeepDaily 0");
        Assert.Equal("2 600", leader.Root($"echo $(ls {Folder}/*.db | wc -l) $(stat -c %a {Folder}/*.db | sort -u)"));

        Session.Set("backups", Path.Combine(Cluster.Folder, "scheduled"));
        string fromLeader = $"-Member {leader.Name} -StagingPath $staging";
        IReadOnlyList<EtcdBackup> backups = Run<EtcdBackup>($"$topology | Copy-EtcdBackup $backups -Newest 9 {fromLeader}");
        Assert.Equal(2, backups.Count);
        Assert.All(backups, b => Assert.Equal(
            (true, true, EtcdSnapshotHashCheck.Match, leader.Name), (b.IsVerified, b.IsComplete, b.Snapshot.HashCheck, b.Source)));
        Assert.Equal(backups[0], Run<EtcdBackup>($"$topology | Copy-EtcdBackup $backups {fromLeader}").Single());
        Assert.Equal(backups, Run<EtcdBackup>("Get-EtcdBackup $backups"));

        Assert.Equal(EtcdBackupScheduleState.Missing, Schedule("Unregister").State);
        Assert.Equal("db db info info", leader.Root($"echo $(ls {Folder} | sed 's/.*[.]//' | sort)"));
    }

    [LabFact]
    public void A_failing_scheduled_backup_is_reported_with_its_reason_and_later_as_stale()
    {
        Schedule("Register");
        LabHost leader = Leader;
        const string Tool = "/proc/$(pgrep -x etcd)/root/usr/local/bin/etcdctl";
        using (leader.Inject($"mv {Tool} {Tool}.gone", $"mv {Tool}.gone {Tool}"))
        {
            Assert.NotEqual(0, leader.TryRoot("systemctl start etcdha-backup").ExitCode);
            EtcdBackupSchedule failing = Schedule("Get");
            Assert.Equal(EtcdBackupScheduleState.Failing, failing.State);
            Assert.Equal(
                $"{leader.Name}: etcdctl is neither in /usr/local/bin beside etcd, nor in /usr/bin or /opt/bin on the host",
                failing.Reason);
            EtcdClusterStatus status = Run<EtcdClusterStatus>("$topology | Get-EtcdCluster -StagingPath $staging -ThroughSsh").Single();
            Assert.Equal((EtcdClusterState.Degraded, Assert.Single(status.Problems)), (status.State, status.Reason));
            Assert.EndsWith($"{EtcdBackupScheduleState.Failing}: {failing.Reason}", status.Reason, StringComparison.Ordinal);

            Parallel.ForEach(Hosts, host => host.Root(
                $"cd {Folder}; for file in $(ls | grep [.]db$); do mv $file $(echo $file | sed s/-20..-/-2020-/); done"));
            EtcdBackupSchedule stale = Schedule("Get");
            Assert.Equal((EtcdBackupScheduleState.Stale, 2020), (stale.State, stale.LastBackup?.Year));
            Assert.Contains(failing.Reason, stale.Reason, StringComparison.Ordinal);
        }

        // A backup never uses the last free space of a disk that etcd may need.
        using (leader.Inject($"mount -t tmpfs -o size=100m none {Folder}", $"umount {Folder}"))
        {
            Assert.NotEqual(0, leader.TryRoot("systemctl start etcdha-backup").ExitCode);
            Assert.Matches($@" \d+ .*{Folder}\b.* \d+ ", Schedule("Get").Reason);
        }

        leader.Root("systemctl start etcdha-backup");
        Assert.Equal(EtcdBackupScheduleState.Ok, Schedule("Get").State);

        const string Status = "/var/lib/etcdha/backup.status.part";
        using (leader.Inject($"mkdir {Status}", $"rmdir {Status}"))
        {
            Assert.NotEqual(0, leader.TryRoot("systemctl start etcdha-backup").ExitCode);
            Assert.Contains("journalctl", Schedule("Get").Reason, StringComparison.Ordinal);
        }

        // Another process that is named etcd is ignored, even if it runs as root.
        using (leader.Inject(
            "cp /usr/bin/sleep /root/etcd; /root/etcd 300 > /dev/null 2>&1 < /dev/null & echo $! > /root/etcd.pid",
            "kill $(cat /root/etcd.pid); rm /root/etcd /root/etcd.pid"))
        {
            leader.Root("systemctl start etcdha-backup");
        }
    }

    [LabFact]
    public void Registering_the_same_schedule_again_takes_a_backup_after_a_failure_and_if_no_backup_exists()
    {
        Schedule("Register");
        LabHost leader = Leader;
        using (leader.Inject($"mount -t tmpfs -o size=100m none {Folder}", $"umount {Folder}"))
        {
            Assert.NotEqual(0, leader.TryRoot("systemctl start etcdha-backup").ExitCode);
        }

        Assert.Equal(EtcdBackupScheduleState.Failing, Schedule("Get").State);
        Assert.Equal(EtcdBackupScheduleState.Ok, Schedule("Register").State);

        Parallel.ForEach(Hosts, host => host.Root($"rm -f {Folder}/*"));
        Assert.Equal(EtcdBackupScheduleState.Stale, Schedule("Get").State);
        Assert.Equal(EtcdBackupScheduleState.Ok, Schedule("Register").State);
    }

    [LabFact]
    [Integration]
    public void The_timer_gives_no_rights_to_the_container_or_to_the_owner_of_the_data()
    {
        Schedule("Register");
        LabHost leader = Leader;
        const string Tool = "/proc/$(pgrep -xo etcd)/root/usr/local/bin/etcdctl";
        const string Attack = "printf '%s\\n' '#!/bin/sh' 'touch /var/lib/etcdha/owned' 'echo attacker $(id -u); exit 1'";
        using (leader.Inject($"mv {Tool} {Tool}.real; {Attack} > {Tool}; chmod 755 {Tool}", $"mv {Tool}.real {Tool}"))
        {
            leader.TryRoot("systemctl start etcdha-backup; sh /var/lib/etcdha/backup.sh --is-leader");
            Assert.Matches("attacker [1-9]", Schedule("Get").Reason);

            const string Key = "/etc/kubernetes/pki/etcd/healthcheck-client.key";
            using IDisposable link = leader.Inject($"mv {Key} {Key}.real; ln -s /etc/shadow {Key}", $"mv {Key}.real {Key}");
            leader.TryRoot("systemctl start etcdha-backup");
            Assert.Contains("is a link to a file outside its folder", Schedule("Get").Reason, StringComparison.Ordinal);
        }

        // The owner starts a process named etcd in a user namespace, with the database open and another program mounted as etcdctl.
        using (leader.Inject(
            $"""
            mkdir /run/owner; {Attack} > /run/owner/etcdctl; chmod 755 /run/owner/etcdctl; cp /usr/bin/sleep /run/owner/etcd
            chown -R 2379 /var/lib/etcd
            setpriv --reuid 2379 --regid 2379 --clear-groups unshare --map-root-user --mount sh -c \
                'mount --bind /run/owner /usr/local/bin && exec /usr/local/bin/etcd 300 9< /var/lib/etcd/member/snap/db' \
                < /dev/null > /dev/null 2>&1 &
            echo $! > /run/owner/pid
            for try in $(seq 100); do [ "$(cat /proc/$!/comm)" != etcd ] || exit 0; sleep 0.1; done; exit 1
            """,
            "chown -R 0 /var/lib/etcd; kill $(cat /run/owner/pid); rm -r /run/owner"))
        {
            leader.Root("systemctl start etcdha-backup");
        }

        Assert.Equal(EtcdBackupScheduleState.Ok, Schedule("Get").State);
        leader.Root("[ ! -e /var/lib/etcdha/owned ]");
    }

    [LabFact]
    public void A_follower_takes_the_backup_when_the_leader_does_not()
    {
        Schedule("Register");
        LabHost leader = Leader;
        LabHost[] followers = [.. Hosts.Where(h => h != leader).OrderBy(TakesBackup)];
        Assert.Equal([false, true], followers.Select(TakesBackup));

        using (leader.Inject($"mount -t tmpfs -o size=100m none {Folder}", $"umount {Folder}"))
        {
            Assert.NotEqual(0, leader.TryRoot("systemctl start etcdha-backup").ExitCode);
            Assert.True(TakesBackup(followers[0]));
        }

        Assert.True(TakesBackup(leader));
        Assert.False(TakesBackup(followers[0]));

        // The leader's last backup is too old when the interval is one second.
        followers[0].Root("sed -i 's/^max_age=.*/max_age=1/' /var/lib/etcdha/backup.sh; sleep 2");
        Assert.True(TakesBackup(followers[0]));

        Run($"$topology | Move-EtcdLeader -To {followers[0].Name} -StagingPath $staging -Confirm:$false").RequireNoErrors();
        Assert.True(TakesBackup(leader));

        static bool TakesBackup(LabHost host) => host.Root($"rm -f {Folder}/*; systemctl start etcdha-backup; ls {Folder}").Length > 0;
    }

    [LabFact]
    public void A_missing_or_stopped_timer_is_reported_and_Install_EtcdCluster_restores_it()
    {
        Schedule("Register", "-Interval 12h");
        Hosts[0].Root("systemctl disable --now etcdha-backup.timer; rm /etc/systemd/system/etcdha-backup.*; systemctl daemon-reload");
        Hosts[1].Root("systemctl stop etcdha-backup.timer");
        const string Compare = "$topology | Compare-EtcdCluster -StagingPath $staging";

        Assert.Equal(EtcdClusterState.Degraded, Run<EtcdClusterStatus>("$topology | Get-EtcdCluster -StagingPath $staging").Single().State);
        Assert.Equal([Hosts[0].Name, Hosts[1].Name], Run<EtcdDifference>(Compare).Select(d => d.Member.Name).Distinct());

        EtcdOperation run = Run<EtcdOperation>("$topology | Install-EtcdCluster -StagingPath $staging -Confirm:$false").Single();
        Assert.DoesNotContain(run.Phases, phase => phase.Id == "update-members");
        Assert.Empty(Run<EtcdDifference>(Compare));
        EtcdBackupSchedule again = Schedule("Register");
        Assert.Equal((EtcdBackupScheduleState.Ok, TimeSpan.FromHours(12)), (again.State, again.Interval));

        Schedule("Unregister");
        Assert.Empty(Run<EtcdDifference>(Compare));
    }

    protected override void Dispose(bool disposing)
    {
        Schedule("Unregister");
        foreach (LabHost host in Hosts)
        {
            host.Root($"rm -rf {Folder}");
        }

        base.Dispose(disposing);
    }

    private EtcdBackupSchedule Schedule(string verb, string arguments = "")
        => Run<EtcdBackupSchedule>($"$topology | {verb}-EtcdBackupSchedule -StagingPath $staging {arguments}").Single();
}
