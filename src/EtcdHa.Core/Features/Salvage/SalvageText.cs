using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.Salvage.Database;

namespace EtcdHa.Core.Features.Salvage;

/// <summary>The texts about a salvage: its default view, its saved findings, and the clusters to choose from.</summary>
internal static class SalvageText
{
    private const int MaxKeys = 10;
    private const int MaxNames = 30;

    // Kubernetes creates none of these by default, so they show which cluster was in use.
    private static readonly string[] Workloads = ["deployments", "statefulsets", ObjectKey.Volumes, ObjectKey.Secrets];

    public static Message Of(EtcdDatabaseRepair repair)
    {
        EtcdSnapshot snapshot = repair.Backup.Snapshot;
        return Message.Join(
        [
            $"Salvaged {BackupText.Describe(snapshot, null)} from {repair.Backup.Source}, "
                + (repair.IsTreeIntact ? "through the database's own tree." : "by a scan of all pages."),
            $"Backup: {repair.Path}",
            $"Members: {snapshot.Members.Count}. Leases: {snapshot.Leases}. "
                + $"Authentication: {(snapshot.IsAuthEnabled == true ? "on" : "off")}.",
            $"Types: {string.Join(", ", repair.Types)}.",
            .. repair.Findings.GroupBy(finding => finding.State).OrderBy(state => state.Key).SelectMany(Lines),
            .. CountDoubts(repair.Doubts),
            "",
            .. repair.Findings.Count == 0 ? (Message[])[] : [$"All findings: {repair.FindingsPath}"],
            .. repair.Warnings.Select(warning => (Message)warning),
            "For the restore, run Get-EtcdCluster with the backup's folder in -BackupPath. See about_EtcdHa_DamagedDatabase.",
        ]);
    }

    public static IEnumerable<EtcdSalvagedType> CountTypes(DatabaseSalvage salvage) => salvage.Groups.GroupBy(group => group.Resource)
        .Select(type => new EtcdSalvagedType(type.Key, type.Count())).OrderBy(type => type.ResourceType, StringComparer.Ordinal);

    /// <param name="clusters">Oldest first, with their keys chosen.</param>
    public static Message ListClusters(IReadOnlyList<DatabaseSalvage> clusters) => Message.Join(clusters.Select((cluster, i) =>
    {
        string age = i == clusters.Count - 1 ? "the newest, which etcd served last" : "older";
        IEnumerable<string> namespaces = cluster.Groups.Where(group => group.IsNamespaced).Select(group => group.Namespace).Distinct()
            .Order(StringComparer.Ordinal).DefaultIfEmpty("none");
        IEnumerable<string> counts = Workloads.Select(type => $"{type} {cluster.Groups.Count(group => group.Resource == type)}");
        Message line = $"Cluster {i + 1} ({age}): {Plural.Of(cluster.Keys, "key")}, with {string.Join(", ", counts)}. "
            + $"Namespaces: {TerminalText.List(namespaces, MaxNames)}.";
        return line.AsItem();
    }));

    /// <summary>Returns the lines of a file that Import-Csv reads.</summary>
    public static IEnumerable<string> ToCsv(IEnumerable<EtcdSalvageFinding> findings)
    {
        return findings.Select(finding => $"{finding.State},{Quote(finding.ResourceType)},{Quote(finding.Key)},{Quote(finding.Reason)}")
            .Prepend("State,ResourceType,Key,Reason");

        // A spreadsheet would run a key that begins like a formula.
        static string Quote(string text)
        {
            string prefix = text.TrimStart() is ['=' or '+' or '-' or '@', ..] ? "'" : "";
            return $"\"{prefix}{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
        }
    }

    private static IEnumerable<Message> Lines(IGrouping<EtcdSalvageState, EtcdSalvageFinding> findings)
    {
        yield return "";
        if (findings.Key == EtcdSalvageState.FromLog)
        {
            yield return $"{findings.Key}: {findings.Count()}. These writes and deletions were taken from the write-ahead log.";
            yield break;
        }

        yield return $"{findings.Key}: {findings.Count()}" + (findings.Count() > MaxKeys ? $". The {MaxKeys} most important:" : "");
        foreach (EtcdSalvageFinding finding in findings.Take(MaxKeys))
        {
            yield return ((Message)$"{finding.Key}: {finding.Reason}").AsItem();
        }

        if (findings.Key == EtcdSalvageState.BeingDeleted)
        {
            yield return "kubectl cannot undo that. To keep what belongs to such an object, run this command again with -ExcludeKey.";
        }
    }

    private static IEnumerable<Message> CountDoubts(IReadOnlyList<EtcdSalvageFinding> doubts)
    {
        if (doubts.Count == 0)
        {
            yield break;
        }

        yield return "";
        yield return "Doubts without evidence for the single key:";
        foreach (IGrouping<string, EtcdSalvageFinding> same in doubts.OrderBy(doubt => doubt.State).GroupBy(doubt => doubt.Reason))
        {
            yield return ((Message)$"{Plural.Of(same.Count(), "key")} {same.First().State}: {same.Key}").AsItem();
        }
    }
}
