using EtcdHa.Core.Cluster.Etcd;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Talks to the members of a cluster, however they are reached.</summary>
internal interface IEtcdClusterClient
{
    /// <summary>Makes the next request read the certificates again, after they were replaced. No request may be running.</summary>
    void ReloadCredentials();

    /// <summary>Asks all members of a topology at the same time.</summary>
    /// <param name="topology">The topology; the same object in every call.</param>
    /// <returns>One row a member, in the topology's order; a member that does not answer is a row that says why.</returns>
    /// <exception cref="EtcdCertificateException">There is no client certificate to ask with.</exception>
    Task<IReadOnlyList<EtcdEndpointHealth>> CheckAsync(EtcdTopology topology, CancellationToken cancellationToken);

    /// <summary>Asks a member of the cluster's list that the topology does not have. Whoever else answers at its URLs is not it.</summary>
    Task<EtcdEndpointHealth> CheckAsync(EtcdTopology topology, EtcdClusterMember listed, CancellationToken cancellationToken);

    /// <summary>Asks one member who the members are.</summary>
    /// <param name="member">The member that is asked; it answered just now.</param>
    /// <returns>The members; null when it does not tell.</returns>
    Task<IReadOnlyList<EtcdClusterMember>?> MembersAsync(EtcdTopology topology, EtcdMember member, CancellationToken cancellationToken);

    /// <summary>Asks the leader to hand its leadership to another member, within 5 s.</summary>
    /// <exception cref="EtcdClusterException"><c>EtcdLeaderNotMoved</c>.</exception>
    Task MoveLeaderAsync(EtcdTopology topology, EtcdMember leader, string targetId, CancellationToken cancellationToken);

    /// <summary>Sends a change of the members once, to one that votes.</summary>
    /// <exception cref="EtcdClusterException"><c>EtcdMembersNotChanged</c>: it may be done all the same.</exception>
    Task ChangeMembersAsync(EtcdTopology topology, EtcdMember endpoint, MemberChange change, CancellationToken cancellationToken);

    /// <summary>Has a member hash its data of one revision; 0: of its newest.</summary>
    /// <exception cref="EtcdClusterException"><c>EtcdHashFailed</c>.</exception>
    Task<EtcdDataHash> HashAsync(EtcdTopology topology, EtcdMember member, long revision, CancellationToken cancellationToken);

    /// <summary>Asks a member which version the cluster works as, that of its oldest member: <c>3.5.0</c>; null when it does not
    /// tell.</summary>
    Task<string?> ClusterVersionAsync(EtcdTopology topology, EtcdMember member, CancellationToken cancellationToken);

    /// <summary>Has a member stream its database, with the SHA-256 of all of it at the end.</summary>
    /// <param name="progress">Told the bytes that came, and the bytes there are.</param>
    /// <exception cref="EtcdClusterException"><c>EtcdSnapshotFailed</c>.</exception>
    Task SaveSnapshotAsync(
        EtcdTopology topology, EtcdMember member, Stream destination, Action<long, long>? progress, CancellationToken cancellationToken);

    /// <summary>Has one member do something with its data.</summary>
    /// <exception cref="EtcdClusterException">The call's own error.</exception>
    Task<T> CallAsync<T>(EtcdTopology topology, EtcdMember member, EtcdCall<T> call, CancellationToken cancellationToken);
}
