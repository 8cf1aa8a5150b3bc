using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Engine.Collect;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Features.Restore;

/// <summary>
/// Stops the controller managers and the schedulers before etcd can serve a salvaged backup, and leaves them stopped. They would delete
/// the volume of a lost claim, and the dependents of a lost owner. For any other source, the phases have nothing to do.
/// </summary>
/// <param name="objects">Null unless the restore gives a salvaged backup to the cluster's own control plane.</param>
internal sealed class ControllerHold(ClusterContext context, RestoreRequest request, RestoreState state, SalvagedObjects? objects)
{
    private const int MaxNames = 50;

    private static readonly StoppedControlPlane Pods = StoppedControlPlane.Held;

    private readonly StoppedPods _held = new(context, Pods);
    private readonly List<ControlPlaneHost> _serving = [];
    private readonly List<string> _obstacles = [];
    private readonly List<string> _lost = [];
    private readonly HashSet<string> _addresses = [];
    private readonly List<(EtcdClusterException Error, bool MayHaveOldCache)> _notReady = [];

    /// <summary>False for a cluster without a control plane.</summary>
    public bool Applies => _addresses.Count > 0 || _obstacles.Count > 0;

    public Phase Stop => new Phase("hold-controllers", "Stop the controller managers and the schedulers until you start them")
    {
        Preconditions = [_ => RequireStoppable()],
        Pending =
        [
            .. Change.On(state.IsStacked ? [] : state.Members, "record the hold"),
            .. Change.OnHosts(_held.Hosts.Select(host => host.HostName), $"move their manifests to {Pods.Folder}"),
        ],
        Apply = StopAsync,
    }.When(Applies);

    public Phase Verify => new Phase("list-objects", "Verify that the API server can list every resource type")
    {
        Verify = VerifyAsync,
    }.When(ListsObjects);

    /// <summary>The lines for the plan, which are repeated as warnings.</summary>
    public IEnumerable<string> Notes =>
    [
        .. PendingDeletions,
        .. _lost.Distinct().Select(host => $"At risk: The controllers on {host} cannot be stopped. Keep that host powered off."),
    ];

    public Message Advice => "The salvaged backup was restored. The controller managers and the schedulers stay stopped, but kubelets, "
        + "operators and storage drivers still act on the data. Set the volumes to Retain now. For that step and the next ones, run:"
        + CommandText.Status(context.Topology, context.StagingPath);

    private bool ListsObjects => Applies && objects!.HasKubernetes;

    private string[] PendingDeletions => objects?.BeingDeleted.Count > 0
        ? [$"At risk: Kubernetes would finish the deletion of {TerminalText.List(objects.BeingDeleted, MaxNames)}."]
        : [];

    /// <summary>Reports that API servers are not ready. A damaged value can be the cause, so that waits for <see cref="Verify"/>.</summary>
    /// <param name="mayHaveOldCache">Whether they ran during the restore. That is reported even if a value is damaged.</param>
    public void ReportNotReady(EtcdClusterException error, bool mayHaveOldCache)
    {
        if (ListsObjects)
        {
            _notReady.Add((error, mayHaveOldCache));
        }
        else
        {
            context.Events.Incomplete(error);
        }
    }

    /// <summary>Finds the control plane hosts. Changes nothing.</summary>
    public async Task InspectAsync(ControlPlaneHosts controlPlane, RestoreApiServers apiServers, CancellationToken cancellationToken)
    {
        if (objects is null)
        {
            return;
        }

        EtcdTopology topology = context.Topology;
        EtcdMember[] nodes = state.IsStacked ? [.. topology.Members.Where(member => state.Hosts.ContainsKey(member.Name))] : [];
        foreach ((EtcdMember member, ControlPlaneHost node) in nodes.Zip(
            await controlPlane.InspectNodesAsync(nodes, [Pods.Query], cancellationToken)))
        {
            Add(node, isOwn: true, state.Members.Contains(member));
        }

        string[] lost = [.. request.LostMembers.Select(name => topology.Members.FirstOrDefault(m => m.Name == name)?.Address ?? name)];
        InspectedHosts found = await controlPlane.InspectAsync(topology.WithoutStackedNodes(), [Pods.Query], cancellationToken);
        foreach (ControlPlaneHost host in found.Hosts)
        {
            Add(host, !apiServers.OfOtherClusters.Contains(host.Name), serves: true);
        }

        foreach ((EtcdSshTarget target, EtcdHaException error) in found.Failures)
        {
            AddUnreached(target.Host, error.Message);
        }

        foreach (string address in topology.HasNoControlPlane() ? [] : objects.ControlPlane.Except(_addresses).ToArray())
        {
            AddUnreached(address, "the backup names this control plane host (unverified), but the topology does not list it.");
        }

        if (objects.HasKubernetes && topology.ControlPlane is null && _addresses.Count == 0)
        {
            _obstacles.Add("The topology lists no control plane host.");
        }

        void AddUnreached(string host, string why)
        {
            _addresses.Add(host);
            if (lost.Contains(host))
            {
                _lost.Add(host);
            }
            else
            {
                _obstacles.Add($"{host}: {why}");
            }
        }
    }

    private void Add(ControlPlaneHost host, bool isOwn, bool serves)
    {
        ControlPlanePods pods = host.Answer.Of(Pods.Query);
        _addresses.UnionWith(host.Answer.Of(AddressCheck.Addresses).Select(address => address.ToString()));
        _addresses.Add(host.ApiServer.Found.Manifest?["advertise-address"] ?? host.Name);

        string? obstacle = isOwn || pods.Running.Count == 0 ? pods.Obstacle
            : $"its API server is not known to use this cluster. If it does, move the manifests of {Pods} to {Pods.Folder}";
        if (obstacle is not null)
        {
            _obstacles.Add($"{host}: {obstacle}.");
        }
        else if (isOwn)
        {
            _held.Hosts.Add(host.Session);
            if (serves)
            {
                _serving.Add(host);
            }
        }
    }

    private Task RequireStoppable()
    {
        if (_obstacles.Count > 0)
        {
            throw new EtcdClusterException(EtcdError.ControllersNotHeld, TerminalText.IndentedLines(_obstacles))
            {
                Subject = context.Topology,
            };
        }

        return Task.CompletedTask;
    }

    // The members' hosts get a record for an operator who cannot inspect the control plane hosts.
    private async Task StopAsync(CancellationToken cancellationToken)
    {
        if (!state.IsStacked)
        {
            await new OperationRecord(OperationKind.ControllerHold).BeginAsync(context.Hosts, cancellationToken);
        }

        await _held.StopAsync(cancellationToken);
    }

    // A problem here must not keep the restore of etcd from finishing.
    private async Task VerifyAsync(CancellationToken cancellationToken)
    {
        ListedObjects listed = new();
        foreach (ControlPlaneHost host in _serving.TakeWhile(_ => listed.UnlistableTypes is null))
        {
            listed = await FactLimits.OrAsync(ListAsync(host.ApiServer), _ => listed);
            cancellationToken.ThrowIfCancellationRequested();
        }

        if (listed.Unreadable.Count > 0)
        {
            EtcdClusterException error =
                new(EtcdError.RestoredObjectsUnreadable, state.Desired, listed.Problem) { Subject = state.Desired };
            context.Events.Incomplete(error);
        }
        else if (listed.Problem is { } problem)
        {
            context.Events.Warning($"The objects are not verified, because {problem}.");
        }

        foreach ((EtcdClusterException notReady, _) in _notReady.Where(one => one.MayHaveOldCache || listed.Unreadable.Count == 0))
        {
            context.Events.Incomplete(notReady);
        }

        async Task<ListedObjects> ListAsync(ApiServerHost server)
        {
            await server.InspectAsync(cancellationToken);
            return await new ObjectListing(server.Kubectl, state.Source.Keys(cancellationToken)).ReadAsync(cancellationToken);
        }
    }
}
