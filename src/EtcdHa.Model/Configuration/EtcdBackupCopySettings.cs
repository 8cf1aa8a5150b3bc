namespace EtcdHa;

/// <summary>How the hosts copy their scheduled backups to other storage. These settings contain no secret.</summary>
public sealed record EtcdBackupCopySettings : ICompactJson
{
    /// <summary>
    /// The shell command that copies one backup. The command runs as root on the host. The variable BACKUP_DIR names a folder that contains
    /// only the files of that backup.
    /// </summary>
    public string Command { get; init; } = "";

    /// <summary>
    /// The absolute path of a file on the hosts with NAME=value lines, which become environment variables of the command; null for none.
    /// </summary>
    public string? CredentialsFile { get; init; }

    /// <summary>How long the command may run for one backup.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The certificate, in PEM format, for which a snapshot is encrypted before it is copied; null for no encryption.</summary>
    public string? EncryptionCertificate { get; init => field = value is null ? null : value.ReplaceLineEndings("\n").Trim() + "\n"; }

    /// <summary>Whether the operator has declined encryption. A new copy command needs this setting or a certificate.</summary>
    public bool AllowUnencrypted { get; init; }

    /// <summary>Returns the command.</summary>
    public override string ToString() => Command;
}
