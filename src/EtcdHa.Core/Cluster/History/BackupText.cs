using System.Globalization;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Cluster.History;

/// <summary>Describes a copy of the data, so that the operator can choose between copies.</summary>
internal static class BackupText
{
    /// <summary>Returns what distinguishes a backup from those of another timeline: its hosts, its time and its size.</summary>
    public static string Describe(EtcdBackup backup)
    {
        IEnumerable<string> hosts = backup.MemberAddresses ?? [backup.Source];
        return $"hosts {string.Join(", ", hosts)}, {Describe(backup.Snapshot, backup)}";
    }

    /// <param name="backup">The backup that the snapshot is part of, if any.</param>
    public static string Describe(EtcdSnapshot snapshot, EtcdBackup? backup)
    {
        // The timer does not count the keys.
        long revision = DataPosition.Of(snapshot).Revision;
        string size = snapshot.Keys is { } keys
            ? new ServedData(revision, keys).ToString()
            : string.Create(CultureInfo.InvariantCulture, $"{EtcdHealthText.Size(snapshot.Length)} at revision {revision}");

        // The time of a salvage is not the age of its data.
        return backup is null || snapshot.IsSalvaged
            ? size
            : string.Create(CultureInfo.InvariantCulture, $"{size}, from {backup.Time.UtcDateTime:yyyy-MM-dd HH:mm} UTC");
    }
}
