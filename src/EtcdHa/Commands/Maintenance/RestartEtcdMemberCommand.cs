using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Maintenance;

namespace EtcdHa.Commands;

/// <summary>Restarts members of a running cluster, one at a time, the leader last, each only while the cluster can do without it.</summary>
/// <remarks>
/// <para>The next member is restarted when every one that served before serves again, and has for 5 seconds. The leader hands its
/// leadership over first. A member that does not come back ends the command: no other is touched. Each result was seen: another process,
/// which serves.</para>
/// <para>The result is one EtcdOperation. Its Details are an EtcdMemberRestart for each member.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <example>
/// <summary>Restart all members</summary>
/// <code>$topology | Restart-EtcdMember</code>
/// <para>Asks once, then takes one after the other.</para>
/// </example>
/// <example>
/// <summary>Restart one member</summary>
/// <code>$topology | Restart-EtcdMember -Member infra1 -Confirm:$false</code>
/// <para>Refused where the others would not keep the cluster up.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Restart, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class RestartEtcdMemberCommand : ProcedureCommand
{
    /// <summary>Goes on also where the running cluster stops answering by it, after waiting for what can be waited for.</summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>Seconds the running cluster has to allow each restart, the kubelet has to start etcd, and the cluster has to be healthy
    /// again. If etcd is in the kubelet's crash back-off, the kubelet is restarted to clear it; that stops no container.</summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected override string Activity => "Restarting members";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Operate, members);
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override OperationSettings Limits
        => new() { HealthTimeout = HealthTimeout, MayLoseQuorum = AllowQuorumLoss };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new RestartMembersProcedure(context, members);
}
