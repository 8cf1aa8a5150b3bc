using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Membership;
using static EtcdHa.Commands.ParameterSets;

namespace EtcdHa.Commands;

/// <summary>Adds a member to a running cluster: prepares its host, lets it copy the data as a learner, and gives it a vote.</summary>
/// <remarks>
/// <para>A learner takes nothing from the quorum: whatever goes wrong before it votes, the cluster goes on as before, and the same command
/// goes on where it was; one that never starts is taken out again. It votes once it is at most a hundredth of the entries behind and the
/// cluster is steady, and then all members must have the same data. Members that run are not restarted.</para>
/// <para>Add members one at a time, up to 3, 5 or 7: an even number survives no more losses than one less. While a member is down none can
/// be added; replace it with Repair-EtcdMember, or remove it first. etcd 3.3 and older know no learners and are refused.</para>
/// <para>The result carries the new topology; the staging folder has it, too, and its file is updated in place. API
/// servers learn of the new member by Update-EtcdExternalConfig.</para>
/// <para>The result is one EtcdOperation. Its Details are one EtcdMembershipChange.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <example>
/// <summary>From three members to five</summary>
/// <code>'infra3=10.0.0.9', 'infra4=10.0.0.10' | ForEach-Object { $topology = ($topology | Add-EtcdMember $_).Topology }</code>
/// <para>One after the other; each asks first, and ends when the member votes.</para>
/// </example>
[Cmdlet(VerbsCommon.Add, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = TopologyFirst)]
[OutputType(typeof(EtcdOperation))]
public sealed class AddEtcdMemberCommand : MembershipCommand
{
    /// <summary>The topology, or the result of any earlier step, which carries it.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true,
        ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true, ParameterSetName = TopologyPiped)]
    [ValidateNotNull, TopologyTransformation(SharesPosition = true, RefusesMemberResults = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>The new member: name=address, or what New-EtcdMember makes.</summary>
    [Parameter(Mandatory = true, Position = 1, ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = TopologyPiped)]
    [ValidateNotNull]
    [MadeBy(typeof(NewEtcdMemberCommand))]
    public EtcdMember NewMember { get; set; } = null!;

    /// <summary>Seconds the new member has to get the cluster's data.</summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan CatchUpTimeout { get; set; } = TimeSpan.FromSeconds(600);

    /// <summary>Not a parameter: the cmdlet works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    private protected override string Activity => "Adding a member";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.AddMember, members);

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new AddMemberProcedure(context, NewMember) { Install = Install, CatchUpTimeout = CatchUpTimeout };
}
