namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>
/// Sends requests to running etcd members. This is an interface so that the code that waits for members and reports their health can be
/// tested without etcd.
/// </summary>
internal interface IEtcdHealthClient
{
    /// <summary>
    /// Checks the health of one etcd endpoint over a new connection, like <c>etcdctl endpoint health</c> in etcd 3.5 and later. The
    /// endpoint is healthy if a linearizable read succeeds (or returns "permission denied") and the cluster has no alarm. Unlike etcdctl
    /// 3.4, this method also takes alarms into account for etcd 3.4 members. The returned object includes the member's status, even if the
    /// cluster has no quorum.
    /// </summary>
    /// <param name="commandTimeout">The timeout of the whole check: more than zero, at most one day. Null means 5 s, as in etcdctl.</param>
    /// <returns>The health of the endpoint. A failed check does not throw; it sets <see cref="EtcdEndpointHealth.Error"/>.</returns>
    Task<EtcdEndpointHealth> CheckAsync(
        EtcdEndpoint endpoint,
        EtcdClientCredentials credentials,
        TimeSpan? commandTimeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>
    /// Returns the cluster's member list as one member knows it, like etcdctl's <c>--cluster</c> option. The call works without quorum, so
    /// a partitioned member may return a stale list. To get a current list on any etcd version, call this method directly after a
    /// successful health check. The health check's linearizable read brings the member up to date.
    /// </summary>
    /// <param name="commandTimeout">The timeout of the whole call: more than zero, at most one day. Null means 5 s.</param>
    /// <exception cref="EtcdClusterException"><c>EtcdMemberListFailed</c>: the member did not respond, or returned an error.</exception>
    Task<IReadOnlyList<EtcdClusterMember>> ListMembersAsync(
        EtcdEndpoint endpoint,
        EtcdClientCredentials credentials,
        TimeSpan? commandTimeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>Transfers leadership from the leader to another member, and waits until the transfer is complete.</summary>
    /// <param name="targetId">The new leader's member ID in hex. If that member is down, the call hangs until the timeout.</param>
    /// <param name="commandTimeout">The timeout of the whole call: more than zero, at most one day. Null means 5 s.</param>
    /// <exception cref="EtcdClusterException"><c>LeaderTransferFailed</c>: the call timed out, or the leader returned an error.</exception>
    Task MoveLeaderAsync(
        EtcdEndpoint endpoint,
        EtcdClientCredentials credentials,
        string targetId,
        TimeSpan? commandTimeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>
    /// Sends a membership change to one member, without retries. The member can be any voting member, because etcd forwards the change to
    /// the leader.
    /// </summary>
    /// <param name="commandTimeout">The timeout of the whole call: more than zero, at most one day. Null means 5 s.</param>
    /// <exception cref="EtcdClusterException"><c>MembershipChangeFailed</c>: the member returned an error, or the call timed out. After a
    /// timeout the change may still have been applied.</exception>
    Task ChangeMembersAsync(
        EtcdEndpoint endpoint,
        EtcdClientCredentials credentials,
        MemberChange change,
        TimeSpan? commandTimeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>Returns a member's hash of all its data at one revision. The member reads every key to compute the hash.</summary>
    /// <param name="revision">The revision; 0 for the member's latest revision.</param>
    /// <param name="commandTimeout">The timeout of the whole call: more than zero, at most one day. Null means 5 s.</param>
    /// <exception cref="EtcdClusterException"><c>EtcdHashFailed</c>: the call timed out, or the member returned an error.</exception>
    Task<EtcdDataHash> HashAsync(
        EtcdEndpoint endpoint,
        EtcdClientCredentials credentials,
        long revision,
        TimeSpan? commandTimeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>Streams a snapshot from a member, like <c>etcdctl snapshot save</c>. The stream ends with the database's SHA-256.</summary>
    /// <param name="progress">Called with the bytes received and the total bytes.</param>
    /// <exception cref="EtcdClusterException"><c>SnapshotFailed</c>: the member returned an error, or sent no data for 30
    /// s.</exception>
    Task SaveSnapshotAsync(
        EtcdEndpoint endpoint,
        EtcdClientCredentials credentials,
        Stream destination,
        Action<long, long>? progress = null,
        CancellationToken cancellationToken = default);

    /// <summary>Sends a request, such as a maintenance request, to a member.</summary>
    /// <exception cref="EtcdClusterException">The request timed out or failed. The error ID comes from <paramref name="call"/>.</exception>
    Task<T> CallAsync<T>(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, EtcdCall<T> call, CancellationToken cancellationToken = default);
}
