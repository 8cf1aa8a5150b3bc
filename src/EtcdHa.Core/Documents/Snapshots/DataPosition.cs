namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>A database's position in its cluster's history: revision, Raft index and Raft term.</summary>
/// <param name="Index">The index of the last Raft log entry that was applied to the database.</param>
/// <param name="Term">The term of the last applied Raft log entry. etcd 3.4 does not store it.</param>
internal sealed record DataPosition(long Revision, ulong? Index, ulong? Term)
{
    /// <summary>
    /// Returns the etcd revision, Raft index and Raft term of a snapshot. The revision is normally that of the snapshot's newest entry. If
    /// a compaction removed the newest entries, the compaction revision is higher, and is returned instead.
    /// </summary>
    public static DataPosition Of(EtcdSnapshot snapshot)
        => new(Math.Max(snapshot.Revision ?? 0, snapshot.CompactRevision ?? 0), snapshot.ConsistentIndex, snapshot.Term);
}
