using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Features.Membership;
using static EtcdHa.Commands.ParameterSets;

namespace EtcdHa.Commands;

/// <summary>Adds a member to a running cluster, first as a learner and then as a voter.</summary>
/// <remarks>
/// <para>The cmdlet prepares the host and starts the member as a learner. A learner does not count toward the quorum, so a failure at this
/// stage does not affect the cluster. To resume after a failure, run the same command again. If the learner never starts, the cmdlet
/// removes it from the cluster.</para>
/// <para>The cmdlet promotes the learner to a voter when the cluster is stable and the learner has at least 99% of the Raft log entries.
/// The cmdlet then verifies that all members have the same data. Running members are not restarted.</para>
/// <para>Add members one at a time until the cluster has 3, 5 or 7 members. Avoid an even number: a cluster of 4 members tolerates only 1
/// failure, the same as a cluster of 3.</para>
/// <para>You cannot add a member while an existing member is down. First remove the failed member, or replace it with Repair-EtcdMember.
/// The cmdlet refuses clusters that run etcd 3.3 or earlier, because those versions do not support learners.</para>
/// <para>The Topology property of the returned object contains the new topology. The topology file and the staging folder are also updated.
/// Afterwards, run Update-EtcdExternalConfig to add the new member to the etcd endpoints of the API servers.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains one EtcdMembershipChange. If the operation fails, the
/// cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_AddRemoveMember.</para>
/// </remarks>
/// <example>
/// <summary>Scale from three members to five</summary>
/// <code>'infra3=10.0.0.9', 'infra4=10.0.0.10' | ForEach-Object { Add-EtcdMember ./etcd.yaml $_ }</code>
/// <para>Adds the members one at a time. Each command prompts for confirmation and finishes when the member is a voter.</para>
/// </example>
[Cmdlet(VerbsCommon.Add, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = TopologyFirst)]
[OutputType(typeof(EtcdOperation))]
public sealed class AddEtcdMemberCommand : ProcedureCommand
{
    /// <summary>The topology, the path of a topology file, or the result of an earlier command that contains the topology.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true,
        ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true, ParameterSetName = TopologyPiped)]
    [ValidateNotNull, TopologyTransformation(SharesPosition = true, RefusesMemberResults = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>The member to add, as name=address or an object from New-EtcdMember.</summary>
    [Parameter(Mandatory = true, Position = 1, ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = TopologyPiped)]
    [ValidateNotNull]
    [MadeBy(typeof(NewEtcdMemberCommand))]
    public EtcdMember NewMember { get; set => field = this.BindOnce(value); } = null!;

    /// <summary>
    /// How long to wait for the new member to catch up with the cluster's data. Specify a duration such as 90s or 5m, or a number of
    /// seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan CatchUpTimeout { get; set; } = TimeSpan.FromSeconds(600);

    /// <summary>Hides the inherited -Member parameter, because this cmdlet always works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    /// <summary>Hidden together with -Member.</summary>
    public override EtcdFailedMember[]? FailedMembers { get; set; }

    /// <summary>
    /// Specifies what to do if a host still has the etcd data of an earlier member. Refuse (the default) reports an error. MoveAside
    /// renames the data directory. Adopt reuses the data if its member ID and cluster ID match the topology. No option deletes data. For
    /// details, see Install-EtcdCluster.
    /// </summary>
    [Parameter]
    public EtcdStaleData StaleData { get; set; }

    /// <summary>
    /// How long to wait for the cluster to become healthy. The timeout applies separately before and after each change to the cluster.
    /// Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    /// <summary>Hides -ClusterThrottleLimit, because every cluster would use the host in -NewMember.</summary>
    public override int ClusterThrottleLimit { get; set; } = 1;

    private protected override IEnumerable<string?> NamedHosts => [NewMember.SshTargetOrDefault().Host];

    private protected override string Activity => "Adding a member";

    private protected override OperationSettings Limits => new() { HealthTimeout = HealthTimeout };

    private EtcdMember Added => field ??= TopologyRules.ValidateMemberOnHost(MemberAddresses.Resolve(NewMember));

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new AddMemberRequest(members, Added);

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new AddMemberProcedure(context, Added)
        {
            Install = new() { StaleData = StaleData },
            CatchUpTimeout = CatchUpTimeout,
        };
}
