namespace EtcdHa;

/// <summary>What was asked for beside the topology when a plan was made. The run takes the same.</summary>
public sealed record EtcdPlanSettings
{
    /// <summary>What is done about data of an earlier member.</summary>
    public EtcdStaleData StaleData { get; init; }

    /// <summary>True: a manifest that still says <c>initial-cluster-state=new</c> is replaced, which restarts its member.</summary>
    public bool DisableBootstrap { get; init; }
}
