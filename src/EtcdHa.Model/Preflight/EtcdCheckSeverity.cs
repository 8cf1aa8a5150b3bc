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

    /// <summary>The cluster can be installed, but the finding may cause problems later, or a later step has to fix it.</summary>
    Warning,

    /// <summary>The cluster cannot be installed, or would lose data or availability.</summary>
    Error,
}
