using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Host;

namespace EtcdHa.Commands;

/// <summary>Restarts members of a running cluster, one at a time, the leader last, each only while the cluster can do without it.</summary>
/// <remarks>
/// <para>The next member is restarted when every one that served before serves again, and has for 5 seconds. The leader hands its
/// leadership over first. A member that does not come back ends the command: no other is touched. Each result was seen: another process,
/// which serves.</para>
/// </remarks>
/// <example>
/// <summary>Restart all members</summary>
/// <code>$topology | Restart-EtcdMember</code>
/// <para>Asks for each, then takes one after the other.</para>
/// </example>
/// <example>
/// <summary>Restart one member</summary>
/// <code>$topology | Restart-EtcdMember -Member infra1 -Confirm:$false</code>
/// <para>Refused where the others would not keep the cluster up.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Restart, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdMemberRestart))]
public sealed class RestartEtcdMemberCommand : ClusterCommand
{
    /// <summary>Goes on also where the running cluster stops answering by it, after waiting for what can be waited for.</summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>Seconds the running cluster has to allow each restart, the kubelet has to start etcd, and the cluster has to be healthy
    /// again. If etcd is in the kubelet's crash back-off, the kubelet is restarted to clear it; that stops no container.</summary>
    [Parameter, ValidateRange(1, 86400)]
    public int HealthTimeoutSec { get; set; } = 120;

    private protected override string Activity => "Restarting members";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Operate, members);
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        IReadOnlyList<EtcdMember> chosen = await cluster.ChooseAsync(cluster.Members, _ => "Restart etcd");
        if (chosen.Count == 0)
        {
            return;
        }

        var settings = new OperationSettings { HealthTimeout = TimeSpan.FromSeconds(HealthTimeoutSec), MayLoseQuorum = AllowQuorumLoss };
        QuorumGuard quorumGuard = cluster.Begin(ThisRun, settings).NewQuorumGuard();
        await cluster.RollAsync(quorumGuard, chosen, async (member, token) =>
        {
            HostSession session = await cluster.Hosts.OpenAsync(member, token);
            EtcdMemberRestart result = await MemberRestart.RunAsync(
                quorumGuard, session, cluster.Topology, member, token);
            cluster.Pipeline.WriteObject(result with { StagingPath = cluster.StagingPath });
        }, cancellationToken);
    }
}
