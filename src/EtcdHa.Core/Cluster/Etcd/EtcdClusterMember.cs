using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>An entry of the cluster's member list (<c>etcdctl member list</c>).</summary>
/// <param name="Id">The member ID, in lower-case hex without padding.</param>
/// <param name="Name">The member name; empty if the member was added but has not started.</param>
/// <param name="ClientUrls">The advertised client URLs; empty if the member has not started.</param>
internal sealed record EtcdClusterMember(
    string Id, string Name, IReadOnlyList<string> PeerUrls, IReadOnlyList<string> ClientUrls, bool IsLearner)
{
    /// <summary>The peer URL of a member that was started or restored without the cluster flags.</summary>
    public const string DefaultPeerUrl = "http://localhost:2380";

    public bool HasDefaultUrl => PeerUrls is [DefaultPeerUrl];

    /// <summary>The host in the first peer URL; null if that URL is invalid.</summary>
    public string? Host => PeerUrls is [var url, ..] ? MemberUrl.Parse(url)?.Host : null;

    /// <summary>Returns an entry without an ID.</summary>
    public static EtcdClusterMember At(string name, string peerUrl) => new("", name, [peerUrl], [], IsLearner: false);

    /// <summary>Parses the value of --initial-cluster.</summary>
    public static IReadOnlyList<EtcdClusterMember> ListOf(string initialCluster)
        => [.. initialCluster.Split(',').Select(e => e.Split('=', 2)).Where(e => e.Length == 2).Select(e => At(e[0], e[1]))];
}
