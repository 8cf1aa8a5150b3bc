using System.Globalization;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.Core.Status.Views.Html.Elements;

namespace EtcdHa.Core.Status.Views.Html;

internal static class BackupsSection
{
    private const int MaxFiles = 10;

    public static Markup Write(StatusFacts facts)
        => Section("backups", "Backups", Schedule(facts), Files([.. OwnBackups.Of(facts).OrderByDescending(b => b.Time)]));

    private static Markup Schedule(StatusFacts facts)
    {
        if (facts.Schedule is not { } schedule)
        {
            return Note(facts.Topology.BackupSchedule is null
                ? "The topology has no backup schedule. Register-EtcdBackupSchedule creates one."
                : "The backup schedule was not checked, because the hosts were not inspected.");
        }

        return Markup.Join(
        [
            Markup.Of($"<p>Backup schedule: {ScheduleState(schedule.State)}</p>\n"),
            Note(schedule.Interval is { } interval
                ? $"The hosts are scheduled to take a backup every {ReportText.Hours(interval.TotalHours)}."
                : "The topology has a backup schedule, but no backup timer was found on the hosts."),
            Table("schedule", ["Member", "Timer", "Last backup", "Next run"], Body(schedule.Hosts.Select(Host))),
        ]);
    }

    private static Markup Files(EtcdBackup[] backups) => backups.Length == 0
        ? Note("No backup files of this cluster are listed. Use Get-EtcdCluster -BackupPath to include a backup folder.")
        : Markup.Join(
        [
            Table("backups", ["Backup file", "Time", "Revision", "Size", "State"], Body(backups.Take(MaxFiles).Select(File))),
            backups.Length > MaxFiles ? Note($"Only the newest {MaxFiles} of {backups.Length} backups are shown.") : Markup.Empty,
        ]);

    private static Markup Host(EtcdBackupScheduleHost host) => Row(
        Text(host.Member.Name),
        Lines(ScheduleState(host.State), Small(host.Reason)),
        Moment(host.LastBackup),
        Moment(host.NextRun));

    private static Markup File(EtcdBackup backup) => Row(
        Code(backup.Path),
        Moment(backup.Time),
        Text(backup.Revision?.ToString(CultureInfo.InvariantCulture)),
        Text(EtcdHealthText.Size(backup.Length)),
        backup.IsVerified ? State(Tone.Good, "verified") : State(Tone.Bad, "not verified"));

    private static Markup ScheduleState(EtcdBackupScheduleState state)
        => State(state == EtcdBackupScheduleState.Ok ? Tone.Good : Tone.Bad, state.ToString());

    private static Markup Moment(DateTimeOffset? time) => time is { } known ? Text(ReportText.Moment(known)) : Unknown;
}
