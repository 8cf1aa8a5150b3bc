using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Configuration.Text;

namespace EtcdHa.Core.Cluster.Rules;

/// <summary>
/// Keeps a topology from ending the off-site copies of the backups, or their encryption. A topology that lacks these settings may just be
/// outdated, so only an explicit parameter removes them. Copies without encryption also begin only on request.
/// </summary>
internal static class BackupProtectionRule
{
    public static EtcdHaException? Refusal(ClusterFacts facts, ChangeRequest request)
        => request.IsRecovery ? null : Conflict(facts, request);

    /// <summary>Checks whether a recovery installs no backup timer, because any other command would refuse its schedule.</summary>
    public static bool KeepsTimers(ClusterFacts facts, ChangeRequest request)
        => request.IsRecovery && (Conflict(facts, request) is not null || FreshnessRule.ScheduleDifferences(facts, request).Any());

    private static EtcdClusterException? Conflict(ClusterFacts facts, ChangeRequest request)
    {
        if (request.ScheduleFor(facts.Topology) is not { } desired || request.ScheduleEdit.CopyCommand is "")
        {
            return null;
        }

        if (desired.Copy is null)
        {
            return Dropped(facts, request, _ => true, "copy their backups to other storage", "-CopyCommand");
        }

        if (desired.Copy.EncryptionCertificate is not null || request.ScheduleEdit.EncryptionCertificate is "")
        {
            return null;
        }

        EtcdClusterException? dropped = Dropped(
            facts, request, copy => copy.EncryptionCertificate is not null, "encrypt the copies of their backups",
            "-EncryptionCertificatePath");
        return dropped ?? NewPlainCopy(facts, request, desired.Copy);
    }

    private static EtcdClusterException? NewPlainCopy(ClusterFacts facts, ChangeRequest request, EtcdBackupCopySettings desired)
    {
        // A restore may find no host that could show the schedule.
        bool isRebuild = request.Operation == ClusterOperation.Restore && facts.OwnHosts.All(host => host.Ca is null);
        if (desired.AllowUnencrypted || isRebuild)
        {
            return null;
        }

        bool IsSame(EtcdBackupScheduleSettings? schedule)
            => schedule?.Copy is { EncryptionCertificate: null } copy && copy.Command == desired.Command;
        bool exists = facts.Hosts.Count == 0
            ? IsSame(facts.Topology.BackupSchedule)
            : facts.OwnHosts.Any(host => IsSame(host.AppliedSettings.Schedule));
        return exists ? null : new(EtcdError.BackupEncryptionRequired, facts.Topology) { Subject = facts.Topology };
    }

    private static EtcdClusterException? Dropped(
        ClusterFacts facts, ChangeRequest request, Func<EtcdBackupCopySettings, bool> isProtected, string protection, string parameter)
    {
        bool IsProtected(EtcdBackupScheduleSettings? schedule) => schedule?.Copy is { } copy && isProtected(copy);

        // One host is enough to stop a command, but not the command that removes it.
        string members = string.Join(", ", facts.OwnHosts
            .Where(h => IsProtected(h.AppliedSettings.Schedule) && !(request is RemoveMemberRequest && request.IsTarget(h.Member)))
            .Select(h => h.Member));
        bool refreshHelps = facts.Claims.Of(facts.OwnHosts.Where(h => h.Ca is not null), h => h.AppliedSettings.Schedule)
            is not { } claim || (claim.IsUndisputed && IsProtected(claim.Value));
        EtcdError error = refreshHelps ? EtcdError.BackupProtectionDropped : EtcdError.BackupProtectionDisputed;
        CommandLine remove = CommandText.WithStaging(facts.Topology, facts.Staged.Path, "Register-EtcdBackupSchedule", $"{parameter} ''");
        return members.Length == 0 ? null : new(error, members, protection, remove, facts.Refresh) { Subject = facts.Topology };
    }
}
