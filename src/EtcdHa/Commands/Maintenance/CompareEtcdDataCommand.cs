namespace EtcdHa.Commands;

/// <summary>Checks for data corruption by comparing the members' hashes of all keys at the same revision.</summary>
/// <remarks>
/// <para>A member with inconsistent data still responds normally. If a majority of the members have the same hash, the cmdlet identifies
/// any member whose hash differs. You can replace that member's data with Repair-EtcdMember. If no hash is shared by a majority, the cmdlet
/// cannot tell which data is correct. A member that does not respond is reported as Unknown.</para>
/// <para>The check is expensive, because it reads every key on every member. Running it once a day is usually enough. The cmdlet changes
/// nothing.</para>
/// <para>See about_EtcdHa_CheckHealth.</para>
/// </remarks>
/// <example>
/// <summary>Check the data after a power failure</summary>
/// <code>$topology | Compare-EtcdData</code>
/// <para>Returns one row for each member.</para>
/// </example>
/// <example>
/// <summary>Repair a member whose data differs</summary>
/// <code>$topology | Compare-EtcdData | Where-Object State -eq Inconsistent | Repair-EtcdMember</code>
/// <para>Prompts for confirmation before the repair.</para>
/// </example>
[Cmdlet(VerbsData.Compare, "EtcdData")]
[OutputType(typeof(EtcdDataComparison))]
public sealed class CompareEtcdDataCommand : ClusterCommand
{
    /// <summary>Hides the inherited -Member parameter, because this cmdlet always compares all members.</summary>
    public override string[]? Member { get; set; }

    private protected override string Activity => "Comparing the data";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        cluster.Pipeline.WriteObjects(await cluster.CompareDataAsync(cancellationToken));
    }
}
