namespace EtcdHa;

/// <summary>
/// The severity of a check's result. The values are ordered from least to most severe, so the filter <c>Severity -ge 'Warning'</c> selects
/// the results that need attention.
/// </summary>
public enum EtcdCheckSeverity
{
    /// <summary>The check passed.</summary>
    Passed,

    /// <summary>The finding is informational, not a problem.</summary>
    Information,

    /// <summary>
    /// The problem does not prevent an installation. It may cause trouble later, or a later installation step has to fix it.
    /// </summary>
    Warning,

    /// <summary>The finding prevents installing the cluster, or would cause the cluster to lose data or availability.</summary>
    Error,
}
