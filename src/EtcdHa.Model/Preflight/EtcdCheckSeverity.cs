namespace EtcdHa;

/// <summary>
/// The severity of a finding, in increasing order. <c>Severity -ge 'Warning'</c> selects the findings that need attention.
/// </summary>
public enum EtcdCheckSeverity
{
    /// <summary>The check passed.</summary>
    Passed,

    /// <summary>The finding is informational, not a problem.</summary>
    Information,

    /// <summary>
    /// The cluster can be installed, but the finding may cause problems later, or must be fixed by a later step of the installation.
    /// </summary>
    Warning,

    /// <summary>The finding prevents installing the cluster, or would cause the cluster to lose data or availability.</summary>
    Error,
}
