namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>The limits of one operation on a cluster, and the checks that the operator has waived.</summary>
internal sealed record OperationSettings
{
    /// <summary>How many hosts are worked on at the same time, from 1.</summary>
    public int ThrottleLimit { get; init; } = 16;

    /// <summary>Whether the operation only shows its plan, as with -WhatIf. Earlier commands of the pipeline have then written
    /// nothing.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>True for -AllowQuorumLoss: the quorum guard still waits for a safe moment, and continues if there is none.</summary>
    public bool MayLoseQuorum { get; init; }

    /// <summary>True for an upgrade to etcd 3.6, which does not start with data from etcd 2 clients. Each member's data is then checked
    /// while the member is stopped for its new manifest.</summary>
    public bool ChecksV2Store { get; init; }

    /// <summary>The time that the cluster has to allow a disruption, and to become healthy after a change.</summary>
    public TimeSpan HealthTimeout { get; init; } = TimeSpan.FromSeconds(120);

    /// <summary>The time that a kubelet has to come up after its restart.</summary>
    public TimeSpan KubeletTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long the cluster must have been healthy before the next disruption.</summary>
    public TimeSpan StabilityPeriod { get; init; } = QuorumRule.Steady;

    /// <summary>The time from a changed manifest to a new etcd process. The default is <see cref="HealthTimeout"/>.</summary>
    public TimeSpan RestartTimeout { get => field == TimeSpan.Zero ? HealthTimeout : field; init; }

    /// <summary>The time from a removed manifest to the exit of etcd. The kubelet rescans every 20 s, and gives a pod 30 s.</summary>
    public TimeSpan StopTimeout { get; init; } = MemberRestart.EndTime;

    /// <summary>The pause between two observations.</summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromMilliseconds(500);
}
