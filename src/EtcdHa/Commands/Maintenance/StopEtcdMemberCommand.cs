using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;

namespace EtcdHa.Commands;

/// <summary>Stops members of a running cluster while their hosts are worked on. They stay members, and stay stopped until
/// Start-EtcdMember, also when the host reboots.</summary>
/// <remarks>
/// <para>The leadership is handed over first; then the manifest goes out of the kubelet's folder, to /etc/kubernetes/etcd.yaml.stopped,
/// and etcd's end is waited for. One that does not end gets its manifest back, and nothing is killed. It is refused where the members that
/// stay would not keep the cluster up.</para>
/// <para>Get-EtcdMember, Get-EtcdQuorum and Compare-EtcdCluster tell that a member was stopped so, and no plan starts it. The others count
/// it as away: while it is, they survive one loss less.</para>
/// </remarks>
/// <example>
/// <summary>Work on a host</summary>
/// <code>$topology | Stop-EtcdMember -Member infra2</code>
/// <para>Then the host may be changed and rebooted. $topology | Start-EtcdMember brings the member back.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Stop, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdMemberStatus))]
public sealed class StopEtcdMemberCommand : ClusterCommand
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

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        ClusterView before = await cluster.Context.ObserveAsync(cluster.Members, cancellationToken);
        string effect = QuorumRule.Decide(new Disruption(EtcdQuorumStep.Stop, cluster.Members), before, TimeSpan.Zero).Text;
        IReadOnlyList<EtcdMember> chosen = await cluster.ChooseAsync(cluster.Members, _ => $"Stop etcd until Start-EtcdMember ({effect})");
        if (chosen.Count == 0)
        {
            return;
        }

        var settings = new OperationSettings { HealthTimeout = TimeSpan.FromSeconds(HealthTimeoutSec), MayLoseQuorum = AllowQuorumLoss };
        QuorumGuard quorumGuard = cluster.Begin(ThisRun, settings).NewQuorumGuard();
        await quorumGuard.WaitUntilSafeToStopAsync(chosen, cancellationToken);
        await ParallelHosts.ForEachHostAsync(chosen, ThrottleLimit, cluster.Events, async (member, token) =>
        {
            cluster.Events.Progress(member, "Waiting for etcd's end");
            await MemberStop.StopAsync(quorumGuard, await cluster.Hosts.OpenAsync(member, token), cluster.Topology, member, token);
        }, cancellationToken);
        await cluster.WriteMembersAsync(await quorumGuard.ObserveAsync(chosen, cancellationToken), chosen, cancellationToken);
    }
}
