namespace EtcdHa.Core.Features.Status;

/// <summary>
/// The backup section of a cluster report. It describes the backup schedule on the hosts and the backup files on the workstation.
/// </summary>
internal sealed class ReportBackups(EtcdBackupSchedule? schedule, IEnumerable<EtcdBackup> backups)
{
    public string? ScheduleState { get; } = schedule?.State.ToString();
    public double? IntervalHours { get; } = schedule?.Interval?.TotalHours;
    public IReadOnlyList<ReportBackupHost> Hosts { get; } = [.. schedule?.Hosts.Select(host => new ReportBackupHost(host)) ?? []];
    public IReadOnlyList<ReportBackup> Files { get; } = [.. backups.OrderByDescending(b => b.Time).Select(b => new ReportBackup(b))];
}

internal sealed class ReportBackupHost(EtcdBackupScheduleHost host)
{
    public string Member { get; } = host.Member.Name;
    public string State { get; } = host.State.ToString();
    public string? Reason { get; } = ReportText.NullIfEmpty(host.Reason);
    public DateTimeOffset? LastBackup { get; } = host.LastBackup;
    public DateTimeOffset? NextRun { get; } = host.NextRun;
}

internal sealed class ReportBackup(EtcdBackup backup)
{
    public string Path { get; } = backup.Path;
    public DateTimeOffset Time { get; } = backup.Time;
    public bool Verified { get; } = backup.IsVerified;
    public long? Revision { get; } = backup.Revision;
    public long Size { get; } = backup.Length;
}
