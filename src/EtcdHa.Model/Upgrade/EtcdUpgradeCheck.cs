namespace EtcdHa;

/// <summary>The result of one check before an etcd upgrade.</summary>
public sealed record EtcdUpgradeCheck : ICompactJson
{
    /// <summary>The topology before the upgrade. When you pipe this object to another cmdlet, the value binds to -Topology.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>
    /// The absolute path of the staging folder on the workstation. When you pipe this object to another cmdlet, the value binds to
    /// -StagingPath.
    /// </summary>
    public required string StagingPath { get; init; }

    /// <summary>The kind of upgrade check that produced this result.</summary>
    public required EtcdUpgradeCheckKind Check { get; init; }

    /// <summary>The severity of the finding. An Error blocks the upgrade.</summary>
    public required EtcdCheckSeverity Severity { get; init; }

    /// <summary>A description of what the check found.</summary>
    public required string Finding { get; init; }

    /// <summary>The recommended action; empty if no action is needed.</summary>
    public string Remedy { get; init; } = "";

    /// <summary>Returns one line with the severity, the kind of upgrade check, and what the check found.</summary>
    public override string ToString() => $"{Severity}: {Check}: {Finding}";
}
