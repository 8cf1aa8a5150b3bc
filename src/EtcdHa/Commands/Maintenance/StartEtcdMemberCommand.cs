using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Maintenance;

namespace EtcdHa.Commands;

/// <summary>Starts stopped members after host maintenance and waits until they are healthy.</summary>
/// <remarks>
/// <para>Stop-EtcdMember moves a member's manifest out of the static pod folder. This cmdlet moves the unchanged manifest back. Healthy
/// members are not affected. If the manifest is already back in place, the cmdlet only waits until the member is healthy. If the whole
/// cluster was stopped, start all members in one command. If too few members run to form a quorum, the cmdlet verifies that etcd stays
/// running, and warns about the quorum.</para>
/// <para>The cmdlet refuses to start a member whose data is missing or that was removed from the cluster. It also refuses if the cluster
/// was recreated while the member was stopped. In each case, the error names the cmdlet that fixes the problem.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains an EtcdMemberStatus for each member that was started.
/// If the operation fails, the cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_HostMaintenance.</para>
/// </remarks>
/// <parameter name="Member" default="all members">The members to start.</parameter>
/// <example>
/// <summary>Start members after maintenance</summary>
/// <code>Start-EtcdMember ./etcd.yaml</code>
/// <para>Starts every stopped member.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Start, "EtcdMember", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdOperation))]
public sealed class StartEtcdMemberCommand : ProcedureCommand
{
    /// <summary>Wildcards are allowed. The results of an earlier command select their own members.</summary>
    [Parameter(Position = 1, ValueFromPipelineByPropertyName = true), SupportsWildcards, ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(MemberCompleter)), MemberNames]
    public override string[]? Member { get; set; }

    /// <summary>
    /// How long to wait for a member to become healthy. Specify a duration such as 90s or 5m, or a number of seconds. A member that was
    /// stopped for a long time needs longer to catch up. If etcd is in CrashLoopBackOff, the cmdlet restarts the kubelet to end the
    /// back-off delay. Restarting the kubelet does not stop any container.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected override string Activity => "Starting members";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new StartRequest(members);
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override OperationSettings Limits => new() { HealthTimeout = HealthTimeout };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new StartMembersProcedure(context, members);
}
