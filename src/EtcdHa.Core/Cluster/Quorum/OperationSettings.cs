namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>The timeouts and limits of one operation on a cluster, and the safety checks that the user has turned off.</summary>
internal sealed record OperationSettings
{
    /// <summary>The maximum number of hosts to work on in parallel; at least 1.</summary>
    public int ThrottleLimit { get; init; } = 16;

    /// <summary>-WhatIf. Input files may then be missing, because the earlier cmdlets in the pipeline did not write them.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>
    /// -AllowQuorumLoss. The quorum guard still waits for a change to become safe, but allows the change if the wait times out.
    /// </summary>
    public bool MayLoseQuorum { get; init; }

    /// <summary>-AllowMissingEncryptionKey. Restarts an API server even if it alone still has a key that the data needs.</summary>
    public bool MayLackEncryptionKeys { get; init; }

    /// <summary>
    /// Whether to check each member for v2 data between its stop and its start. True for an upgrade to etcd 3.6, which does not start with
    /// such data.
    /// </summary>
    public bool ChecksV2Store { get; init; }

    /// <summary>How long to wait until a disruption is safe, and for the cluster to become healthy after a change.</summary>
    public TimeSpan HealthTimeout { get; init; } = TimeSpan.FromSeconds(120);

    /// <summary>How long to wait for a kubelet to come up after its restart.</summary>
    public TimeSpan KubeletTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long a state must last before it counts: a healthy cluster, a running process, or a lost quorum.</summary>
    public TimeSpan StabilityPeriod { get; init; } = QuorumRule.StabilityPeriod;

    /// <summary>
    /// How long the cluster must have been healthy before the next member is stopped or restarted. Only the lab tests make this shorter
    /// than <see cref="StabilityPeriod"/>. They use AppContext, which, unlike an environment variable, no process inherits by accident.
    /// </summary>
    public TimeSpan HealthyPeriod
        => AppContext.GetData("EtcdHa.Tests.HealthyPeriod") is TimeSpan shorter && shorter < StabilityPeriod ? shorter : StabilityPeriod;

    /// <summary>How long to wait for a new etcd process after a manifest change. The default is <see cref="HealthTimeout"/>.</summary>
    public TimeSpan RestartTimeout { get => field == TimeSpan.Zero ? HealthTimeout : field; init; }

    /// <summary>
    /// How long to wait for etcd to exit after its manifest is removed. The kubelet rescans the manifest folder every 20 s, and then gives
    /// the pod 30 s to exit.
    /// </summary>
    public TimeSpan StopTimeout { get; init; } = MemberRestart.StopTimeout;

    public TimeSpan PollInterval { get; init; } = TimeSpan.FromMilliseconds(500);
}
