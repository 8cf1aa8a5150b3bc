namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>The limits of one operation on a cluster, and the checks that the operator has waived.</summary>
internal sealed record OperationSettings
{
    /// <summary>The maximum number of hosts to work on in parallel; at least 1.</summary>
    public int ThrottleLimit { get; init; } = 16;

    /// <summary>Whether the operation only shows its plan, as with -WhatIf. Earlier commands of the pipeline have then written
    /// nothing.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>Whether -AllowQuorumLoss is set. The quorum guard still waits for a safe moment, but continues if there is none.</summary>
    public bool MayLoseQuorum { get; init; }

    /// <summary>
    /// Whether each member is checked for etcd v2 data while it is stopped for its new manifest. Set for an upgrade to etcd 3.6, which does
    /// not start with data from v2 clients.
    /// </summary>
    public bool ChecksV2Store { get; init; }

    /// <summary>How long to wait for a disruption to become safe, and for the cluster to become healthy after a change.</summary>
    public TimeSpan HealthTimeout { get; init; } = TimeSpan.FromSeconds(120);

    /// <summary>How long to wait for a kubelet to come up after its restart.</summary>
    public TimeSpan KubeletTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long the cluster must have been healthy before the next disruption.</summary>
    public TimeSpan StabilityPeriod { get; init; } = QuorumRule.StabilityPeriod;

    /// <summary>How long to wait for a new etcd process after a manifest change. The default is <see cref="HealthTimeout"/>.</summary>
    public TimeSpan RestartTimeout { get => field == TimeSpan.Zero ? HealthTimeout : field; init; }

    /// <summary>
    /// How long to wait for etcd to exit after its manifest is removed. The kubelet rescans every 20 s, and gives a pod 30 s.
    /// </summary>
    public TimeSpan StopTimeout { get; init; } = MemberRestart.StopTimeout;

    /// <summary>The pause between two observations.</summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromMilliseconds(500);
}
