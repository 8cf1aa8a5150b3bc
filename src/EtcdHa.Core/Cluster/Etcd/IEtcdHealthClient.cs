namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>
/// Sends requests to one etcd endpoint; tests replace it to run without etcd. This folder has the gRPC client, the diagnosis of connection
/// and TLS failures, and etcdctl's output formats.
/// </summary>
internal interface IEtcdHealthClient
{
    /// <summary>
    /// Checks an endpoint over a new connection, like <c>etcdctl endpoint health</c> in etcd 3.5 and later. It is healthy if a linearizable
    /// read succeeds or returns "permission denied", and the cluster has no alarm. Unlike in etcdctl 3.4, alarms also count for etcd 3.4.
    /// The result includes the member's status even without a quorum.
    /// </summary>
    /// <param name="commandTimeout">The timeout of the whole check: more than zero, at most one day. Null means 5 s, as in etcdctl.</param>
    /// <returns>The health of the endpoint. A failed check does not throw; it sets <see cref="EtcdEndpointHealth.Error"/>.</returns>
    Task<EtcdEndpointHealth> CheckAsync(
        EtcdEndpoint endpoint,
        EtcdClientCredentials credentials,
        TimeSpan? commandTimeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>
    /// Returns the member list as one member knows it, like etcdctl's <c>--cluster</c> option. This works without a quorum, so the list may
    /// be stale. For a current list on any etcd version, call this directly after a successful health check, whose linearizable read brings
    /// the member up to date.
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

    /// <summary>Sends a membership change to any voter, without retries. etcd forwards it to the leader.</summary>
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

    /// <exception cref="EtcdClusterException">The request timed out or failed. The error ID comes from <paramref name="call"/>.</exception>
    Task<T> CallAsync<T>(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, EtcdCall<T> call, CancellationToken cancellationToken = default);
}
