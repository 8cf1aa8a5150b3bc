namespace EtcdHa;

/// <summary>The result of one check before an etcd upgrade.</summary>
public sealed record EtcdUpgradeCheck : ICompactJson
{
    /// <summary>The topology before the upgrade. Binds to the next cmdlet in the pipeline.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The absolute path of the staging folder on the workstation. Binds to the next cmdlet in the pipeline.</summary>
    public required string StagingPath { get; init; }

    /// <summary>What was checked.</summary>
    public required EtcdUpgradeCheckKind Check { get; init; }

    /// <summary>The severity of the finding. An Error blocks the upgrade.</summary>
    public required EtcdCheckSeverity Severity { get; init; }

    /// <summary>A description of what the check found.</summary>
    public required string Finding { get; init; }

    /// <summary>The recommended action; empty if no action is needed.</summary>
    public string Remedy { get; init; } = "";

    /// <summary>Returns the severity, check and finding.</summary>
    public override string ToString() => $"{Severity}: {Check}: {Finding}";
}
