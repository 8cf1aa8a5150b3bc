namespace EtcdHa.Commands;

/// <summary>Gets the active alarms of a cluster. Each alarm shows the affected member, what the alarm means, and how to fix it.</summary>
/// <remarks>
/// <para>An alarm on one member blocks writes on the whole cluster. An alarm stays active until it is cleared, even if its cause is gone.
/// If there is no alarm, the cmdlet returns nothing. The cmdlet does not change the cluster.</para>
/// <para>See about_EtcdHa_DatabaseFullDefrag.</para>
/// </remarks>
/// <example>
/// <summary>Check for alarms</summary>
/// <code>$topology | Get-EtcdAlarm</code>
/// <para>Lists the active alarms. A NoSpace alarm means that a member's database has reached its quota. A Corrupt alarm means that a
/// member's data differs from the other members' data.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdAlarm")]
[OutputType(typeof(EtcdAlarm))]
public sealed class GetEtcdAlarmCommand : ClusterCommand
{
    /// <summary>Hides the inherited -Member parameter, because this cmdlet always works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    private protected override string Activity => "Getting alarms";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        cluster.Pipeline.WriteObjects(await cluster.AlarmsAsync(cancellationToken));
    }
}
