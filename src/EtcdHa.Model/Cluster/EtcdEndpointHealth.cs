namespace EtcdHa;

/// <summary>The health of one endpoint, as <c>etcdctl endpoint health</c> and <c>endpoint status</c> report it.</summary>
public sealed record EtcdEndpointHealth : ICompactJson, IEtcdTestResult
{
    /// <summary>The client URL, such as <c>https://10.0.0.6:2379</c>.</summary>
    public required string Endpoint { get; init; }

    /// <summary>The topology, if the endpoint was taken from a topology.</summary>
    public EtcdTopology? Topology { get; init; }

    /// <summary>The member that the checked endpoint belongs to; null if the endpoint was not taken from a topology.</summary>
    public EtcdMember? Member { get; init; }

    /// <summary>The absolute path of the staging folder.</summary>
    public string? StagingPath { get; init; }

    /// <summary>The members of the topology that were not selected for the check. Empty if the check covers the whole cluster.</summary>
    public IReadOnlyList<string> UncheckedMembers { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The host that the check connected from, as <c>user@host[:port]</c>; null for the workstation.</summary>
    public string? From { get; init; }

    /// <summary>
    /// Whether a linearizable read succeeded and no alarm is active. A learner cannot serve linearizable reads, so it is healthy if it
    /// answers from its local data and follows a leader. Test-EtcdClusterHealth also requires one cluster ID and the same data.
    /// </summary>
    public required bool Healthy { get; init; }

    /// <summary>
    /// True if a linearizable read succeeded, even with an active alarm. False if the member responded but the read failed, or if it is a
    /// learner. Null if the member did not respond, or if it has a leader but did not answer the read in time.
    /// </summary>
    public bool? HasQuorum { get; init; }

    /// <summary>How long the health check's linearizable read took to succeed or fail.</summary>
    public required TimeSpan Took { get; init; }

    /// <summary>Why the endpoint is unhealthy; empty if it is healthy.</summary>
    public string Error { get; init; } = "";

    /// <summary>The etcd version; null if the member did not respond.</summary>
    public string? Version { get; init; }

    /// <summary>When the certificate that the member presented expires, in UTC; null if no connection was established.</summary>
    public DateTimeOffset? CertificateNotAfter { get; init; }

    /// <summary>The member ID in lower-case hex without padding, as etcdctl prints it; null if the member did not respond.</summary>
    public string? MemberId { get; init; }

    /// <summary>The cluster ID in lower-case hex without padding; null if the member did not respond.</summary>
    public string? ClusterId { get; init; }

    /// <summary>Whether this member is the leader.</summary>
    public bool? IsLeader { get; init; }

    /// <summary>Whether this member is a learner.</summary>
    public bool? IsLearner { get; init; }

    /// <summary>
    /// The member's role: <c>leader</c>, <c>follower</c>, or a learner with its progress, such as <c>learner, index 90 of 120</c>. Null if
    /// the member did not respond.
    /// </summary>
    public string? Role => (IsLearner, IsLeader) switch
    {
        (true, _) => $"learner, index {RaftIndex}" + (ClusterRaftIndex is { } target ? $" of {target}" : ""),
        (_, true) => "leader",
        (_, false) => "follower",
        _ => null,
    };

    /// <summary>Why the endpoint is unhealthy, or else its role and its version, such as <c>leader, 3.6.8</c>.</summary>
    public string Details => Error.Length > 0
        ? Error
        : string.Join(", ", new[] { IsLearner == true ? "learner" : Role, Version }.Where(part => part?.Length > 0));

    /// <summary>The leader's member ID in hex; null if there is no leader or the member did not respond.</summary>
    public string? LeaderId { get; init; }

    /// <summary>The member's current Raft term.</summary>
    public ulong? RaftTerm { get; init; }

    /// <summary>The member's current Raft index.</summary>
    public ulong? RaftIndex { get; init; }

    /// <summary>
    /// The highest Raft index that any member of the cluster reported in the same check; null if no other member was queried.
    /// </summary>
    public ulong? ClusterRaftIndex { get; init; }

    /// <summary>Raft applied index (etcd 3.4 and newer).</summary>
    public ulong? RaftAppliedIndex { get; init; }

    /// <summary>Size of the database file in bytes.</summary>
    public long? DbSize { get; init; }

    /// <summary>The bytes in use in the database file, which is its size after defragmentation; null for etcd 3.3 and earlier.</summary>
    public long? DbSizeInUse { get; init; }

    /// <summary>The database quota in bytes; null for etcd 3.5 and earlier, which do not report it.</summary>
    public long? DbSizeQuota { get; init; }

    /// <summary>The storage schema version, such as <c>3.6.0</c>; null for etcd 3.5 and earlier, which do not report it.</summary>
    public string? StorageVersion { get; init; }

    /// <summary>
    /// The target version of an enabled etcd downgrade, such as <c>3.5.0</c>. Null if no downgrade is enabled, and for etcd 3.5 and
    /// earlier.
    /// </summary>
    public string? DowngradeTarget { get; init; }

    /// <summary>
    /// The cluster's active etcd alarms, such as <c>NOSPACE</c>. If any member has an alarm, every endpoint of the cluster is reported as
    /// unhealthy.
    /// </summary>
    public IReadOnlyList<string> Alarms { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    internal IReadOnlyList<(string MemberId, string Alarm)> AlarmOwners { get; init; } = [];

    /// <summary>
    /// A warning that the endpoint's member ID and cluster ID belong to another cluster; empty if they match the topology or cannot be
    /// compared. The warning alone does not make the endpoint unhealthy.
    /// </summary>
    public string Warning { get; init; } = "";

    internal bool HasUnexpectedIds => Warning.Length > 0;

    /// <summary>
    /// The error with which etcd refused the status request, such as <c>auth: user not found</c>; empty if etcd did not refuse it. The
    /// version, the IDs and the role are then unknown, but the endpoint can still be healthy.
    /// </summary>
    public string StatusError { get; init; } = "";

    /// <summary>The revision that the member has applied; null if it did not report its status.</summary>
    internal long? Revision { get; init; }

    /// <summary>Whether the time ran out before the member had shown whether it is healthy.</summary>
    internal bool HasTimedOut { get; init; }

    /// <summary>Whether the time ran out although the member, or the host of the tunnel, was connected.</summary>
    internal bool IsSlow { get; init; }

    /// <summary>Whether etcd itself has given up the request for the alarms, which goes through Raft like a write.</summary>
    internal bool HasCommitTimedOut { get; init; }

    /// <summary>Whether no direct connection was established, and sshd does not allow a tunnel.</summary>
    internal bool IsRouteBlocked { get; init; }

    /// <summary>Whether the member accepted the TCP connection, but did not complete the TLS handshake in time.</summary>
    internal bool HasHandshakeTimedOut { get; init; }

    /// <summary>Whether the member refused the client certificate.</summary>
    internal bool IsClientRefused { get; init; }

    /// <summary>Whether the workstation rejected the member's certificate.</summary>
    internal bool IsServerRejected { get; init; }

    /// <summary>Whether the endpoint is unhealthy only because the members have different cluster IDs or different data.</summary>
    internal bool Disagrees { get; init; }

    /// <summary>Whether the endpoint is healthy.</summary>
    public bool Passed => Healthy;

    /// <summary>Returns the endpoint followed by <c>healthy</c> or the error.</summary>
    public override string ToString() => $"{Endpoint}: {(Healthy ? "healthy" : Error)}";
}
