using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Maintenance;

namespace EtcdHa.Commands;

/// <summary>Stops members of a running cluster while their hosts are worked on. They stay members, and stay stopped until
/// Start-EtcdMember, also when the host reboots.</summary>
/// <remarks>
/// <para>The leadership is handed over first; then the manifest goes out of the kubelet's folder, to /etc/kubernetes/etcd.yaml.stopped,
/// and etcd's end is waited for. One that does not end gets its manifest back, and nothing is killed. It is refused where the members that
/// stay would not keep the cluster up.</para>
/// <para>Get-EtcdMember, Get-EtcdCluster and Compare-EtcdCluster tell that a member was stopped so, and no plan starts it. The others count
/// it as away: while it is, they survive one loss less.</para>
/// <para>The result is one EtcdOperation. Its Details are an EtcdMemberStatus for each member.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <example>
/// <summary>Work on a host</summary>
/// <code>$topology | Stop-EtcdMember -Member infra2</code>
/// <para>Then the host may be changed and rebooted. $topology | Start-EtcdMember brings the member back.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Stop, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class StopEtcdMemberCommand : ProcedureCommand
{
    /// <summary>Goes on also where the running cluster stops answering by it, after waiting for what can be waited for.</summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>Seconds the running cluster has to allow it.</summary>
    [Parameter, ValidateRange(1, 86400)]
    public int HealthTimeoutSec { get; set; } = 120;

    private protected override string Activity => "Stopping members";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Stop, members);
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Check(EtcdTopology topology)
    {
        if (Member is null)
        {
            throw new EtcdTopologyException(EtcdError.MemberNotNamed, topology);
        }
    }

    private protected override OperationSettings Limits
        => new() { HealthTimeout = TimeSpan.FromSeconds(HealthTimeoutSec), MayLoseQuorum = AllowQuorumLoss };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new StopMembersProcedure(context, members);
}
