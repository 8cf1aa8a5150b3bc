using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Sends requests to the members of a cluster, directly or through SSH.</summary>
internal interface IEtcdClusterClient
{
    /// <summary>Makes the next request reload the certificate files. Call it only while no request is running.</summary>
    void ReloadCredentials();

    /// <summary>Checks the health of all members of a topology in parallel.</summary>
    /// <param name="topology">The cluster's topology. Every call on this client must pass the same topology object.</param>
    /// <returns>One result per member, in topology order. If a member does not respond, its result contains the reason.</returns>
    /// <exception cref="EtcdCertificateException">No client certificate is available.</exception>
    Task<IReadOnlyList<EtcdEndpointHealth>> CheckAsync(EtcdTopology topology, CancellationToken cancellationToken);

    /// <summary>Checks a member that is not in the topology. It is unhealthy if a different member responds at its URL.</summary>
    Task<EtcdEndpointHealth> CheckAsync(EtcdTopology topology, EtcdClusterMember listed, CancellationToken cancellationToken);

    /// <summary>Checks the etcd at any URL, through a tunnel from another host.</summary>
    Task<EtcdEndpointHealth> CheckFromAsync(EtcdTopology topology, EtcdSshTarget from, MemberUrl url, CancellationToken cancellationToken);

    /// <param name="member">The member to query, which has just responded to a health check.</param>
    /// <returns>The member list; null if the member does not return it.</returns>
    Task<IReadOnlyList<EtcdClusterMember>?> MembersAsync(EtcdTopology topology, EtcdMember member, CancellationToken cancellationToken);

    /// <summary>Transfers leadership from the leader to another member, with a timeout of 5 s.</summary>
    /// <exception cref="EtcdClusterException"><c>LeaderTransferFailed</c>.</exception>
    Task MoveLeaderAsync(EtcdTopology topology, EtcdMember leader, string targetId, CancellationToken cancellationToken);

    /// <summary>Sends a membership change to one voter, without retries.</summary>
    /// <exception cref="EtcdClusterException"><c>MembershipChangeFailed</c>: the request failed, but etcd may have applied the change
    /// anyway.</exception>
    Task ChangeMembersAsync(EtcdTopology topology, EtcdMember endpoint, MemberChange change, CancellationToken cancellationToken);

    /// <summary>Returns a member's hash of its data at a revision. Revision 0 means the latest revision.</summary>
    /// <exception cref="EtcdClusterException"><c>EtcdHashFailed</c>.</exception>
    Task<EtcdDataHash> HashAsync(EtcdTopology topology, EtcdMember member, long revision, CancellationToken cancellationToken);

    /// <summary>
    /// Returns the cluster version, such as <c>3.5.0</c>, which is the lowest version of any member; null if the member does not report it.
    /// </summary>
    Task<string?> ClusterVersionAsync(EtcdTopology topology, EtcdMember member, CancellationToken cancellationToken);

    /// <summary>Downloads a snapshot, which ends with the database's SHA-256.</summary>
    /// <param name="progress">Called with the bytes received and the total bytes.</param>
    /// <exception cref="EtcdClusterException"><c>SnapshotFailed</c>.</exception>
    Task SaveSnapshotAsync(
        EtcdTopology topology, EtcdMember member, Stream destination, Action<long, long>? progress, CancellationToken cancellationToken);

    /// <exception cref="EtcdClusterException">The request failed, with the error ID of <paramref name="call"/>.</exception>
    Task<T> CallAsync<T>(EtcdTopology topology, EtcdMember member, EtcdCall<T> call, CancellationToken cancellationToken);

    /// <summary>Sends a request to a member through a tunnel from another member's host.</summary>
    /// <exception cref="EtcdClusterException">The request failed, with the error ID of <paramref name="call"/>.</exception>
    Task<T> CallFromAsync<T>(
        EtcdTopology topology, EtcdMember from, EtcdMember member, EtcdCall<T> call, CancellationToken cancellationToken);
}
