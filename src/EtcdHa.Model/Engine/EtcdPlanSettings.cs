namespace EtcdHa;

/// <summary>The installation options that a plan was created with. They also apply when the plan runs.</summary>
public sealed record EtcdPlanSettings : ICompactJson
{
    /// <summary>How to handle etcd data that a previous member left on a host.</summary>
    public EtcdStaleData StaleData { get; init; }

    /// <summary>Whether to replace the manifests that still have <c>initial-cluster-state=new</c>, which restarts their members.</summary>
    public bool DisableBootstrap { get; init; }
}
