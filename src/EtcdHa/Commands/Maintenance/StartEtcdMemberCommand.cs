using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;

namespace EtcdHa.Commands;

/// <summary>Starts members again that Stop-EtcdMember stopped, and waits until they serve: then they have what the others have.</summary>
/// <remarks>
/// <para>The manifest comes back as it was, byte for byte. Members that serve are left alone, and one that an earlier run started is
/// only waited for. When the whole cluster was stopped, start its members together.</para>
/// <para>A member that cannot go on with the data it has is refused, with the cmdlet that mends it: the cluster removed it meanwhile, or
/// was founded anew, or its data is gone.</para>
/// </remarks>
/// <example>
/// <summary>After the work on a host</summary>
/// <code>$topology | Start-EtcdMember</code>
/// <para>Starts whatever is stopped.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Start, "EtcdMember", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdMemberStatus))]
public sealed class StartEtcdMemberCommand : ClusterCommand
{
    /// <summary>Seconds a member has to serve again; one that was away for long has much to copy. If etcd is in the kubelet's crash
    /// back-off, the kubelet is restarted to clear it; that stops no container.</summary>
    [Parameter, ValidateRange(1, 86400)]
    public int HealthTimeoutSec { get; set; } = 120;

    private protected override string Activity => "Starting members";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Operate, members);
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        ClusterView before = await cluster.Context.ObserveAsync(cluster.Members, cancellationToken);
        var startable = new List<EtcdMember>();

        // After one that fails no other is touched: those that are sure to start come first, and those whose hosts do not answer last.
        IEnumerable<EtcdMemberStatus> all = cluster.Members.Select(m => MemberStatuses.Of(before, m, before.Find(m), ""))
            .OrderBy(m => m.State switch { EtcdMemberState.Stopped => 0, EtcdMemberState.Unknown => 2, _ => 1 });
        foreach (EtcdMemberStatus found in all)
        {
            EtcdMember member = found.Member!;
            if (found.State is EtcdMemberState.Stopped or EtcdMemberState.Down or EtcdMemberState.Unknown)
            {
                startable.Add(member);
            }
            else if (found.State is not (EtcdMemberState.Serving or EtcdMemberState.Learning))
            {
                cluster.Events.HostFailed(
                    member,
                    new EtcdClusterException(EtcdError.EtcdMemberNotStartable, member, found.Reason, found.Remedy) { Subject = member });
            }
        }

        IReadOnlyList<EtcdMember> chosen = await cluster.ChooseAsync(startable, _ => "Start etcd as it was stopped");
        if (chosen.Count == 0)
        {
            return;
        }

        TimeSpan limit = TimeSpan.FromSeconds(HealthTimeoutSec);
        QuorumGuard quorumGuard = cluster.Begin(ThisRun, new() { HealthTimeout = limit }).NewQuorumGuard();
        await cluster.RollAsync(quorumGuard, chosen, async (member, token) =>
            await MemberStop.StartAsync(quorumGuard, await cluster.Hosts.OpenAsync(member, token), member, token), cancellationToken);
        ClusterView view = await MemberStop.AwaitAsync(quorumGuard, chosen, limit, TimeProvider.System, cancellationToken);
        if (before.Quorum.HasQuorum != true)
        {
            // With a quorum, the quorum guard has compared each member already.
            await DataComparison.CheckStartedAsync(cluster.Etcd, view, chosen, cluster.Pipeline.WriteWarning, cancellationToken);
        }

        await cluster.WriteMembersAsync(view, chosen, cancellationToken);
    }
}
