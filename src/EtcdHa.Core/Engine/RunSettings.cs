using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Core.Engine;

/// <summary>How a run goes about its steps.</summary>
internal sealed record RunSettings
{
    /// <summary>How many hosts are worked on at a time, from 1.</summary>
    public int ThrottleLimit { get; init; } = 16;

    /// <summary>Time a kubelet has to come up after its restart.</summary>
    public TimeSpan KubeletTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Time the cluster has to become healthy once all is done.</summary>
    public TimeSpan HealthTimeout { get; init; } = TimeSpan.FromSeconds(120);

    /// <summary>True when the run has only completed once its members are healthy.</summary>
    public bool AwaitsHealth { get; init; }

    public QuorumGuardSettings QuorumGuard { get; init; } = new();
    public string ModuleVersion { get; init; } = "";
}
