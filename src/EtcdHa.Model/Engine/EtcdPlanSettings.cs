namespace EtcdHa;

/// <summary>
/// The installation options that a plan was created with, such as how to handle leftover etcd data. These options also apply when the plan
/// is executed.
/// </summary>
public sealed record EtcdPlanSettings : ICompactJson
{
    /// <summary>How to handle etcd data that a previous member left on a host.</summary>
    public EtcdStaleData StaleData { get; init; }

    /// <summary>
    /// Whether to replace the etcd manifests that still have <c>initial-cluster-state=new</c>, the setting for bootstrapping a new cluster.
    /// A member restarts when its manifest is replaced.
    /// </summary>
    public bool DisableBootstrap { get; init; }
}
