namespace EtcdHa;

/// <summary>The severity of a finding, in increasing order.</summary>
public enum EtcdFindingSeverity
{
    /// <summary>The finding does not affect the cluster.</summary>
    Info,

    /// <summary>A check was skipped or failed, so its result is unknown. The evidence gives the reason.</summary>
    NotChecked,

    /// <summary>The cluster works, but needs attention.</summary>
    Warning,

    /// <summary>The cluster is unavailable or about to become unavailable, or its data is in danger.</summary>
    Critical,
}
