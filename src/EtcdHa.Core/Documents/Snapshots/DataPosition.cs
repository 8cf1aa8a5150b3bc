namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>A database's position in its cluster's history: revision, Raft index and Raft term.</summary>
/// <param name="Index">The index of the last Raft log entry that was applied to the database.</param>
/// <param name="Term">The term of the last applied Raft log entry. etcd 3.4 does not store it.</param>
internal sealed record DataPosition(long Revision, ulong? Index, ulong? Term)
{
    /// <summary>The revision is that of the newest entry, or the compaction revision if a compaction removed the newest entries.</summary>
    public static DataPosition Of(EtcdSnapshot snapshot)
        => new(Math.Max(snapshot.Revision ?? 0, snapshot.CompactRevision ?? 0), snapshot.ConsistentIndex, snapshot.Term);
}
