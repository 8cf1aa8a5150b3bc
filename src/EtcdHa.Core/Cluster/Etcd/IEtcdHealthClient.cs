namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>Asks running members how they are; the seam that lets waiting and reporting be tested without etcd.</summary>
internal interface IEtcdHealthClient
{
    /// <summary>
    /// Judges one endpoint over a connection of its own, as <c>etcdctl endpoint health</c> of 3.5 and newer does: healthy is a linearizable
    /// read that succeeds (or is answered by "permission denied"), and no alarm anywhere in the cluster. Members of 3.4 are held to the
    /// same rule, although etcdctl 3.4 ignores alarms. The status comes with it, also without quorum.
    /// </summary>
    /// <param name="commandTimeout">Bound of the whole check; more than zero, at most a day. Null: 5 s, etcdctl's own.</param>
    /// <returns>A row in every case; what went wrong is its <see cref="EtcdEndpointHealth.Error"/>.</returns>
    Task<EtcdEndpointHealth> CheckAsync(
        EtcdEndpoint endpoint,
        EtcdClientCredentials credentials,
        TimeSpan? commandTimeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>
    /// Asks one member who the members are, as <c>--cluster</c> of etcdctl does. The answer is the member's own view, so that it comes
    /// without quorum too; a member cut off from the others may not know of a recent change. Right after a check that succeeded it is the
    /// cluster's: the linearizable read brought the member up to date, also in etcd 3.4 and older, which have no linearizable list.
    /// </summary>
    /// <param name="commandTimeout">Bound of the whole call; more than zero, at most a day. Null: 5 s.</param>
    /// <exception cref="EtcdClusterException"><c>EtcdMemberListFailed</c>: no answer, or an error for one.</exception>
    Task<IReadOnlyList<EtcdClusterMember>> ListMembersAsync(
        EtcdEndpoint endpoint,
        EtcdClientCredentials credentials,
        TimeSpan? commandTimeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>Asks the leader to hand its leadership to another member, and waits until it has.</summary>
    /// <param name="targetId">Member ID in hex. One that is dead lets the call hang until its time is over.</param>
    /// <param name="commandTimeout">Bound of the whole call; more than zero, at most a day. Null: 5 s.</param>
    /// <exception cref="EtcdClusterException"><c>EtcdLeaderNotMoved</c>: no answer in time, or an error for one.</exception>
    Task MoveLeaderAsync(
        EtcdEndpoint endpoint,
        EtcdClientCredentials credentials,
        string targetId,
        TimeSpan? commandTimeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>Sends a change of the members once; any member that votes passes it on to the leader.</summary>
    /// <param name="commandTimeout">Bound of the whole call; more than zero, at most a day. Null: 5 s.</param>
    /// <exception cref="EtcdClusterException"><c>EtcdMembersNotChanged</c>: an error, or no answer in time; then it may be done all the
    /// same.</exception>
    Task ChangeMembersAsync(
        EtcdEndpoint endpoint,
        EtcdClientCredentials credentials,
        MemberChange change,
        TimeSpan? commandTimeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>Has a member hash all its data of one revision, which reads every key.</summary>
    /// <param name="revision">The revision; 0: its newest.</param>
    /// <param name="commandTimeout">Bound of the whole call; more than zero, at most a day. Null: 5 s.</param>
    /// <exception cref="EtcdClusterException"><c>EtcdHashFailed</c>: no answer in time, or an error for one.</exception>
    Task<EtcdDataHash> HashAsync(
        EtcdEndpoint endpoint,
        EtcdClientCredentials credentials,
        long revision,
        TimeSpan? commandTimeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>Has a member stream its database, as <c>etcdctl snapshot save</c> does, with the SHA-256 of all of it at the end.</summary>
    /// <param name="progress">Told the bytes that came, and the bytes there are.</param>
    /// <exception cref="EtcdClusterException"><c>EtcdSnapshotFailed</c>: an error, or nothing came for half a minute.</exception>
    Task SaveSnapshotAsync(
        EtcdEndpoint endpoint,
        EtcdClientCredentials credentials,
        Stream destination,
        Action<long, long>? progress = null,
        CancellationToken cancellationToken = default);

    /// <summary>Has a member do something with its data.</summary>
    /// <exception cref="EtcdClusterException">The call's own error: no answer in its time, or an error for one.</exception>
    Task<T> CallAsync<T>(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, EtcdCall<T> call, CancellationToken cancellationToken = default);
}
