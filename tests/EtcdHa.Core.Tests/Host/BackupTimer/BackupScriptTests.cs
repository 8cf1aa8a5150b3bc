using System.Security.Cryptography;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Tests.Cluster.History;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Host.BackupTimer;

/// <summary>Runs the script of the backup timer against a fake etcdctl. This host's member has the ID 1.</summary>
[Integration]
public sealed class BackupScriptTests
{
    private const int Now = 1_800_000_000;
    private const int Hour = 3600;
    private const string Uid = "00000000-0000-0000-0000-00000000000a";
    private const string SecondKey = "/etcdha/second-backup";
    private const string CaPath = "/etc/kubernetes/pki/etcd/ca.crt";

    private static readonly EtcdBackupScheduleSettings Copying
        = new() { Copy = new() { Command = "mkdir -p /run/offsite && cp -R \"$BACKUP_DIR\"/. /run/offsite" } };

    private static readonly EtcdBackupScheduleSettings NewSchedule = new BackupScheduleEdit { KeepLast = 3 }.ApplyTo(null);

    private string _writes = "";
    private string _api = "";

    // The interval is 6 hours, so a record is recent for 7.5 hours. Another follower has taken the second backup.
    [Theory]
    [InlineData(2, 2, 7 * Hour, false)]
    [InlineData(2, 2, 8 * Hour, true)]
    [InlineData(2, 2, -Hour, true)] // The record is from the future.
    [InlineData(2, 3, Hour, true)] // The record is from the previous leader.
    [InlineData(2, null, 0, true)] // The leader's backup failed.
    [InlineData(0, 2, Hour, true)] // There is no leader.
    [InlineData(1, 1, Hour, true)]
    public async Task A_follower_takes_a_backup_unless_the_current_leader_recorded_a_recent_one(
        int leader, int? recordedBy, int age, bool expected)
    {
        await using TestHost host = await TestHost.CreateAsync();

        int exitCode = await RunAsync(host, leader, recordedBy is null ? "" : $"{recordedBy} {Now - age}");

        Assert.Equal((0, expected), (exitCode, Directory.GetFiles(host[BackupScript.Folder], "*.db").Length == 1));
        Assert.Equal(leader == 1 ? $"put /etcdha/last-backup 1 {Now}\n" : "", _writes);
    }

    // The leader has the ID 2, and has just taken a backup.
    [Theory]
    [InlineData(null, 0, true)]
    [InlineData(1, Hour, true)] // This member stays the second one.
    [InlineData(3, 7 * Hour, false)]
    [InlineData(3, 8 * Hour, true)]
    [InlineData(3, -Hour, true)] // The record is from the future.
    [InlineData(2, Hour, true)] // The second member has become the leader.
    public async Task A_follower_takes_the_second_backup_unless_another_follower_has_a_recent_one(int? takenBy, int age, bool expected)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/run/second", takenBy is null ? "" : $"{takenBy} {Now - age}");

        int exitCode = await RunAsync(host, leader: 2, $"2 {Now - Hour}");

        Assert.Equal((0, expected), (exitCode, (await BackupsAsync(host)).Count == 1));
        Assert.Equal(expected ? $"put --prev-kv {SecondKey} 1 {Now}\n" : "", _writes);
    }

    [Fact]
    public async Task Of_two_followers_that_start_together_only_the_first_takes_the_second_backup()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/run/second", "");
        host.Write("/run/second-meanwhile", $"3 {Now}");

        Assert.Equal(0, await RunAsync(host, leader: 2, $"2 {Now - Hour}"));

        Assert.Empty(await BackupsAsync(host));
    }

    [Fact]
    public async Task A_second_backup_that_fails_leaves_the_task_to_another_follower()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/run/second", "");
        host.Write("/run/save-fails", "");

        Assert.Equal(1, await RunAsync(host, leader: 2, $"2 {Now - Hour}"));

        Assert.EndsWith($"\ndel {SecondKey}\n", _writes, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_second_backup_is_not_copied_to_other_storage_too()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/run/second", "");

        Assert.Equal(0, await RunAsync(host, leader: 2, $"2 {Now - Hour}", Copying));

        Assert.Single(await BackupsAsync(host));
        Assert.False(Directory.Exists(host["/run/offsite"]));
    }

    [Theory]
    [InlineData("3.3.17", "3")]
    [InlineData("3.6.8", "")]
    public async Task Only_an_etcdctl_that_defaults_to_the_v2_API_gets_ETCDCTL_API(string version, string api)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/run/version", version);

        Assert.Equal((0, api), (await RunAsync(host, leader: 1, ""), _api));
    }

    [Fact]
    public async Task A_leader_whose_backup_fails_deletes_its_record()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/run/save-fails", "");

        Assert.Equal(1, await RunAsync(host, leader: 1, $"1 {Now - Hour}"));

        Assert.Equal("del /etcdha/last-backup\n", _writes);
    }

    // The new backup counts as the newest of its day and its week. 2021-01-03 belongs to the ISO week that began on 2020-12-28.
    [Theory]
    [InlineData(1, 0, 0, "")]
    [InlineData(3, 0, 0, "20210105T18 20210105T06")]
    [InlineData(1, 3, 0, "20210105T18 20210104T12")]
    [InlineData(1, 0, 4, "20210105T18 20210103T12 20201201T12")]
    [InlineData(3, 3, 3, "20210105T18 20210105T06 20210104T12 20210103T12")]
    public async Task Retention_keeps_the_last_backups_and_the_newest_of_each_day_and_week(int last, int daily, int weekly, string expected)
    {
        await using TestHost host = await TestHost.CreateAsync();
        string[] hours = ["20201201T12", "20201231T12", "20210103T12", "20210104T12", "20210105T06", "20210105T18"];
        string NameOf(string hour) => $"c-{hour[..4]}-{hour[4..6]}-{hour[6..]}0000Z-r{Array.IndexOf(hours, hour) + 8}.db";
        const string OtherCluster = "d-2019-01-01T000000Z-r1.db";
        foreach (string name in hours.Select(NameOf).Append(OtherCluster))
        {
            host.Write($"{BackupScript.Folder}/{name}", "");
        }

        Assert.Equal(0, await RunAsync(host, leader: 1, "", new() { KeepLast = last, KeepDaily = daily, KeepWeekly = weekly }));

        string[] left = [.. Directory.GetFiles(host[BackupScript.Folder], "*.db").Select(file => Path.GetFileName(file))];
        string created = Assert.Single(left, name => name.EndsWith("-r50.db", StringComparison.Ordinal));
        Assert.Equal(
            expected.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(NameOf).Append(created).Append(OtherCluster).Order(),
            left.Order());
    }

    // Each old backup has 100 MiB. The reserve is 256 MiB, and the database is tiny.
    [Theory]
    [InlineData(2400, "", "1 2 3 4")]
    [InlineData(2250, "", "2 3 4")] // etcd's default quota is 2048 MiB.
    [InlineData(2150, "", "3 4")]
    [InlineData(1000, "", "4")]
    [InlineData(1000, "status", "1 2 3 4")] // The quota is 512 MiB.
    [InlineData(1000, "argument", "1 2 3 4")]
    [InlineData(700, "argument", "2 3 4")]
    public async Task The_oldest_daily_backups_give_way_to_the_quota_of_etcd(int freeMiB, string quotaSource, string expected)
    {
        await using TestHost host = await WithDailyBackupsAsync(NewSchedule, freeMiB);
        host.Write($"/run/quota-in-{quotaSource}", $"{512 << 20}");

        Assert.Equal(0, await RunAsync(host, leader: 1, "", NewSchedule));

        Assert.Equal(expected, DaysLeft(host));
    }

    [Theory]
    [InlineData(300, 0, "1 2 3 4")] // The quota needs no room on this disk.
    [InlineData(100, 0, "3 4")]
    [InlineData(-100, 1, "1 2 3 4")] // The backup would fail anyway.
    public async Task On_a_disk_of_their_own_daily_backups_give_way_only_to_a_new_backup(int freeMiB, int exitCode, string expected)
    {
        await using TestHost host = await WithDailyBackupsAsync(NewSchedule, freeMiB);
        host.Write("/run/own-disk", "");

        Assert.Equal(exitCode, await RunAsync(host, leader: 1, "", NewSchedule));

        Assert.Equal(expected, DaysLeft(host));
    }

    [Fact]
    public async Task A_host_that_no_longer_takes_the_backups_also_leaves_room_for_the_quota()
    {
        await using TestHost host = await WithDailyBackupsAsync(NewSchedule, 1000);

        Assert.Equal(0, await RunAsync(host, leader: 2, $"2 {Now - Hour}", NewSchedule));

        Assert.Equal("4", DaysLeft(host));
    }

    [Theory]
    [InlineData(true, "3 4")] // January 3 ends a week.
    [InlineData(false, "1 2 3 4")]
    public async Task Weekly_backups_and_the_daily_ones_of_an_existing_schedule_do_not_give_way(bool isNew, string expected)
    {
        EtcdBackupScheduleSettings schedule = isNew ? NewSchedule with { KeepWeekly = 4 } : new() { KeepLast = 3, KeepDaily = 7 };
        await using TestHost host = await WithDailyBackupsAsync(schedule, 1000);

        Assert.Equal(0, await RunAsync(host, leader: 1, "", schedule));

        Assert.Equal(expected, DaysLeft(host));
    }

    [Theory]
    [MemberData(nameof(TimelineCases.Names), MemberType = typeof(TimelineCases))]
    public async Task The_timer_finds_the_timeline_prunes_within_it_and_copies_the_backup(string name)
    {
        TimelineCase given = TimelineCases.All[name];
        TimelinePoint member = TimelinePoint.Parse(given.Member);
        TimelinePoint[] earlier = [.. given.Backups.Select(TimelinePoint.Parse)];
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/run/uid", member.HasKey ? Uid : "");
        foreach (TimelinePoint record in given.Records.Select(TimelinePoint.Parse))
        {
            host.Write($"{ClusterRecord.Folder}/{record.ClusterId}", $"{Uid} {record.Revision} {record.Timeline} {Word(record.HasKey)}\n");
        }

        foreach (TimelinePoint backup in earlier)
        {
            string file = $"{BackupScript.Folder}/c-2021-01-01T00000{Array.IndexOf(earlier, backup)}Z-r{backup.Revision}";
            host.Write($"{file}.db", "");
            host.Write($"{file}.info", $"{Uid} {Word(backup.HasLeader)} {Word(backup.HasKey)} {backup.Timeline}\n");
        }

        int exitCode = await RunAsync(host, member.HasLeader ? 1 : 0, "", Copying with { KeepLast = 2 }, member.Revision);

        ScheduledBackup[] left = [.. (await BackupsAsync(host)).OrderBy(backup => backup.Time)];
        EtcdBackup copy = Assert.Single(BackupFiles.FindIn(host["/run/offsite"]));
        Assert.Equal((0, given.Timeline, given.Timeline), (exitCode, left[^1].Timeline.ToString(), copy.Timeline));
        Assert.Equal(given.Deleted, earlier.Select(b => b.Revision).Except(left[..^1].Select(b => b.Revision)).Order());

        static string Word(bool value) => value ? "true" : "false";
    }

    [Fact]
    public async Task After_kubeadm_reset_the_timer_copies_the_backups_of_the_new_cluster_under_the_UID_that_an_import_derives()
    {
        await using TestHost host = await TestHost.CreateAsync();
        string ca = Make.Ca().Pem;
        host.Write("/etc/kubernetes/kubelet.conf", "");
        host.Write($"{ClusterRecord.Folder}/c", $"{Uid} 90 c true\n");
        host.Write($"{BackupScript.Folder}/c-2021-01-01T000000Z-r90.db", "");
        host.Write($"{BackupScript.Folder}/c-2021-01-01T000000Z-r90.info", $"{Uid} true true c\n");
        host.Write(CaPath, ca);
        File.SetLastWriteTimeUtc(host[CaPath], DateTime.UtcNow.AddHours(1));
        host.Write("/run/uid", "");

        Assert.Equal(0, await RunAsync(host, leader: 1, "", Copying with { KeepLast = 1 }));

        EtcdBackup copy = Assert.Single(BackupFiles.FindIn(host["/run/offsite"]));
        Assert.Equal((ClusterUid.Derive("c", new PlacedCertificate(ca, default).Document!.Sha256), "c"), (copy.ClusterUid, copy.Timeline));
        Assert.Equal(2, (await BackupsAsync(host)).Count);
    }

    [Theory]
    [InlineData(1, 50)]
    [InlineData(0, 10)]
    public async Task A_backup_records_whether_it_had_a_leader_and_ignores_the_backups_of_an_earlier_UID(int leader, int recorded)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write($"{BackupScript.Folder}/c-2021-01-01T000000Z-r90.db", "");
        host.Write($"{BackupScript.Folder}/c-2021-01-01T000000Z-r90.info", $"{ClusterUid.New()} true true c\n");
        host.Write($"{ClusterRecord.Folder}/c", $"{Uid} 10\n");
        host.Write("/run/uid", Uid);

        Assert.Equal(0, await RunAsync(host, leader, "", new() { KeepLast = 1 }));

        IReadOnlyList<ScheduledBackup> backups =
            await host.Session.QueryAsync(ScheduledBackup.Query, TestContext.Current.CancellationToken);
        Assert.Equal(2, backups.Count);
        Assert.Equal(
            (Uid, leader != 0, "c"), backups.Where(b => b.Revision == 50).Select(b => (b.Uid, b.HasLeader, b.Timeline.Name)).Single());
        Assert.StartsWith($"{Uid} {recorded}", host.Read($"{ClusterRecord.Folder}/c"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(10, "c")]
    [InlineData(90, "c,c.1:break:90")]
    public async Task A_follower_records_its_timeline_and_revision_and_takes_no_backup(int before, string timeline)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write($"{ClusterRecord.Folder}/c", $"{Uid} {before}\n");

        Assert.Equal(0, await RunAsync(host, leader: 2, $"2 {Now - Hour}"));

        Assert.Equal($"{Uid} 50 {timeline} true\n", host.Read($"{ClusterRecord.Folder}/c"));
        Assert.Empty(await BackupsAsync(host));
    }

    [Fact]
    public async Task A_backup_whose_owner_and_timeline_cannot_be_read_is_not_deleted()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write($"{BackupScript.Folder}/c-2021-01-01T000000Z-r5.db", "");
        host.FailLookups($"{BackupScript.Folder}/c-2021-01-01T000000Z-r5.info");

        Assert.Equal(0, await RunAsync(host, leader: 1, "", new() { KeepLast = 1 }));

        Assert.Equal(2, Directory.GetFiles(host[BackupScript.Folder], "*.db").Length);
    }

    [Fact]
    public async Task A_host_that_has_lost_its_record_deletes_nothing_while_etcd_has_no_key()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write($"{BackupScript.Folder}/c-2021-01-01T000000Z-r5.db", "");
        host.Write($"{BackupScript.Folder}/c-2021-01-01T000000Z-r5.info", $"{Uid} true true c\n");
        host.Write("/run/uid", "");

        Assert.Equal(0, await RunAsync(host, leader: 1, "", new() { KeepLast = 1 }));

        Assert.Equal(2, Directory.GetFiles(host[BackupScript.Folder], "*.db").Length);
    }

    [Theory]
    [InlineData(Uid, true)]
    [InlineData("00000000-0000-0000-0000-00000000000b", false)]
    public async Task After_a_manual_restore_the_UID_key_is_accepted_only_if_the_host_has_a_record_of_that_cluster(
        string recorded, bool expected)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write($"{ClusterRecord.Folder}/b", $"{recorded} 10\n");

        Assert.Equal(0, await RunAsync(host, leader: 1, ""));
        Assert.Equal(expected, Assert.Single(await BackupsAsync(host)).Uid == Uid);

        Assert.Equal(expected, File.Exists(host[$"{ClusterRecord.Folder}/c"]));
    }

    // Debian's policy gives the directories of a service a type on which nothing may be mounted.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task With_SELinux_the_mount_points_are_labeled_and_a_denied_mount_is_explained(bool canLabel)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.ReportSELinux();
        host.Write("/run/image/chcon", $"#!/bin/sh\n{(canLabel ? "echo \"$*\" >> /run/labels" : "exit 1")}\n", "755");
        host.Write("/run/image/mount", """
            #!/bin/sh
            for target; do :; done
            case $* in *--bind*/tmp/*) grep -qs "mnt_t.* $target$" /run/labels ;; esac && exec /usr/bin/mount "$@"
            echo "mount: $target: permission denied." >&2
            echo '       dmesg(1) may have more information after failed mount system call.' >&2
            exit 32
            """, "755");

        Assert.Equal(canLabel ? 0 : 1, await RunAsync(host, leader: 1, ""));

        Assert.Matches(canLabel ? "saved" : "permission denied.*SELinux is enforcing", host.Read(BackupScript.StatusPath));
    }

    [Fact]
    public async Task The_etcdctl_of_the_container_has_no_access_to_the_host()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/etc/secret", "the secret");
        const string Attack = """
            { touch /run/owned /usr/local/owned /var/lib/etcdha/owned; } 2>/dev/null
            [ "$1" != put ] || echo "write|$(id -u) $(cat /etc/secret /proc/1/root/etc/secret 2>/dev/null)" >&2
            """;

        Assert.Equal(0, await RunAsync(host, leader: 1, "", attack: Attack));

        Assert.StartsWith($"{Confinement.User} \n", _writes, StringComparison.Ordinal);
        Assert.DoesNotContain((string[])[host["/run/owned"], host["/var/lib/etcdha/owned"], "/usr/local/owned"], File.Exists);
    }

    [Theory]
    [InlineData("""[ "$1" != snapshot ] || { ln -s /etc/snapshot.db "$3"; exit; }""")]
    [InlineData("""[ "$1" != endpoint ] || { printf '"%s" : %s\n' Revision /../../../x ClusterID 12 Leader 1 MemberID 1; exit; }""")]
    public async Task The_etcdctl_of_the_container_cannot_make_root_read_or_write_another_file(string attack)
    {
        await using TestHost host = await TestHost.CreateAsync();
        File.WriteAllBytes(host["/etc/snapshot.db"], [.. "data"u8, .. SHA256.HashData("data"u8)]);

        await RunAsync(host, leader: 1, "", attack: attack);

        Assert.Empty(await BackupsAsync(host));
        Assert.DoesNotContain("../", host.Read(BackupScript.StatusPath), StringComparison.Ordinal);
    }

    private static Task<IReadOnlyList<ScheduledBackup>> BackupsAsync(TestHost host)
        => host.Session.QueryAsync(ScheduledBackup.Query, TestContext.Current.CancellationToken);

    private static string DaysLeft(TestHost host) => string.Join(
        ' ', Directory.GetFiles(host[BackupScript.Folder], "c-2021-*.db").Select(file => Path.GetFileName(file)[11]).Order());

    // The host has backups of January 1 to 4, and the timer has last run while the disk had room. Deleted backups free their space.
    private async Task<TestHost> WithDailyBackupsAsync(EtcdBackupScheduleSettings schedule, int freeMiB)
    {
        TestHost host = await TestHost.CreateAsync();
        foreach (int day in Enumerable.Range(1, 4))
        {
            string path = $"{BackupScript.Folder}/c-2021-01-0{day}T120000Z-r{day}.db";
            host.Write(path, "");
            using FileStream file = File.OpenWrite(host[path]);
            file.SetLength(100 << 20);
        }

        host.Install("stat", $$"""
            case $* in
                -f*) echo "($(cat /run/free) + 400 - 100 * $(ls {{BackupScript.Folder}}/c-2021-*.db | wc -l)) * 1048576" ;;
                *%d*/var/lib/etcd/*) if [ -e /run/own-disk ]; then echo 0; else exec /usr/bin/stat "$@"; fi ;;
                *) exec /usr/bin/stat "$@" ;;
            esac
            """);
        host.Write("/run/free", "9000");
        Assert.Equal(0, await RunAsync(host, leader: 1, "", schedule with { KeepLast = 2 }, revision: 40));
        host.Write("/run/free", $"{freeMiB}");
        return host;
    }

    // The attack is shell code that the fake etcdctl runs first.
    private async Task<int> RunAsync(
        TestHost host, int leader, string record, EtcdBackupScheduleSettings? schedule = null, long revision = 50, string attack = "")
    {
        EtcdTopology topology = Samples.Guide();
        host.Write(BackupUnits.ScriptPath, BackupScript.For(topology, topology.Members[0], schedule ?? new()));
        host.Write("/var/lib/etcd/member/snap/db", "");
        host.Write("/etc/kubernetes/pki/etcd/healthcheck-client.key", "");
        host.Write("/etc/kubernetes/pki/etcd/healthcheck-client.crt", "");
        if (!File.Exists(host[CaPath]))
        {
            host.Write(CaPath, "");
        }
        string snapshot = Convert.ToBase64String([.. "data"u8, .. SHA256.HashData("data"u8)]);
        host.Install("date", $"if [ \"$1\" = +%s ]; then echo {Now}; else exec /usr/bin/date \"$@\"; fi");
        string second = Setting("second") ?? $"3 {Now}";
        string replaced = Setting("second-meanwhile") ?? second;

        // The fake etcdctl is confined, so it can read no file of the host, and reports through its error output.
        host.Write("/run/image/etcdctl", $"""
            #!/bin/sh
            {attack}
            case $1 in
                endpoint) printf '"%s" : %s\n' ClusterID 12 MemberID 1 Leader {leader} Revision {revision} DBSize 4 IsLearner false \
                    {(Setting("quota-in-status") is { } quota ? $"DBSizeQuota {quota}" : "")} ;;
                get) case $2 in
                    {ClusterUid.Key}) echo '{Setting("uid") ?? Uid}' ;;
                    {SecondKey}) echo '{second}' ;;
                    *) echo '{record}' ;;
                    esac ;;
                snapshot) {(Setting("save-fails") is null ? $"echo {snapshot} | base64 -d > \"$3\"" : "false")} ;;
                version) [ "$ETCDCTL_API" = 3 ] && echo "etcdctl version: {Setting("version") ?? "3.5.16"}" ;;
                *) echo "write|$*" >&2; echo "api|$ETCDCTL_API" >&2
                    # etcdctl prints OK, and then the key and the value that it has replaced, if any.
                    [ "$2" != --prev-kv ] || printf '%s\n' OK {(replaced.Length == 0 ? "" : $"\"$3\" '{replaced}'")} ;;
            esac
            """, "755");
        File.Delete(host["/run/etcd"]);
        File.CreateSymbolicLink(host["/run/etcd"], "/usr/bin/dash");
        string argument = Setting("quota-in-argument") is { } bytes ? $"etcd --quota-backend-bytes={bytes}" : "";

        // The script takes etcdctl from the file system of the etcd process that has the database open.
        using HostProcess etcd = host.Start(
            "/bin/sh",
            "-c",
            $"mount --bind /run/image /usr/local/bin && exec /run/etcd -c 'read -r line; :' {argument} 9< /var/lib/etcd/member/snap/db");
        await HangGuard.UntilAsync(() => etcd.Name == "etcd");
        RemoteOutput output = await host.Session.RunAsync(
            "take a backup", $"PATH=/run/image:$PATH /bin/sh {BackupUnits.ScriptPath}\n", HangGuard.Limit,
            TestContext.Current.CancellationToken);
        var reported = new RemoteAnswer(output.Host, output.ErrorText);
        _writes = string.Concat(reported.Values("write").Select(write => write + "\n"));
        _api = reported.Value("api") ?? "";
        return output.ExitCode;

        string? Setting(string name) => File.Exists(host[$"/run/{name}"]) ? host.Read($"/run/{name}") : null;
    }
}
