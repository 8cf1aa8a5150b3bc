namespace EtcdHa.Commands;

/// <summary>Tells whether the members of a running cluster have the same data: each hashes all its keys at one revision.</summary>
/// <remarks>
/// <para>A member whose data differs answers as if nothing were wrong. Where most members agree, the odd one out is named, and
/// Repair-EtcdMember brings it back with the others' data. With one against one nobody can tell who is right. A member that does not answer
/// is Unknown, never the same.</para>
/// <para>It reads every key of every member: once a day is often enough. Nothing is changed.</para>
/// </remarks>
/// <example>
/// <summary>After a power cut</summary>
/// <code>$topology | Compare-EtcdData</code>
/// <para>One row a member.</para>
/// </example>
/// <example>
/// <summary>Bring the odd one out back</summary>
/// <code>$topology | Compare-EtcdData | Where-Object State -eq Differs | Repair-EtcdMember</code>
/// <para>Asks first.</para>
/// </example>
[Cmdlet(VerbsData.Compare, "EtcdData")]
[OutputType(typeof(EtcdDataComparison))]
public sealed class CompareEtcdDataCommand : ClusterCommand
{
    /// <summary>Not a parameter: the cmdlet works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    private protected override string Activity => "Comparing the data";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        cluster.Pipeline.WriteObjects(await cluster.CompareDataAsync(cancellationToken));
    }
}
