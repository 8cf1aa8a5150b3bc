namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>
/// A member's hash of its data (<c>etcdctl endpoint hashkv</c>). Two hashes are comparable only at the same revision and the same compact
/// revision.
/// </summary>
/// <param name="LatestRevision">The member's latest revision at the time of the request.</param>
internal sealed record EtcdDataHash(uint Hash, long CompactRevision, long LatestRevision);
