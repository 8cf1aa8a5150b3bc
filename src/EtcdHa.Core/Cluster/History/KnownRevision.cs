using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Cluster.History;

/// <summary>A revision that a cluster is known to have reached.</summary>
/// <param name="Source">Where the revision was found, such as "the backup x.db".</param>
/// <param name="Timeline">Null if it is unknown, as for a snapshot from etcdctl.</param>
internal sealed record KnownRevision(long Revision, string Source, Timeline? Timeline)
{
    /// <summary>The revision of an etcd to which nothing has been written.</summary>
    public const long Empty = 1;

    /// <summary>Whether the data had <see cref="ClusterUid.Key"/> at that revision; null if unknown.</summary>
    public bool? HasUidKey { get; init; }

    /// <summary>Whether the revision is from the cluster's own hosts or staging folder. A backup may be from a copy elsewhere.</summary>
    public bool IsFromCluster { get; init; }

    /// <param name="backup">The backup that the snapshot is part of, if any.</param>
    public static KnownRevision Of(EtcdSnapshot snapshot, EtcdBackup? backup)
    {
        Timeline? timeline = backup?.ClusterId is { } id ? Timeline.Parse(backup.Timeline, id) : null;
        return new(DataPosition.Of(snapshot).Revision, $"the backup {Path.GetFileName(snapshot.Path)}", timeline)
        {
            // A salvage can lose any key.
            HasUidKey = snapshot is { IsSalvaged: true, ClusterUid: null } ? null : snapshot.ClusterUid is not null,
        };
    }

    public static KnownRevision Of(EtcdBackup backup) => Of(backup.Snapshot, backup);

    public static KnownRevision Of(ScheduledBackup backup, EtcdMember host)
        => new(backup.Revision, $"a scheduled backup on {host}", backup.Timeline) { HasUidKey = backup.HasUidKey };

    /// <param name="place">A member's name, or the staging folder.</param>
    public static KnownRevision Of(ClusterRecord record, string place)
        => new(record.Revision, $"the record of {place}", record.Timeline) { HasUidKey = record.HasUidKey, IsFromCluster = true };

    public KnownRevision WithoutTimeline() => this with { Timeline = null };
}
