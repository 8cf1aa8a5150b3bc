namespace EtcdHa.Core.Cluster.Safety;

/// <summary>
/// Keeps a topology from ending the off-site copies of the backups, or their encryption. A topology that lacks these settings may just be
/// outdated, so only an explicit parameter removes them.
/// </summary>
internal static class BackupProtectionRule
{
    public static EtcdHaException? Refusal(ClusterFacts facts, ChangeRequest request)
    {
        if (request.ScheduleFor(facts.Topology) is not { } desired || request.ScheduleEdit.CopyCommand is "")
        {
            return null;
        }

        if (desired.Copy is null)
        {
            return Dropped(facts, _ => true, "copy their backups to other storage", "-CopyCommand");
        }

        return desired.Copy.EncryptionCertificate is null && request.ScheduleEdit.EncryptionCertificate is not ""
            ? Dropped(
                facts, copy => copy.EncryptionCertificate is not null, "encrypt the copies of their backups", "-EncryptionCertificatePath")
            : null;
    }

    private static EtcdClusterException? Dropped(
        ClusterFacts facts, Func<EtcdBackupCopySettings, bool> isProtected, string protection, string parameter)
    {
        string members = string.Join(", ", facts.Hosts
            .Where(h => facts.RoleOf(h) != HostRole.Foreign && h.AppliedSettings.Schedule?.Copy is { } copy && isProtected(copy))
            .Select(h => h.Member));
        return members.Length == 0 ? null
            : new(EtcdError.BackupProtectionDropped, members, protection, parameter, facts.Refresh) { Subject = facts.Topology };
    }
}
