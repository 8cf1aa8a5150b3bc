using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.BackupTimer;

namespace EtcdHa.Core.Status.Facts;

/// <summary>Selects the backups that protect the cluster as it runs now.</summary>
internal static class OwnBackups
{
    /// <summary>Returns the scheduled backups with their hosts, and the newest verified backup on the workstation with no host.</summary>
    public static IEnumerable<(DateTimeOffset Time, EtcdMember? Host)> Everywhere(StatusFacts facts)
    {
        foreach (ScheduledBackupCopy copy in facts.Copies.OfType<ScheduledBackupCopy>())
        {
            if (copy is { Relation: Relation.History, Time: { } time } && time <= facts.Now + ScheduledBackup.ClockTolerance)
            {
                yield return (time, copy.Host);
            }
        }

        if (NewestVerified(facts) is { } verified)
        {
            yield return (verified.Time, null);
        }
    }

    /// <summary>Returns the cluster's best verified backup on the workstation since its last restore.</summary>
    public static EtcdBackup? NewestVerified(StatusFacts facts)
    {
        ClusterHistory history = facts.History;
        return Of(facts).Where(b => b.IsVerified).MaxBy(b => (history.RankOf(KnownRevision.Of(b)), b.Time));
    }

    /// <summary>Returns the cluster's backups on the workstation since its last restore.</summary>
    public static IEnumerable<EtcdBackup> Of(StatusFacts facts)
    {
        string? clusterId = facts.Quorum.ClusterId;
        if (clusterId is null && EtcdIds.AreKnown(facts.Topology))
        {
            clusterId = EtcdIds.Hex(EtcdIds.ClusterId(facts.Topology));
        }

        if (clusterId is null || facts.Backups is null)
        {
            return [];
        }

        return facts.Backups.Where(backup => backup.ClusterId == clusterId && !backup.Snapshot.IsSalvaged)
            .Where(backup => facts.Identity.Owns(ClusterIdentity.Of(backup)) != Ownership.Foreign);
    }
}
