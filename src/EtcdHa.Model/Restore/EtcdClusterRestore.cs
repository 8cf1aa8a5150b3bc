namespace EtcdHa;

/// <summary>The result of restoring a cluster from a snapshot or from one member's data, and verifying its health.</summary>
public sealed record EtcdClusterRestore : ICompactJson
{
    /// <summary>
    /// The topology to use for commands after the restore. It has the initial-cluster-token and the cluster ID of the restored cluster.
    /// </summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The absolute path of the staging folder on the workstation.</summary>
    public required string StagingPath { get; init; }

    /// <summary>The snapshot file or the member that the data was restored from.</summary>
    public required string Source { get; init; }

    /// <summary>The ID of the new cluster in lower-case hex. Members of the old cluster cannot join it.</summary>
    public required string ClusterId { get; init; }

    /// <summary>
    /// The latest etcd revision in the restored data; null if the revision could not be read. Writes after this revision are not in the
    /// restored cluster.
    /// </summary>
    public long? RestoredRevision { get; init; }

    /// <summary>The index of the last entry of the old cluster's Raft log that the restored data contains.</summary>
    public ulong? RestoredIndex { get; init; }

    /// <summary>The Raft term of the entry at <see cref="RestoredIndex"/>; null for etcd 3.4, or if unknown.</summary>
    public ulong? RestoredTerm { get; init; }

    /// <summary>
    /// The highest revision in the restored data and in the old data directories of the reachable hosts. An unreachable host may have had a
    /// higher one. Writes after RestoredRevision exist only in the old data directories, which the restore renamed.
    /// </summary>
    public long NewestKnownRevision { get; init; }

    /// <summary>
    /// The etcd revision of the cluster after the restore. The restore raises the revision, so that clients never see it decrease.
    /// </summary>
    public required long Revision { get; init; }

    /// <summary>The number of voting members in the restored cluster.</summary>
    public required int Voters { get; init; }

    /// <summary>The number of voting members that are healthy after the restore.</summary>
    public required int Healthy { get; init; }

    /// <summary>The duration of the restore, from the first inspection of the hosts to the final verification.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>
    /// The snapshot that a rollback saved just before it stopped the cluster. It lacks the writes between the two, which
    /// <see cref="OldDataPath"/> has. Null if this run saved no snapshot.
    /// </summary>
    public string? UndoSnapshotPath { get; init; }

    /// <summary>The member whose host has <see cref="OldDataPath"/>.</summary>
    public string? OldDataMember { get; init; }

    /// <summary>
    /// The newest of the databases that a rollback has renamed. To undo the rollback, download it with Copy-EtcdBackup -Source, and restore
    /// it. Null if this run saved no snapshot, or if no such database can be read.
    /// </summary>
    public string? OldDataPath { get; init; }

    /// <summary>Returns the cluster name, and the snapshot file or member that the cluster was restored from.</summary>
    public override string ToString() => $"{Topology}: restored from {Source}";
}
