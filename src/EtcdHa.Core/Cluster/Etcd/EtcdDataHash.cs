namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>A member's hash of its data (<c>etcdctl endpoint hashkv</c>). Those of two members say something only at the same revision and
/// compaction.</summary>
/// <param name="Newest">The member's newest revision when it was asked.</param>
internal sealed record EtcdDataHash(uint Hash, long CompactRevision, long Newest);
