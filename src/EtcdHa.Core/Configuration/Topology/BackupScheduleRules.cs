using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>Rules for the backup schedule of a topology.</summary>
internal static partial class BackupScheduleRules
{
    public const int MaxKeepLast = 1000;

    // The allowed backup intervals. A systemd calendar timer fires at even intervals only if the interval divides an hour or a day.
    public static readonly int[] IntervalMinutes = [15, 30, 60, 120, 180, 240, 360, 480, 720, 1440];

    private static readonly TimeSpan MaxCopyTime = TimeSpan.FromHours(6);

    public static bool IsValid(EtcdBackupScheduleSettings schedule) => Problem(schedule) is null;

    /// <summary>A null schedule is valid.</summary>
    /// <exception cref="EtcdTopologyException"><c>BackupScheduleInvalid</c>, <c>BackupSettingInvalid</c>,
    /// <c>BackupCommandContainsSecret</c>, <c>RecipientCertificateInvalid</c>.</exception>
    public static void Check(EtcdBackupScheduleSettings? schedule)
    {
        if (schedule is not null && Problem(schedule) is { } problem)
        {
            throw problem;
        }
    }

    private static EtcdTopologyException? Problem(EtcdBackupScheduleSettings schedule) => schedule switch
    {
        _ when !IntervalMinutes.Any(minutes => TimeSpan.FromMinutes(minutes) == schedule.Interval)
            || schedule.KeepLast is < 1 or > MaxKeepLast
            => new(EtcdError.BackupScheduleInvalid, GoDuration.Format(schedule.Interval), schedule.KeepLast),
        { TimeOfDay: { } time } when time < TimeSpan.Zero || time.Days > 0 || time.Ticks % TimeSpan.TicksPerMinute != 0
            => Invalid("timeOfDay", "hours and minutes from 00:00 to 23:59"),
        { KeepDaily: < 0 or > MaxKeepLast } => Invalid("keepDaily", $"a number from 0 to {MaxKeepLast}"),
        { KeepWeekly: < 0 or > MaxKeepLast } => Invalid("keepWeekly", $"a number from 0 to {MaxKeepLast}"),
        { Copy: { } copy } => Problem(copy),
        _ => null,
    };

    // These errors never quote a value, because the operator may have entered a secret by mistake.
    private static EtcdTopologyException? Problem(EtcdBackupCopySettings copy) => copy switch
    {
        _ when string.IsNullOrWhiteSpace(copy.Command) || copy.Command.Any(c => char.IsControl(c) && c is not ('\n' or '\t'))
            => Invalid("copy.command", "a shell command, such as: rclone copy \"$BACKUP_DIR\" offsite:bucket"),
        _ when Secret().IsMatch(copy.Command) => new(EtcdError.BackupCommandContainsSecret),
        { CredentialsFile: { } file } when !file.StartsWith('/') || file.Any(char.IsControl)
            => Invalid("copy.credentialsFile", "the absolute path of a file on the hosts"),
        _ when copy.Timeout < TimeSpan.FromSeconds(1) || copy.Timeout > MaxCopyTime || copy.Timeout.Ticks % TimeSpan.TicksPerSecond != 0
            => Invalid("copy.timeout", $"whole seconds, from 1s to {GoDuration.Format(MaxCopyTime)}"),
        { EncryptionCertificate: { } pem } when CertificateProblem(pem) is { } why
            => new(EtcdError.RecipientCertificateInvalid, "backupSchedule.copy.encryptionCertificate", why),
        _ => null,
    };

    private static EtcdTopologyException Invalid(string field, string expected) => new(EtcdError.BackupSettingInvalid, field, expected);

    private static string? CertificateProblem(string pem)
    {
        if (pem.Contains("PRIVATE KEY", StringComparison.Ordinal))
        {
            return "the text contains a private key";
        }

        if (!OneCertificate().IsMatch(pem))
        {
            return "the text is not exactly one certificate in PEM format";
        }

        try
        {
            using var certificate = X509Certificate2.CreateFromPem(pem);
            using RSA? key = certificate.GetRSAPublicKey();
            return key?.KeySize >= 2048 ? null : "the certificate's key is not an RSA key of at least 2048 bits";
        }
        catch (CryptographicException)
        {
            return "the certificate is damaged";
        }
    }

    [GeneratedRegex(@"\A-----BEGIN CERTIFICATE-----\n[A-Za-z0-9+/=\n]+\n-----END CERTIFICATE-----\n\z")]
    private static partial Regex OneCertificate();

    // Matches the two most common mistakes: an S3 secret key as an option or a variable, and a URL with a password.
    [GeneratedRegex(@"secret[-_]access[-_]key[= ]|://[^/\s:@]+:[^/\s@]+@", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Secret();
}
