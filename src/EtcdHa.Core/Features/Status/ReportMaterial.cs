using EtcdHa.Core.Cluster.Safety;

namespace EtcdHa.Core.Features.Status;

internal sealed record ReportMaterial(
    EtcdTopology Topology, IReadOnlyList<ReportedHost> Hosts, IReadOnlyList<EtcdEndpointHealth> Health, ReportOrigin Origin)
{
    /// <summary>The result of the diagnosis.</summary>
    public IReadOnlyList<EtcdFinding> Findings { get; init; } = [];

    /// <summary>The reason why the health of the etcd endpoints was not checked for the report. Null if the health was checked.</summary>
    public string? HealthProblem { get; init; }

    /// <summary>The API servers' certificates, one entry for each control plane host.</summary>
    public IReadOnlyList<ControlPlaneCheck> ControlPlane { get; init; } = [];

    /// <summary>The state of the backup schedule. Null if the topology has no schedule.</summary>
    public EtcdBackupSchedule? BackupSchedule { get; init; }

    /// <summary>The backups on the workstation. Backups of other clusters are ignored.</summary>
    public IReadOnlyList<EtcdBackup> Backups { get; init; } = [];

    /// <summary>The plan of the changes that would make the hosts match the topology. Null if no plan could be created.</summary>
    public EtcdPlan? Pending { get; init; }

    /// <summary>The reason why the cluster report contains no plan of pending changes. Null if the report contains a plan.</summary>
    public string? PendingProblem { get; init; }
}
