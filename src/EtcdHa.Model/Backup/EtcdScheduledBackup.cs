namespace EtcdHa;

/// <summary>A backup that the timer has taken on a host. Pipe it to <c>Copy-EtcdBackup</c> or <c>Restore-EtcdCluster</c>.</summary>
public sealed record EtcdScheduledBackup : ICompactJson
{
    /// <summary>The topology whose hosts were searched. It never comes from the backup.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The absolute path of the staging folder.</summary>
    public string? StagingPath { get; init; }

    /// <summary>The name of the topology, or a text that says that the backup is not known to be of this cluster.</summary>
    public required string Cluster { get; init; }

    /// <summary>When the backup was taken according to the host's clock, in UTC.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>The etcd revision just before the snapshot was taken.</summary>
    public required long Revision { get; init; }

    /// <summary>The member whose host has the backup.</summary>
    public required EtcdMember Member { get; init; }

    /// <summary>The absolute path of the snapshot on the host.</summary>
    public required string Source { get; init; }

    /// <summary>The member and the path, as -BackupPath of a restore takes them.</summary>
    public string BackupPath => $"{Member}:{Source}";

    /// <summary>The size of the snapshot in bytes; null if it could not be read.</summary>
    public long? Length { get; init; }

    /// <summary>
    /// Whether the host verified the checksum when it took the backup, and the size is still that of a snapshot. A download verifies the
    /// content again.
    /// </summary>
    public bool IsVerified { get; init; }

    /// <inheritdoc cref="EtcdBackup.HasLeader"/>
    public bool HasLeader { get; init; } = true;

    /// <summary>The cluster ID in lower-case hex.</summary>
    public required string ClusterId { get; init; }

    /// <inheritdoc cref="EtcdBackup.ClusterUid"/>
    public string? ClusterUid { get; init; }

    /// <inheritdoc cref="EtcdBackup.Timeline"/>
    public string? Timeline { get; init; }

    /// <summary>Returns <see cref="BackupPath"/>.</summary>
    public override string ToString() => BackupPath;
}
