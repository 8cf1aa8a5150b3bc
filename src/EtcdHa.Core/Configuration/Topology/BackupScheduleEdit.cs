namespace EtcdHa.Core.Configuration.Topology;

/// <summary>The parameters of Register-EtcdBackupSchedule. Null keeps the saved setting, and an empty string removes it.</summary>
internal sealed record BackupScheduleEdit
{
    public TimeSpan? Interval { get; init; }

    /// <summary>Whether <see cref="TimeOfDay"/> replaces the saved time, also if it is null.</summary>
    public bool SetsTimeOfDay { get; init; }

    public TimeSpan? TimeOfDay { get; init; }

    public int? KeepLast { get; init; }

    public int? KeepDaily { get; init; }

    public int? KeepWeekly { get; init; }

    public string? CopyCommand { get; init; }

    public string? CredentialsFile { get; init; }

    public TimeSpan? CopyTimeout { get; init; }

    public string? EncryptionCertificate { get; init; }

    /// <param name="saved">The topology's schedule; null for the defaults.</param>
    public EtcdBackupScheduleSettings ApplyTo(EtcdBackupScheduleSettings? saved)
    {
        saved ??= new();
        EtcdBackupCopySettings copy = saved.Copy ?? new();
        copy = copy with
        {
            Command = CopyCommand ?? copy.Command,
            CredentialsFile = Setting(CredentialsFile, copy.CredentialsFile),
            Timeout = CopyTimeout ?? copy.Timeout,
            EncryptionCertificate = Setting(EncryptionCertificate, copy.EncryptionCertificate),
        };
        return saved with
        {
            Interval = Interval ?? saved.Interval,
            TimeOfDay = SetsTimeOfDay ? TimeOfDay : saved.TimeOfDay,
            KeepLast = KeepLast ?? saved.KeepLast,
            KeepDaily = KeepDaily ?? saved.KeepDaily,
            KeepWeekly = KeepWeekly ?? saved.KeepWeekly,
            Copy = CopyCommand is "" || copy == new EtcdBackupCopySettings() ? null : copy,
        };
    }

    private static string? Setting(string? parameter, string? saved) => parameter is "" ? null : parameter ?? saved;
}
