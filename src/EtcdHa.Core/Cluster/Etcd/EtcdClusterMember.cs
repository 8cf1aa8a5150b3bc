namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>An entry of the cluster's member list (<c>etcdctl member list</c>).</summary>
/// <param name="Id">The member ID, in lower-case hex without padding.</param>
/// <param name="Name">The member name; empty if the member was added but has not started.</param>
/// <param name="ClientUrls">The advertised client URLs; empty if the member has not started.</param>
internal sealed record EtcdClusterMember(
    string Id, string Name, IReadOnlyList<string> PeerUrls, IReadOnlyList<string> ClientUrls, bool IsLearner);
