using EtcdHa.Completion;
using EtcdHa.Core.Engine.Collect;
using EtcdHa.Core.Status.Collect;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Commands;

/// <summary>Lists the members of a running cluster and their state. For causes and next steps, use Get-EtcdCluster.</summary>
/// <remarks>
/// <para>The cmdlet combines etcd's member list with information from the hosts. The state of a member shows whether the member has never
/// started, fails at every start, is down, or has lost its data. The state also identifies learners that are waiting for promotion. A
/// member is listed even if it is missing from etcd's member list or from the topology.</para>
/// <para>The Alarms property has the active alarms. The Consistency property shows whether the member has the same data as the majority:
/// the cmdlet compares the members' hashes of all keys at the same revision. A member with inconsistent data still responds normally. If no
/// hash is shared by a majority, the value is NoMajority, and the cmdlet cannot tell which data is correct. The Reason column shows alarms
/// and inconsistent data.</para>
/// <para>Pipe the output to Format-List * to see more properties, such as the IDs, the peer URLs and the etcd container. These properties
/// also show whether the etcd data on the host belongs to the member. The cmdlet changes nothing.</para>
/// <para>See about_EtcdHa_CheckHealth.</para>
/// </remarks>
/// <parameter name="Member" default="all members">The members to return. The cmdlet queries the whole cluster in any case.</parameter>
/// <example>
/// <summary>List the members and their state</summary>
/// <code>Get-EtcdMember ./etcd.yaml</code>
/// <para>Returns one row for each member.</para>
/// </example>
/// <example>
/// <summary>Repair a member that has lost its data</summary>
/// <code>Get-EtcdMember ./etcd.yaml | Where-Object State -EQ DataLost | Repair-EtcdMember</code>
/// <para>Prompts for confirmation before the repair.</para>
/// </example>
/// <example>
/// <summary>Repair a member whose data differs from the majority's</summary>
/// <code>Get-EtcdMember ./etcd.yaml | Where-Object Consistency -EQ Inconsistent | Repair-EtcdMember</code>
/// <para>Prompts for confirmation before the repair.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdMember")]
[OutputType(typeof(EtcdMemberStatus))]
public sealed class GetEtcdMemberCommand : ClusterCommand
{
    /// <summary>Wildcards are allowed. The results of an earlier command select their own members.</summary>
    [Parameter(Position = 1, ValueFromPipelineByPropertyName = true), SupportsWildcards, ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(MemberCompleter)), MemberNames]
    public override string[]? Member { get; set; }

    /// <summary>
    /// How long to wait for the hosts and members of each cluster. A dead host costs at most a third of this time, and 10 seconds by
    /// default. Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 3600), PSDefaultValue(Help = "60 seconds")]
    public TimeSpan Timeout { get; set; } = FactLimits.DefaultTimeout;

    private protected override string Activity => "Inspecting the members";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        StatusOptions options = new() { Depth = StatusDepth.Members, ThrottleLimit = ThrottleLimit, Limits = FactLimits.Within(Timeout) };
        StatusFacts facts = await cluster.ReadFactsAsync(options, cancellationToken);
        cluster.Pipeline.WriteObjects(
            from status in MemberStatuses.ListAll(facts)
            where Member is null || cluster.Members.Any(member => member.Name == status.Member?.Name)
            select status with { HostName = status.Member is { } member ? cluster.Hosts.NameOf(member) : null });
    }
}
