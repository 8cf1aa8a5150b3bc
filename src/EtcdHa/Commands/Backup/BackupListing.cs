using EtcdHa.Core.Features.Backup;

namespace EtcdHa.Commands;

internal static class BackupListing
{
    /// <summary>Lists the backups in a folder, and warns about each one whose description cannot be read.</summary>
    /// <remarks>The warnings come before any output, because <c>Select-Object -First 1</c> stops the cmdlet at its first result.</remarks>
    public static IReadOnlyList<EtcdBackup> Read(string folder, Action<string> warn)
    {
        IReadOnlyList<EtcdBackup> backups = BackupFiles.ListIn(folder);
        foreach (EtcdBackup backup in backups.Where(backup => backup.Problem is not null))
        {
            warn($"{TerminalText.Line(backup.Path, TerminalText.MaxSentence)} does not count as a backup: {backup.Problem}.");
        }

        return backups;
    }

    /// <summary>Like <see cref="Read"/>, but returns only the backups whose description can be read.</summary>
    public static IReadOnlyList<EtcdBackup> ReadDescribed(string folder, Action<string> warn)
        => [.. Read(folder, warn).Where(backup => backup.Problem is null)];
}
