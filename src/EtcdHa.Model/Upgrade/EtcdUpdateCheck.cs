namespace EtcdHa;

/// <summary>One gate before a running cluster gets another version of etcd.</summary>
public sealed record EtcdUpdateCheck
{
    /// <summary>The topology as it is: binds to the next cmdlet.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The staging folder on the workstation, absolute: binds to the next cmdlet.</summary>
    public required string StagingPath { get; init; }

    /// <summary>What was looked at.</summary>
    public required EtcdUpdateCheckKind Check { get; init; }

    /// <summary>How much it matters; with an Error there is no update.</summary>
    public required EtcdCheckSeverity Severity { get; init; }

    /// <summary>What was found, in words.</summary>
    public required string Finding { get; init; }

    /// <summary>What to do about it; empty when there is nothing to do.</summary>
    public string Remedy { get; init; } = "";

    /// <summary>Severity, gate and finding.</summary>
    public override string ToString() => $"{Severity}: {Check}: {Finding}";
}
