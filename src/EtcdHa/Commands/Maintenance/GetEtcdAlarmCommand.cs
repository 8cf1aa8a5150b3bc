namespace EtcdHa.Commands;

/// <summary>Gets the active alarms of a cluster, with the affected member, the meaning, and the remedy.</summary>
/// <remarks>
/// <para>An alarm on one member blocks writes on the whole cluster. It stays active until it is cleared, even if its cause is gone. If
/// there is no alarm, the cmdlet returns nothing. It changes nothing.</para>
/// <para>See about_EtcdHa_DatabaseFullDefrag.</para>
/// </remarks>
/// <example>
/// <summary>Check for alarms</summary>
/// <code>$topology | Get-EtcdAlarm</code>
/// <para>NoSpace means that a database has reached its quota. Corrupt means that a member's data differs from the other members'
/// data.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdAlarm")]
[OutputType(typeof(EtcdAlarm))]
public sealed class GetEtcdAlarmCommand : ClusterCommand
{
    /// <summary>Not a parameter: the cmdlet works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    private protected override string Activity => "Getting alarms";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        cluster.Pipeline.WriteObjects(await cluster.AlarmsAsync(cancellationToken));
    }
}
