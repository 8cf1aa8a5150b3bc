using System.Globalization;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Host.BackupTimer;

/// <summary>A backup that a host took by itself.</summary>
/// <param name="ClusterId">The cluster's ID in lower-case hex.</param>
/// <param name="Time">By the host's clock, which may have been wrong.</param>
/// <param name="Revision">Tells which of a cluster's backups has the latest data.</param>
internal sealed record ScheduledBackup(string Path, string ClusterId, DateTimeOffset Time, long Revision);

/// <summary>What a host tells of the backups it takes by itself.</summary>
/// <param name="IsOn">True when its timer runs, and will after a restart.</param>
/// <param name="HasFailed">True when the last run did.</param>
/// <param name="Words">What the last run said; null: there was none.</param>
internal sealed record ScheduledBackups(bool IsOn, bool HasFailed, string? Words, IReadOnlyList<ScheduledBackup> Backups)
{
    // As BackupScript names a backup and its time.
    private const string TimeInName = "yyyy-MM-dd'T'HHmmss'Z'";

    /// <summary>Prints what <see cref="ReadSettings"/> reads.</summary>
    public static readonly string SettingsScript = $$"""
        tell() { printf 'backup-%s|%s\n' "$1" "$2"; }
        if [ -f {{BackupUnits.TimerPath}} ]; then
            tell interval "$(sed -n 's/^{{BackupUnits.IntervalSetting}}=//p' {{BackupUnits.TimerPath}})"
            tell keep "$(sed -n 's/^keep=//p' {{BackupUnits.ScriptPath}} 2>/dev/null)"
        fi

        """.ReplaceLineEndings("\n");

    private static readonly string Script = SettingsScript + $$"""
        next=$(TZ=UTC systemctl show -p NextElapseUSecRealtime -- {{BackupUnits.Timer}})
        next=${next#*=}
        [ -z "$next" ] || tell next "$(date -u -d "$next" +%Y-%m-%dT%H:%M:%SZ 2>/dev/null)"
        tell stale-units "$(systemctl show -p NeedDaemonReload -- {{BackupUnits.Timer}} {{BackupUnits.Service}} | grep -c =yes)"
        ! [ -f {{BackupScript.StatusPath}} ] || sed 's/^/backup-/' {{BackupScript.StatusPath}}
        for file in {{BackupScript.Folder}}/*.db; do [ ! -f "$file" ] || tell file "$file"; done
        """.ReplaceLineEndings("\n");

    /// <summary>The cluster whose data the host has now; null: it has none.</summary>
    public string? ClusterId { get; init; }

    /// <summary>True when systemd goes by the files as they are.</summary>
    public bool IsLoaded { get; init; }

    public TimeSpan? Interval { get; init; }
    public EtcdBackupScheduleSettings? Settings { get; init; }
    public DateTimeOffset? LastRun { get; init; }
    public DateTimeOffset? NextRun { get; init; }

    public static HostQuery<ScheduledBackups> Query(EtcdTopology topology, EtcdMember member)
    {
        HostQuery<DataDirectoryState> data = DataDirectoryState.Query(topology, member);
        return new(Script, answer => Read(answer) with
        {
            ClusterId = answer.Of(data).Metadata is { } ids ? EtcdIds.Hex(ids.ClusterId) : null,
        })
        {
            Steps = [new UnitStep(BackupUnits.Timer, [], ""), new UnitStep(BackupUnits.Service, [], "")],
            Needs = [data],
        };
    }

    /// <summary>The schedule in a host's timer and script; null if they are missing or hold no valid one.</summary>
    public static EtcdBackupScheduleSettings? ReadSettings(HostAnswer answer)
        => (Number(answer, "backup-interval"), Number(answer, "backup-keep")) is ({ } seconds, { } keep)
            && new EtcdBackupScheduleSettings { Interval = TimeSpan.FromSeconds(seconds), KeepLast = keep } is var schedule
            && BackupScheduleRules.IsValid(schedule) ? schedule : null;

    private static int? Number(HostAnswer answer, string name)
        => int.TryParse(answer.Value(name), NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : null;

    private static ScheduledBackups Read(HostAnswer answer)
    {
        UnitState timer = answer.State.Units[BackupUnits.Timer];
        UnitState service = answer.State.Units[BackupUnits.Service];
        bool hasSaidWhy = answer.Value("backup-code") is not (null or "0");
        bool hasFailed = hasSaidWhy || service.ActiveState == "failed";
        return new(
            timer is { ActiveState: "active", UnitFileState: "enabled" },
            hasFailed,
            hasFailed && !hasSaidWhy ? "its last run failed: journalctl -u etcdha-backup tells why" : answer.Value("backup-reason"),
            [.. answer.Values("backup-file").Select(Backup).OfType<ScheduledBackup>()])
        {
            IsLoaded = answer.Value("backup-stale-units") == "0",
            Interval = Number(answer, "backup-interval") is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
            Settings = ReadSettings(answer),
            LastRun = Time(answer.Value("backup-time"), "yyyy-MM-dd'T'HH:mm:ss'Z'"),
            NextRun = Time(answer.Value("backup-next"), "yyyy-MM-dd'T'HH:mm:ss'Z'"),
        };
    }

    private static ScheduledBackup? Backup(string path)
    {
        string name = path[(path.LastIndexOf('/') + 1)..];
        int time = name.IndexOf('-', StringComparison.Ordinal) + 1;
        int end = name.LastIndexOf("-r", StringComparison.Ordinal);
        return time > 0 && end > time && Time(name[time..end], TimeInName) is { } taken
            && long.TryParse(name[(end + 2)..^".db".Length], NumberStyles.None, CultureInfo.InvariantCulture, out long revision)
            ? new(path, name[..(time - 1)], taken, revision) : null;
    }

    private static DateTimeOffset? Time(string? text, string format) => DateTimeOffset.TryParseExact(
        text, format, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time) ? time : null;
}
