using System.Security.Cryptography;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Host.BackupTimer;

/// <summary>Runs the script of the backup timer against a fake etcdctl. This host's member has the ID 1.</summary>
[Integration]
public sealed class BackupScriptTests
{
    private const int Now = 1_800_000_000;
    private const int Hour = 3600;
    private const string Uid = "00000000-0000-0000-0000-00000000000a";

    public static MatrixTheoryData<int, string, bool> Histories { get; } = new(
        [0, 10, 90],
        ["", "20 true false", "90 true false", "5 false false", "90 false false", "8 true true", "8 false true"],
        [true, false]);

    // The interval is 6 hours, so a record is recent for 7.5 hours.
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
        Assert.Equal(leader == 1 ? $"put /etcdha/last-backup 1 {Now}\n" : "", host.Read("/run/writes"));
    }

    [Theory]
    [InlineData("3.3.17", "3")]
    [InlineData("3.6.8", "")]
    public async Task Only_an_etcdctl_that_defaults_to_the_v2_API_gets_ETCDCTL_API(string version, string api)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/run/version", version);

        Assert.Equal((0, api), (await RunAsync(host, leader: 1, ""), host.Read("/run/api")));
    }

    [Fact]
    public async Task A_leader_whose_backup_fails_deletes_its_record()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/run/save-fails", "");

        Assert.Equal(1, await RunAsync(host, leader: 1, $"1 {Now - Hour}"));

        Assert.Equal("del /etcdha/last-backup\n", host.Read("/run/writes"));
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

    // The member is at revision 50.
    [Theory]
    [InlineData(90, true, 1)]
    [InlineData(20, false, 1)] // The empty cluster has passed the old revision.
    [InlineData(20, false, 0)]
    public async Task After_a_data_loss_the_timer_warns_and_deletes_nothing(int oldRevision, bool hasKey, int leader)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write($"{BackupScript.Folder}/c-2021-01-01T000000Z-r{oldRevision}.db", "");
        host.Write($"{BackupScript.Folder}/c-2021-01-01T000000Z-r5.db", "");
        host.Write($"{ClusterRecord.Folder}/c", $"{Uid} 10\n");
        host.Write("/run/uid", hasKey ? Uid : "");

        Assert.Equal(0, await RunAsync(host, leader, "", new() { KeepLast = 1 }));

        IReadOnlyList<ScheduledBackup> backups =
            await host.Session.QueryAsync(ScheduledBackup.Query, TestContext.Current.CancellationToken);
        Assert.Equal(
            [(5, false), (oldRevision, false), (50, true)],
            backups.OrderBy(b => (b.Time, b.Revision)).Select(b => ((int)b.Revision, b.IsAfterDataLoss)));
        Assert.Contains("lost data", host.Read(BackupScript.StatusPath), StringComparison.Ordinal);
        Assert.Equal($"{Uid} 10\n", host.Read($"{ClusterRecord.Folder}/c"));
    }

    [Theory]
    [InlineData(1, 50)]
    [InlineData(0, 10)]
    public async Task A_backup_records_whether_it_had_a_leader_and_ignores_the_backups_of_an_earlier_UID(int leader, int recorded)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write($"{BackupScript.Folder}/c-2021-01-01T000000Z-r90.db", "");
        host.Write($"{BackupScript.Folder}/c-2021-01-01T000000Z-r90.info", $"{ClusterUid.New()} true true false\n");
        host.Write($"{ClusterRecord.Folder}/c", $"{Uid} 10\n");
        host.Write("/run/uid", Uid);

        Assert.Equal(0, await RunAsync(host, leader, "", new() { KeepLast = 1 }));

        IReadOnlyList<ScheduledBackup> backups =
            await host.Session.QueryAsync(ScheduledBackup.Query, TestContext.Current.CancellationToken);
        Assert.Equal(2, backups.Count);
        Assert.Equal(
            (Uid, leader != 0, false), backups.Where(b => b.Revision == 50).Select(b => (b.Uid, b.HasLeader, b.IsAfterDataLoss)).Single());
        Assert.Equal($"{Uid} {recorded}\n", host.Read($"{ClusterRecord.Folder}/c"));
    }

    [Theory]
    [InlineData(10, 50, 0)]
    [InlineData(90, 90, 1)]
    public async Task A_follower_records_the_revision_and_takes_a_backup_only_as_evidence_of_a_loss(int before, int after, int backups)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write($"{ClusterRecord.Folder}/c", $"{Uid} {before}\n");

        Assert.Equal(0, await RunAsync(host, leader: 2, $"2 {Now - Hour}"));

        Assert.Equal($"{Uid} {after}\n", host.Read($"{ClusterRecord.Folder}/c"));
        Assert.Equal(backups, Directory.GetFiles(host[BackupScript.Folder], "*.db").Length);
    }

    [Fact]
    public async Task A_host_that_has_lost_its_record_deletes_nothing_while_etcd_has_no_key()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write($"{BackupScript.Folder}/c-2021-01-01T000000Z-r5.db", "");
        host.Write("/run/uid", "");

        Assert.Equal(1, await RunAsync(host, leader: 1, "", new() { KeepLast = 1 }));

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

        Assert.Equal(expected ? 0 : 1, await RunAsync(host, leader: 1, ""));

        Assert.Equal(expected, File.Exists(host[$"{ClusterRecord.Folder}/c"]));
    }

    [Fact]
    public async Task Retention_continues_after_a_manual_restore_that_bumped_the_revision()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write($"{BackupScript.Folder}/c-2021-01-01T000000Z-r8.db", "");
        host.Write($"{BackupScript.Folder}/c-2021-01-01T000000Z-r8.info", $"{Uid} true true true\n");

        Assert.Equal(0, await RunAsync(host, leader: 1, "", new() { KeepLast = 1 }, revision: 1_000_000_020));

        Assert.EndsWith("-r1000000020.db", Assert.Single(Directory.GetFiles(host[BackupScript.Folder], "*.db")), StringComparison.Ordinal);
    }

    // The member is at revision 50. The earlier backup is "REVISION HAS_KEY IS_AFTER_LOSS".
    [Theory]
    [Soak]
    [MemberData(nameof(Histories))]
    public async Task The_timer_and_the_workstation_agree_whether_data_was_lost(int recorded, string earlier, bool hasKey)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write($"{ClusterRecord.Folder}/c", $"{Uid} {recorded}\n");
        host.Write("/run/uid", hasKey ? Uid : "");
        if (earlier.Split(' ', 2) is [var revision, var flags])
        {
            host.Write($"{BackupScript.Folder}/c-2021-01-01T000000Z-r{revision}.db", "");
            host.Write($"{BackupScript.Folder}/c-2021-01-01T000000Z-r{revision}.info", $"{Uid} true {flags}\n");
        }

        EtcdMember member = Samples.Guide().Members[0];
        ClusterHistory history = new ClusterHistory(new(Uid)).With(member.Name, [new ClusterRecord("c", Uid, recorded)])
            .With(member, await host.Session.QueryAsync(ScheduledBackup.Query, TestContext.Current.CancellationToken));

        Assert.Equal(0, await RunAsync(host, leader: 1, ""));

        IReadOnlyList<ScheduledBackup> backups =
            await host.Session.QueryAsync(ScheduledBackup.Query, TestContext.Current.CancellationToken);
        DataLoss? loss = history.LossOf("c", new Dictionary<EtcdMember, UidKey> { [member] = new(hasKey ? Uid : null, 50) });
        Assert.Equal(loss is not null, backups.Single(backup => backup.Revision == 50).IsAfterDataLoss);
    }

    private static async Task<int> RunAsync(
        TestHost host, int leader, string record, EtcdBackupScheduleSettings? schedule = null, int revision = 50)
    {
        EtcdTopology topology = Samples.Guide();
        host.Write(BackupUnits.ScriptPath, BackupScript.For(topology, topology.Members[0], schedule ?? new()));
        host.Write("/var/lib/etcd/member/snap/db", "");
        host.Write("/etc/kubernetes/pki/etcd/healthcheck-client.key", "");
        host.Write("/run/writes", "");
        host.Install("date", $"if [ \"$1\" = +%s ]; then echo {Now}; else exec /usr/bin/date \"$@\"; fi");
        host.Write("/run/image/etcdctl", $"""
            #!/bin/sh
            case $1 in
                endpoint) printf '"%s" : %s\n' ClusterID 12 MemberID 1 Leader {leader} Revision {revision} DBSize 4 IsLearner false ;;
                get) if [ "$2" = {ClusterUid.Key} ]; then cat /run/uid 2>/dev/null || echo {Uid}; else echo '{record}'; fi ;;
                snapshot) [ ! -e /run/save-fails ] && printf data > "$3" && cat /run/checksum >> "$3" ;;
                version) [ "$ETCDCTL_API" = 3 ] && echo "etcdctl version: $(cat /run/version 2>/dev/null || echo 3.5.16)" ;;
                *) echo "$*" >> /run/writes ;;
            esac || exit
            [ "$1" != snapshot ] || printf %s "$ETCDCTL_API" > /run/api
            """, "755");
        File.WriteAllBytes(host["/run/checksum"], SHA256.HashData("data"u8));
        File.CreateSymbolicLink(host["/run/etcd"], "/usr/bin/dash");

        // The script takes etcdctl from the file system of the etcd process that has the database open.
        using HostProcess etcd = host.Start(
            "/bin/sh",
            "-c",
            "mount --bind /run/image /usr/local/bin && exec /run/etcd -c 'read -r line; :' 9< /var/lib/etcd/member/snap/db");
        await HangGuard.UntilAsync(() => etcd.Name == "etcd");
        return (await host.Session.RunAsync(
            "take a backup", $"/bin/sh {BackupUnits.ScriptPath}\n", HangGuard.Limit, TestContext.Current.CancellationToken)).ExitCode;
    }
}
