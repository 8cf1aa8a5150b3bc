using System.Collections;
using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Features.Backup;

namespace EtcdHa.Commands;

/// <summary>Runs Copy-EtcdBackup for a restore whose backup is still on a host. Disposing it deletes the download of a preview.</summary>
internal sealed class HostBackupDownload(string member, string source) : IDisposable
{
    private static readonly string[] SharedParameters =
    [
        nameof(ClusterCommand.StagingPath), nameof(ClusterCommand.Credential), nameof(ClusterCommand.SudoPassword),
        nameof(ClusterCommand.KeyPassphrase),
    ];

    private DirectoryInfo? _temporary;

    /// <summary>Returns null unless the path is an <see cref="EtcdScheduledBackup.BackupPath"/>.</summary>
    public static HostBackupDownload? Of(string backupPath)
        => HostBackups.Locate(backupPath) is (string member, string source) ? new(member, source) : null;

    /// <summary>Returns the path of the downloaded snapshot.</summary>
    public string Run(PSCmdlet restore, EtcdTopology topology, bool isPreview)
    {
        _temporary = isPreview ? Directory.CreateTempSubdirectory("etcdha-") : null;
        Hashtable parameters = new()
        {
            [nameof(CopyEtcdBackupCommand.Topology)] = topology,
            [nameof(CopyEtcdBackupCommand.Path)] = _temporary?.FullName ?? CommandText.BackupFolder,
            [nameof(CopyEtcdBackupCommand.Member)] = member,
            [nameof(CopyEtcdBackupCommand.Source)] = source,
            ["WhatIf"] = false,
            ["Confirm"] = false,
        };
        foreach (string name in SharedParameters.Where(restore.MyInvocation.BoundParameters.ContainsKey))
        {
            parameters[name] = restore.MyInvocation.BoundParameters[name];
        }

        string place = isPreview ? "a temporary file, which this preview names and then deletes" : CommandText.BackupFolder;
        string backup = TerminalText.Line($"{member}:{source}", TerminalText.MaxSentence);
        restore.Show($"Downloading {backup} to {place}.", restore.MyInvocation.MyCommand.Name);
        try
        {
            return ((EtcdBackup)MadeByAttribute.Create(typeof(CopyEtcdBackupCommand), parameters)).Path;
        }
        catch (ArgumentTransformationMetadataException e) when (e.InnerException is { } cause)
        {
            throw cause;
        }
    }

    public void Dispose()
    {
        _temporary?.Delete(recursive: true);
        _temporary = null;
    }
}
