namespace EtcdHa;

/// <summary>The options that a plan was created with, in addition to the topology. The run uses the same options.</summary>
public sealed record EtcdPlanSettings : ICompactJson
{
    /// <summary>How to handle data left by a previous member.</summary>
    public EtcdStaleData StaleData { get; init; }

    /// <summary>
    /// Whether to replace manifests that still have <c>initial-cluster-state=new</c>. Replacing a manifest restarts its member.
    /// </summary>
    public bool DisableBootstrap { get; init; }
}
