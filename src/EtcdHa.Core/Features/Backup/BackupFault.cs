using EtcdHa.Core.Engine;

namespace EtcdHa.Core.Features.Backup;

/// <summary>Makes a job fail whose backup is damaged. The file stays, because it may be the only recent copy of the data.</summary>
internal static class BackupFault
{
    /// <summary>Returns why a member's snapshot is not verified; null if it is.</summary>
    public static string? Of(EtcdMember source, EtcdSnapshot snapshot) => snapshot switch
    {
        { Findings: [{ } damage, ..] } => $"the data of {source} is damaged: {damage}",
        { HashCheck: EtcdSnapshotHashCheck.Mismatch } => $"the data of {source} differs from that of other members",
        _ => null,
    };

    /// <summary>Reports <c>BackupNotVerified</c> as a non-terminating error, unless the backup is sound.</summary>
    public static void Report(RunEvents events, EtcdMember source, EtcdBackup backup)
    {
        if (Of(source, backup.Snapshot) is { } fault)
        {
            events.HostFailed(source, new EtcdClusterException(EtcdError.BackupNotVerified, backup.Path, fault) { Subject = backup });
        }
    }
}
