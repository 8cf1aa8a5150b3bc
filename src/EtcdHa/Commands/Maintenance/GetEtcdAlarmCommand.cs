namespace EtcdHa.Commands;

/// <summary>Shows the alarms that are raised in a running cluster: which member each is about, what it means, and what to do.</summary>
/// <remarks>
/// <para>One member's alarm stops the writes of the whole cluster, and stays until it is cleared, also when its cause is gone. Nothing is
/// changed; no row means no alarm.</para>
/// </remarks>
/// <example>
/// <summary>Is there an alarm?</summary>
/// <code>$topology | Get-EtcdAlarm</code>
/// <para>NoSpace: a database has reached its quota. Corrupt: a member's data is not the others'.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdAlarm")]
[OutputType(typeof(EtcdAlarm))]
public sealed class GetEtcdAlarmCommand : ClusterCommand
{
    /// <summary>Not a parameter: the cmdlet works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    private protected override string Activity => "Asking for alarms";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        cluster.Pipeline.WriteObjects(await cluster.AlarmsAsync(cancellationToken));
    }
}
