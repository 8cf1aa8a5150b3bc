using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Maintenance;

namespace EtcdHa.Commands;

/// <summary>Stops members for host maintenance, such as patching or a reboot.</summary>
/// <remarks>
/// <para>A stopped member remains in etcd's member list. It stays stopped, even across reboots, until you run Start-EtcdMember. The cmdlet
/// refuses to stop members if the remaining members would not have a quorum.</para>
/// <para>If the member is the leader, the cmdlet first transfers the leadership to another member. The cmdlet then moves etcd's static pod
/// manifest to /etc/kubernetes/etcd.yaml.stopped and waits for etcd to exit. If etcd does not exit, the cmdlet moves the manifest back. The
/// cmdlet never kills a process.</para>
/// <para>Get-EtcdMember, Get-EtcdCluster and Compare-EtcdCluster report the member as stopped. Applying a plan does not start the member.
/// While the member is stopped, the number of failures that the cluster can tolerate is reduced by one.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains an EtcdMemberStatus for each member. If the operation
/// fails, the cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_HostMaintenance.</para>
/// </remarks>
/// <parameter name="Member" default="None">The members to stop. You must name them.</parameter>
/// <example>
/// <summary>Stop a member for maintenance</summary>
/// <code>Stop-EtcdMember ./etcd.yaml -Member infra2</code>
/// <para>You can then change and reboot the host. Run $topology | Start-EtcdMember to start the member again.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Stop, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class StopEtcdMemberCommand : ProcedureCommand
{
    /// <summary>Wildcards are allowed. The results of an earlier command select their own members.</summary>
    [Parameter(Position = 1, ValueFromPipelineByPropertyName = true), SupportsWildcards, ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(MemberCompleter)), MemberNames]
    public override string[]? Member { get; set; }

    /// <summary>
    /// Continues even if the cluster loses its quorum, for example because it has a single member. The cmdlet first waits for temporary
    /// problems to clear.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>
    /// How long to wait until it is safe to stop the members. Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected override string Activity => "Stopping members";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new StopRequest(members);
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Check(EtcdTopology topology)
    {
        if (Member is null)
        {
            throw new EtcdTopologyException(EtcdError.MemberRequired, topology);
        }
    }

    private protected override OperationSettings Limits
        => new() { HealthTimeout = HealthTimeout, MayLoseQuorum = AllowQuorumLoss };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new StopMembersProcedure(context, members);
}
