namespace EtcdHa.Core.Configuration.Topology;

/// <summary>The parameters of Register-EtcdBackupSchedule. Null keeps the saved setting, and an empty string removes it.</summary>
internal sealed record BackupScheduleEdit
{
    // The other defaults reach back only two days, so a deletion on Friday would be in no backup on Monday.
    private const int DaysOfNewSchedule = 7;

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
        int keepDaily = KeepDaily ?? saved?.KeepDaily ?? DaysOfNewSchedule;
        saved ??= new();
        EtcdBackupCopySettings copy = saved.Copy ?? new();
        copy = copy with
        {
            Command = CopyCommand ?? copy.Command,
            CredentialsFile = Setting(CredentialsFile, copy.CredentialsFile),
            Timeout = CopyTimeout ?? copy.Timeout,
            EncryptionCertificate = Setting(EncryptionCertificate, copy.EncryptionCertificate),
        };
        bool hasCopy = CopyCommand is not "" && copy != new EtcdBackupCopySettings();
        bool allowsUnencrypted = EncryptionCertificate is null ? copy.AllowUnencrypted : EncryptionCertificate is "";
        bool addsDaily = saved.KeepDaily == 0 && keepDaily > 0;
        return saved with
        {
            Interval = Interval ?? saved.Interval,
            TimeOfDay = SetsTimeOfDay ? TimeOfDay : saved.TimeOfDay,
            KeepLast = KeepLast ?? saved.KeepLast,
            KeepDaily = keepDaily,
            PruneDailyOnLowDisk = saved.PruneDailyOnLowDisk || addsDaily,
            KeepWeekly = KeepWeekly ?? saved.KeepWeekly,
            Copy = hasCopy ? copy with { AllowUnencrypted = allowsUnencrypted } : null,
        };
    }

    private static string? Setting(string? parameter, string? saved) => parameter is "" ? null : parameter ?? saved;
}
