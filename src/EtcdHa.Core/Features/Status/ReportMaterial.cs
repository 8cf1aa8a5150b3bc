namespace EtcdHa.Core.Features.Status;

internal sealed record ReportMaterial(
    EtcdTopology Topology, IReadOnlyList<ReportedHost> Hosts, IReadOnlyList<EtcdEndpointHealth> Health, ReportOrigin Origin)
{
    /// <summary>Why the endpoints were not asked; null when they were.</summary>
    public string? HealthProblem { get; init; }

    /// <summary>The API servers' certificates, one entry for each control plane host.</summary>
    public IReadOnlyList<ControlPlaneCheck> ControlPlane { get; init; } = [];

    /// <summary>What is still to be done, as a plan made now says; null when none could be made.</summary>
    public EtcdPlan? Pending { get; init; }

    /// <summary>Why none could be made; null when one was.</summary>
    public string? PendingProblem { get; init; }

    /// <summary>The run the report is evidence of; null: none.</summary>
    public EtcdRun? Run { get; init; }
}
