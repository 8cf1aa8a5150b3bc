using System.Globalization;
using System.Text.Json;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Host.BackupTimer;

/// <summary>The state of the scheduled backups on a host.</summary>
/// <param name="IsEnabled">Whether the timer is active and enabled at boot.</param>
/// <param name="HasFailed">Whether the last attempt failed.</param>
/// <param name="StatusMessage">The message of the last attempt; null if there was none.</param>
internal sealed record BackupTimerState(bool IsEnabled, bool HasFailed, string? StatusMessage, IReadOnlyList<ScheduledBackup> Backups)
{
    /// <summary>Prints the installed schedule for <see cref="ReadSettings"/>.</summary>
    public static readonly string SettingsScript = $$"""
        print_value() { printf 'backup-%s|%s\n' "$1" "$2"; }
        if [ -f {{BackupUnits.TimerPath}} ]; then
            value_after {{BackupUnits.TimerPath}} {{BackupUnits.IntervalSetting}}=; print_value interval "$value"
            value_after {{BackupUnits.ScriptPath}} keep=; print_value keep "$value"
            value_after {{BackupUnits.ScriptPath}} '{{BackupScript.SettingsPrefix}}'; print_value settings "$value"
        fi

        """.ReplaceLineEndings("\n");

    private static readonly string Script = SettingsScript + $$"""
        if [ -f {{BackupUnits.ScriptPath}} ]; then
            value_after {{BackupUnits.ScriptPath}} '{{BackupScript.RevisionPrefix}}'; print_value revision "$value"
        fi
        property {{BackupUnits.Timer}} NextElapseUSecRealtime; print_value next "$value"
        for unit in {{BackupUnits.Timer}} {{BackupUnits.Service}}; do property "$unit" NeedDaemonReload; print_value stale "$value"; done
        ! [ -f {{BackupScript.StatusPath}} ] || prefixed backup- < {{BackupScript.StatusPath}}
        ! [ -f {{BackupCopy.StatusPath}} ] || prefixed backup- < {{BackupCopy.StatusPath}}
        for file in {{BackupCopy.QueuePath}}/*; do [ ! -d "$file" ] || print_value queued "$file"; done
        """.ReplaceLineEndings("\n");

    /// <summary>The cluster ID in the host's current data; null if the host has no data.</summary>
    public string? ClusterId { get; init; }

    /// <summary>Whether the host has recorded a break that the operator has not answered.</summary>
    public bool HasOpenBreak => Records.Any(record => record.ClusterId == ClusterId && record.Timeline.IsOpen);

    /// <summary>Whether systemd has loaded the latest version of the unit files.</summary>
    public bool IsLoaded { get; init; }

    /// <inheritdoc cref="BackupScript.Revision"/>
    public int ScriptRevision { get; init; }

    public TimeSpan? Interval { get; init; }
    public EtcdBackupScheduleSettings? Settings { get; init; }
    public DateTimeOffset? LastRun { get; init; }
    public DateTimeOffset? NextRun { get; init; }
    public DateTimeOffset? LastCopy { get; init; }
    public int PendingCopies { get; init; }

    /// <summary>Why the host cannot copy its backups to other storage; null if copying works or is not configured.</summary>
    public string? CopyError { get; init; }

    /// <summary>Null unless <see cref="Backups"/> may be incomplete.</summary>
    public ReadFailure? ReadFailure { get; init; }

    private IReadOnlyList<ClusterRecord> Records { get; init; } = [];

    /// <summary>Whether another version of EtcdHa has installed this very schedule.</summary>
    public bool IsOtherVersionOf(EtcdBackupScheduleSettings? schedule)
        => schedule is not null && Settings == schedule && ScriptRevision != BackupScript.Revision;

    public static HostQuery<BackupTimerState> Query(EtcdTopology topology, EtcdMember member)
    {
        HostQuery<DataDirectoryState> data = DataDirectoryState.Query(topology, member);
        return new(Script, answer => Read(answer) with
        {
            ClusterId = answer.Of(data).Metadata is { } ids ? EtcdIds.Hex(ids.ClusterId) : null,
            Records = answer.Of(ClusterRecord.Query),
            ReadFailure = ReadFailure.In(BackupScript.Folder, answer).FirstOrDefault(),
        })
        {
            Items = [new UnitItem(BackupUnits.Timer, [], ""), new UnitItem(BackupUnits.Service, [], "")],
            Units = [BackupUnits.Timer, BackupUnits.Service],
            Needs = [data, ScheduledBackup.Query, ClusterRecord.Query],
        };
    }

    /// <summary>Null if the timer or the script is missing, or if their schedule is invalid.</summary>
    public static EtcdBackupScheduleSettings? ReadSettings(HostAnswer answer)
    {
        if (Number(answer, "backup-interval") is not { } seconds || Number(answer, "backup-keep") is not { } keep)
        {
            return null;
        }

        if (Parse(answer.Value("backup-settings")) is not { } others)
        {
            return null;
        }

        EtcdBackupScheduleSettings schedule = others with { Interval = TimeSpan.FromSeconds(seconds), KeepLast = keep };
        return BackupScheduleRules.IsValid(schedule) ? schedule : null;
    }

    private static EtcdBackupScheduleSettings? Parse(string? json)
    {
        try
        {
            return string.IsNullOrEmpty(json) ? null : JsonSerializer.Deserialize<EtcdBackupScheduleSettings>(json);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static int? Number(HostAnswer answer, string name)
        => int.TryParse(answer.Value(name), NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : null;

    private static BackupTimerState Read(HostAnswer answer)
    {
        UnitState timer = answer.State.Units[BackupUnits.Timer];
        UnitState service = answer.State.Units[BackupUnits.Service];
        bool hasFailureCode = answer.Value("backup-code") is not (null or "0");
        EtcdBackupScheduleSettings? settings = ReadSettings(answer);
        int pending = settings?.Copy is null ? 0 : answer.Values("backup-queued").Length;

        string? copyError = settings?.Copy is null ? null : CopyErrorOf(answer, service, pending);
        bool hasFailed = hasFailureCode || (service.ActiveState == "failed" && copyError is null);
        return new(
            timer is { ActiveState: "active", UnitFileState: "enabled" },
            hasFailed,
            hasFailed && !hasFailureCode ? "the last backup failed; see journalctl -u etcdha-backup" : Shown(answer.Value("backup-reason")),
            answer.Of(ScheduledBackup.Query))
        {
            IsLoaded = answer.Values("backup-stale") is [not "yes", not "yes"],
            Interval = Number(answer, "backup-interval") is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
            Settings = settings,
            ScriptRevision = Number(answer, "backup-revision") ?? 0,
            LastCopy = Time(answer.Value("backup-copy-time")),
            PendingCopies = pending,
            CopyError = copyError,
            LastRun = Time(answer.Value("backup-time")),
            NextRun = Time(answer.Value("backup-next"), "ddd yyyy-MM-dd HH:mm:ss 'UTC'"),
        };
    }

    private static string? CopyErrorOf(HostAnswer answer, UnitState service, int pending)
    {
        if (answer.Value("backup-copy-error") is { Length: > 0 } error)
        {
            return Shown(error);
        }

        // A backup can stay in the queue without a recorded error, for example after a power failure during the copy.
        return pending > 0 && service.ActiveState != "activating" ? "the backup service stopped before it had copied all backups" : null;
    }

    private static string? Shown(string? text)
        => text is null ? null : TerminalText.Line(LogLine.Parse(text).Text, TerminalText.MaxSentence);

    private static DateTimeOffset? Time(string? text, string format = "yyyy-MM-dd'T'HH:mm:ss'Z'") => DateTimeOffset.TryParseExact(
        text, format, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time)
        ? time : null;
}
