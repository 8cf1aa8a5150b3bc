using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Migration;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Tests.Status.Diagnosis;

namespace EtcdHa.Core.Tests.Stored;

[Integration]
public sealed class StoredHostTests
{
    private static readonly EtcdMember Member = new("infra0", "10.0.0.6");
    private static readonly EtcdTopology Topology = new() { Members = [Member], KubernetesVersion = "v1.33.13" };

    public static TheoryData<string> Examples => [.. StoredExample.Names(StoredExample.Hosts)];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(Examples))]
    public Task The_stored_records_of_a_host_are_read_with_all_their_values(string example)
        => StoredExample.RequireCompleteAsync(example, ReadAsync);

    private static async Task<object> ReadAsync(string folder)
    {
        await using TestHost host = await TestHost.CreateAsync();
        foreach (string file in Directory.GetFiles(folder, "*", SearchOption.AllDirectories))
        {
            string target = host[file[folder.Length..]];
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }

        HostQuery<ExaminedHost> query = HostEdits.StatusQuery(Topology, Member);
        HostAnswer answer = await host.Session.QueryAsync([query, ObjectRestoreRecord.FullQuery], Token);
        ExaminedHost facts = answer.Of(query);
        EtcdBackupScheduleSettings? schedule = facts.AppliedSettings.Schedule;
        return new
        {
            facts.Records,
            Timelines = facts.Records.Select(record => record.Timeline.ToString()).ToList(),
            facts.Operations,
            facts.Restore,
            facts.LostHosts,
            PlannedObjects = answer.Of(ObjectRestoreRecord.FullQuery)?.Objects,
            StoppedEtcdImage = facts.Etcd.Stopped?.Split('\n').Single(line => line.Contains("image:", StringComparison.Ordinal)).Trim(),
            StoppedForRestore = await ComponentsAsync(host, StoppedControlPlane.ForStackedRestore),
            StoppedForObjects = await ComponentsAsync(host, StoppedControlPlane.ForObjectRestore),
            Held = await ComponentsAsync(host, StoppedControlPlane.Held),
            Runs = await HostRuns.ReadAsync(host.Session, Token),
            EtcdServers = await SavedValue.EtcdServers.ReadAsync(host.Session, Token),
            EtcdUnit = await SavedValue.Unit.ReadAsync(host.Session, Token),
            Timer = schedule is null ? null : facts.BackupTimer,
            TimerFiles = BackupUnits.Paths.Where(path => File.Exists(host[path])).ToList(),
            QueuedBackup = schedule?.Copy is null ? null : await CopyQueuedBackupAsync(host, schedule),
        };
    }

    private static async Task<IReadOnlyList<string>> ComponentsAsync(TestHost host, StoppedControlPlane group)
        => (await host.Session.QueryAsync(group.Query, Token)).Installed;

    // Only the backup script reads the queue. It takes no backup because etcd is not running, but it copies the queued backup.
    private static async Task<object> CopyQueuedBackupAsync(TestHost host, EtcdBackupScheduleSettings schedule)
    {
        const string Offsite = "/var/lib/offsite";
        Directory.CreateDirectory(host[Offsite]);
        host.Write(schedule.Copy!.CredentialsFile!, $"TARGET={Offsite}\n", "600");
        host.Write(BackupUnits.ScriptPath, BackupScript.For(Topology, Member, schedule), "600");

        await host.Session.RunAsync("copy the backup", $"sh {BackupUnits.ScriptPath}\n", TimeSpan.FromMinutes(1), Token);

        EtcdBackup copy = Assert.Single(BackupFiles.FindIn(host[Offsite]));
        return new
        {
            copy.ClusterUid,
            copy.Snapshot.Sha256,
            copy.MemberAddresses,
            MissingFiles = copy.MissingFiles.Select(Path.GetFileName).ToList(),
            IsIntact = BackupFiles.IsIntact(copy, Token),
        };
    }
}
