using EtcdHa.Core.Cluster.Diagnosis;
using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Features.Backup;

/// <summary>The default view of an <see cref="EtcdDatabaseRepair"/>.</summary>
internal static class SalvageText
{
    private const int MaxKeys = 10;

    public static Message Of(EtcdDatabaseRepair repair)
    {
        EtcdSnapshot snapshot = repair.Backup.Snapshot;
        return Message.Join(
        [
            $"Salvaged {BackupFindings.Describe(snapshot, null)} from {repair.Backup.Source}, "
                + (repair.IsTreeIntact ? "through the database's own tree." : "by a scan of all pages."),
            $"Backup: {repair.Path}",
            $"Members: {snapshot.Members.Count}. Leases: {snapshot.Leases}. "
                + $"Authentication: {(snapshot.IsAuthEnabled == true ? "on" : "off")}.",
            $"Types: {string.Join(", ", repair.Types)}.",
            .. repair.Findings.GroupBy(finding => finding.State).SelectMany(Lines),
            "",
            .. repair.Warnings.Select(warning => (Message)warning),
            "For the restore, run Get-EtcdCluster with the backup's folder in -BackupPath. See about_EtcdHa_DamagedDatabase.",
        ]);
    }

    // Kubernetes writes Events and Leases again by itself, so they must not crowd out the other objects.
    private static IEnumerable<Message> Lines(IGrouping<EtcdSalvageState, EtcdSalvageFinding> findings)
    {
        yield return "";
        yield return $"{findings.Key}: {findings.Count()}" + (findings.Count() > MaxKeys ? ". The property Findings has all of them." : "");
        foreach (EtcdSalvageFinding finding in findings.OrderByDescending(one => ObjectKey.Parse(one.Key)?.HoldsData)
            .ThenBy(one => one.ResourceType is ObjectKey.Events or "leases").Take(MaxKeys))
        {
            yield return ((Message)$"{finding.Key}: {finding.Reason}").AsItem();
        }

        if (findings.Key == EtcdSalvageState.BeingDeleted)
        {
            yield return "kubectl cannot undo that. To keep what belongs to such an object, run this command again with -ExcludeKey.";
        }
    }
}
