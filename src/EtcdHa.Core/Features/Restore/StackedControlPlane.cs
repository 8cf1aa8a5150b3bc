using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.PrintedCommands;

namespace EtcdHa.Core.Features.Restore;

/// <summary>
/// The Kubernetes components on the nodes of a stacked cluster. They are stopped before the data is replaced, and started when etcd is
/// healthy again (Kubernetes documentation: "Restoring an etcd cluster"). On any other cluster, the phases have nothing to do.
/// </summary>
internal sealed class StackedControlPlane(ClusterContext context, RestoreState state, ControlPlaneHosts hosts, ControllerHold hold)
{
    private const string Components = "the API server, the controller manager and the scheduler";

    private static readonly StoppedControlPlane Pods = StoppedControlPlane.ForStackedRestore;

    private readonly List<(string Host, EtcdHaException Error)> _failures = [];
    private ControlPlaneHost[]? _planned;

    public Phase Stop => new Phase("stop-control-plane", $"Stop {Components} on each node")
    {
        Preconditions = [RequireNodesAsync],
        Pending = Change.On(Nodes, $"move their manifests to {Pods.Folder}, and restart the kubelet"),
        Apply = async token => await (await PodsOnAsync(Nodes, token)).StopAsync(token),
        OnFailure = StartAgainAsync,
    }.When(state.IsStacked && state.Pending.Length > 0);

    public Phase Start => new Phase(
        "start-control-plane",
        state.Source.IsSalvaged ? "Start the API server, and wait for it" : $"Start {Components}, and wait for the API server")
    {
        Pending = Change.On(state.Members, "move their manifests back"),
        Apply = StartAsync,
    }.When(state.IsStacked);

    /// <summary>The message about what the operator still has to do in Kubernetes.</summary>
    public Message Advice
    {
        get
        {
            Message restored = "etcd was restored. The kubelets and controllers cache data from before the restore. "
                + ShellSteps.Step(
                    "Restart the Pods of operators and other controllers. On every worker node, run:", ShellSteps.RestartKubelet);
            const string OldQuorum = "Keep the lost nodes away from the network until they are reset. Together, they could run the old "
                + "cluster again.";
            return state.Dropped.Count == 0 ? restored : Message.Join(restored, OldQuorum, KubeadmInstructions.ForgetNodes(state.Dropped));
        }
    }

    // An API server on a dropped node would serve old data if its etcd ever ran again.
    private EtcdMember[] Nodes => [.. state.Members.Union(state.ToStop)];

    /// <summary>For a phase after <see cref="Stop"/> that leaves etcd running, so that the cluster can serve after its failure.</summary>
    public Phase StartingAgainOnFailure(Phase phase) => state.IsStacked ? phase with { OnFailure = StartAgainAsync } : phase;

    /// <summary>Returns the API servers on the members' nodes. All checks of one plan share one inspection.</summary>
    public async Task<ControlPlaneHost[]> PlannedApiServersAsync(CancellationToken cancellationToken)
        => _planned ??= await ApiServersAsync(cancellationToken);

    private Task<ControlPlaneHost[]> ApiServersAsync(CancellationToken cancellationToken)
        => hosts.InspectNodesAsync(state.IsStacked ? state.Members : [], [], cancellationToken);

    // The restore issues no certificate and does not configure the kubelet, so etcd must be able to start with what the node has.
    private Task RequireNodesAsync(CancellationToken cancellationToken) => context.OnHostsAsync(
        state.Members,
        (member, session, token) => PeerCertificate.RequireValidAsync(session, state.Desired, member, context.Clock.GetUtcNow(), token),
        cancellationToken);

    // An interrupted restore may have stopped the components.
    private async Task<StoppedPods> PodsOnAsync(EtcdMember[] nodes, CancellationToken cancellationToken) => new(context, Pods)
    {
        Hosts = [.. await Task.WhenAll(nodes.Select(node => context.Hosts.OpenAsync(node, cancellationToken)))],
        MayBeStopped = true,
    };

    private async Task StartAgainAsync(CancellationToken cancellationToken)
        => await (await PodsOnAsync(Nodes, cancellationToken)).StartAsync(cancellationToken);

    // An API server that does not become ready must not keep the restore of etcd from finishing.
    private async Task StartAsync(CancellationToken cancellationToken)
    {
        await (await PodsOnAsync(state.Members, cancellationToken)).StartAsync(cancellationToken);
        await context.OnHostsAsync(
            state.Dropped.Where(member => state.Hosts.ContainsKey(member.Name)),
            (_, session, token) => Pods.AbandonAsync(session, token), cancellationToken);
        ControlPlaneHost[] nodes = await ApiServersAsync(cancellationToken);
        foreach (ApiServerHost server in nodes.Select(node => node.ApiServer).Where(server => server.Found.Manifest is not null))
        {
            try
            {
                context.Events.Progress(null, $"Waiting for the API server on {server.HostName}");
                await server.RequireReadyAsync([], cancellationToken);
            }
            catch (EtcdHaException e)
            {
                _failures.Add((server.HostName, e));
            }
        }

        if (_failures.Count > 0)
        {
            hold.ReportNotReady(RestoreApiServers.Failure(state.Desired, _failures.Select(f => f.Host), _failures), mayHaveOldCache: false);
        }
    }
}
