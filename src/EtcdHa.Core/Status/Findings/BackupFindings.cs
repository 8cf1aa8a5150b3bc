using System.Globalization;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Diagnoses the scheduled backups on the hosts, or the backups on the workstation if there is no schedule.</summary>
internal static class BackupFindings
{
    // Without a schedule, the interval is unknown. Assume daily backups, and allow twice the interval, as for scheduled backups.
    private static readonly TimeSpan MaxAge = TimeSpan.FromDays(2);

    public static IEnumerable<Finding> FindUnverifiedBackup(StatusFacts facts)
    {
        if (OwnBackups.Of(facts).MaxBy(b => b.Time) is { IsVerified: false } newest)
        {
            yield return new Finding(
                BackupUnverified, Warning, null, $"the newest backup is not verified: {newest.Path}", TakeBackup(facts));
        }
    }

    public static IEnumerable<Finding> FindScriptsOfOtherVersions(StatusFacts facts)
    {
        ExaminedHost[] hosts = [.. facts.OwnHosts.Where(host => host.BackupTimer?.IsOtherVersionOf(facts.Topology.BackupSchedule) == true)];
        if (hosts.Length == 0)
        {
            yield break;
        }

        // The command for an older script would also replace a newer one.
        ExaminedHost[] newer = [.. hosts.Where(host => host.BackupTimer!.ScriptRevision > BackupScript.Revision)];
        yield return newer.Length > 0
            ? Report("a newer", newer, Proposals.UpdateModule)
            : Report("an older", hosts, facts.Commands.ScheduleBackups("Update the script. The schedule stays the same."));

        static Finding Report(string age, ExaminedHost[] hosts, Proposal step) => new(
            BackupScriptVersionDiffers, Info, null,
            $"the backup script on {Proposals.Names(hosts.Select(host => host.Member))} is from {age} version of EtcdHa", step);
    }

    public static IEnumerable<Finding> FindUnencryptedCopies(StatusFacts facts)
    {
        ExaminedHost[] hosts = [.. facts.OwnHosts.Where(host => host.AppliedSettings.Schedule?.Copy is { EncryptionCertificate: null })];
        if (hosts.Length == 0)
        {
            yield break;
        }

        Proposal encrypt = facts.Commands.ScheduleBackups("Encrypt the future copies.")
            .With("EncryptionCertificatePath", new Placeholder("certificate"))
            .When(facts.Topology.BackupSchedule?.Copy is { EncryptionCertificate: null, AllowUnencrypted: false });
        yield return new Finding(
            BackupCopyUnencrypted, Info, null,
            $"the backups on {Proposals.Names(hosts.Select(host => host.Member))} are copied to other storage without encryption", encrypt);
    }

    public static IEnumerable<Finding> FindMissingBackups(StatusFacts facts)
        => facts.Schedule is { } schedule ? DiagnoseSchedule(facts, schedule) : DiagnoseBackupFolders(facts);

    private static IEnumerable<Finding> DiagnoseSchedule(StatusFacts facts, EtcdBackupSchedule schedule)
    {
        // A break has its own finding, and so has each host that cannot copy its backups.
        bool takesBackups =
            schedule.State is EtcdBackupScheduleState.Ok or EtcdBackupScheduleState.TimelineBreak or EtcdBackupScheduleState.CopyFailing;
        if (!takesBackups)
        {
            yield return ReportSchedule(facts, schedule);
        }

        foreach (EtcdBackupScheduleHost host in schedule.Hosts.Where(host => host.CopyError is not null))
        {
            yield return new Finding(
                BackupNotCopied, Warning, host.Member.Name, $"the host cannot copy its backups to other storage: {host.CopyError}",
                facts.Commands.ScheduleBackups("Fix the cause, and then retry the copy."),
                Proposals.Manual(Effect.ChangesHost, "Without that command, the backup timer retries the copy at its next run."));
        }
    }

    private static Finding ReportSchedule(StatusFacts facts, EtcdBackupSchedule schedule)
    {
        string evidence = $"the state of the backup schedule is {schedule.State}: {schedule.Reason}";
        if (schedule.State == EtcdBackupScheduleState.Unknown)
        {
            return new Finding(CheckFailed, NotChecked, null, evidence);
        }

        if (schedule.State == EtcdBackupScheduleState.Missing)
        {
            Proposal register = facts.Commands.ScheduleBackups("Install the backup timer on all hosts.");
            return new Finding(BackupMissing, Warning, null, evidence, register);
        }

        Proposal retry = Proposals.Shell(
            Effect.ChangesHost, "Fix the cause, and then take a backup.", facts.Topology.Members, "systemctl start etcdha-backup");
        return new Finding(BackupMissing, Warning, null, evidence, retry);
    }

    private static IEnumerable<Finding> DiagnoseBackupFolders(StatusFacts facts)
    {
        if (facts.Backups is null)
        {
            yield break;
        }

        EtcdBackup? newest = OwnBackups.NewestVerified(facts);
        if (newest is null)
        {
            yield return ReportNoBackup(facts, facts.Backups);
        }
        else if (facts.Now - newest.Time > MaxAge)
        {
            string evidence = string.Create(
                CultureInfo.InvariantCulture, $"the newest verified backup is from {newest.Time.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC");
            yield return new Finding(BackupMissing, Warning, null, evidence, TakeBackup(facts));
        }
    }

    private static Finding ReportNoBackup(StatusFacts facts, IReadOnlyList<EtcdBackup> backups)
    {
        // The age of a snapshot from another tool is unknown, which matters only once a backup can be taken.
        bool hasOtherFiles = facts.Copies.OfType<SnapshotCopy>().Any(copy => copy.Kind == EtcdDataCopyKind.File && copy.Backup is null);
        if (hasOtherFiles)
        {
            const string Evidence =
                "the age of the newest backup is unknown, because the snapshots in -BackupPath have no description that EtcdHa can read";
            return new Finding(BackupMissing, facts.IsDataInQuestion ? NotChecked : Warning, null, Evidence, TakeBackup(facts));
        }

        string evidence = "the backup folders have no verified backup of this cluster";
        if (backups.Any(backup => backup.IsVerified && facts.Identity.Owns(ClusterIdentity.Of(backup)) == Ownership.Ours))
        {
            evidence += " since its last restore";
        }

        return new Finding(BackupMissing, Warning, null, evidence, TakeBackup(facts));
    }

    private static Proposal TakeBackup(StatusFacts facts) => facts.Commands.Backup("Take a backup.");
}
