using System.Globalization;
using EtcdHa.Core.Cluster.Etcd;
using static EtcdHa.Core.Features.Status.Html.Elements;

namespace EtcdHa.Core.Features.Status.Html;

internal static class BackupsSection
{
    private const int MaxFiles = 10;

    public static Markup Write(ClusterReport report) => Section("backups", "Backups", Schedule(report.Backups), Files(report.Backups));

    private static Markup Schedule(ReportBackups backups) => backups.ScheduleState is null
        ? Note("The topology has no backup schedule. Register-EtcdBackupSchedule creates one.")
        : Markup.Join(
        [
            Markup.Of($"<p>Backup schedule: {ScheduleState(backups.ScheduleState)}</p>\n"),
            Note(backups.IntervalHours is { } hours
                ? $"The hosts are scheduled to take a backup every {ReportText.Hours(hours)}."
                : "The topology has a backup schedule, but no backup timer was found on the hosts."),
            Table("schedule", ["Member", "Timer", "Last backup", "Next run"], Body(backups.Hosts.Select(Host))),
        ]);

    private static Markup Files(ReportBackups backups) => backups.Files.Count == 0
        ? Note("No backup files of this cluster are listed. Use Export-EtcdReport -BackupPath to include a backup folder.")
        : Markup.Join(
        [
            Table("backups", ["Backup file", "Time", "Revision", "Size", "State"], Body(backups.Files.Take(MaxFiles).Select(File))),
            backups.Files.Count > MaxFiles ? Note($"Only the newest {MaxFiles} of {backups.Files.Count} backups are shown.") : Markup.Empty,
        ]);

    private static Markup Host(ReportBackupHost host) => Row(
        Text(host.Member),
        Lines(ScheduleState(host.State), Small(host.Reason)),
        Moment(host.LastBackup),
        Moment(host.NextRun));

    private static Markup File(ReportBackup backup) => Row(
        Code(backup.Path),
        Moment(backup.Time),
        Text(backup.Revision?.ToString(CultureInfo.InvariantCulture)),
        Text(EtcdHealthText.Size(backup.Size)),
        backup.Verified ? State(Tone.Good, "verified") : State(Tone.Bad, "not verified"));

    private static Markup ScheduleState(string state) => State(state == nameof(EtcdBackupScheduleState.Ok) ? Tone.Good : Tone.Bad, state);

    private static Markup Moment(DateTimeOffset? time) => time is { } known ? Text(ReportText.Moment(known)) : Unknown;
}
