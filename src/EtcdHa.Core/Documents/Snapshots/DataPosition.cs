namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>How far a database has come in its cluster's history.</summary>
/// <param name="Index">The last entry of the Raft log that is in it.</param>
/// <param name="Term">Of that entry; etcd 3.4 did not write it down.</param>
internal sealed record DataPosition(long Revision, ulong? Index, ulong? Term)
{
    /// <summary>A member whose newest entries were all compacted is at the compaction's revision.</summary>
    public static DataPosition Of(EtcdSnapshot snapshot)
        => new(Math.Max(snapshot.Revision ?? 0, snapshot.CompactRevision ?? 0), snapshot.ConsistentIndex, snapshot.Term);
}
