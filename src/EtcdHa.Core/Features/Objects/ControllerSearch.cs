using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.ControlPlane;

namespace EtcdHa.Core.Features.Objects;

/// <summary>A host on which kube-controller-manager may run.</summary>
/// <param name="Names">The host names and addresses that are known to be of this host.</param>
/// <param name="Reason">The evidence, as a sentence.</param>
/// <param name="IsAlive">Whether the host is writing to etcd, so that it cannot be declared lost.</param>
internal sealed record SuspectHost(IReadOnlyList<string> Names, string Reason, bool IsAlive = false)
{
    public bool IsAmong(IEnumerable<string> names) => Names.Intersect(names, StringComparer.OrdinalIgnoreCase).Any();
}

/// <summary>
/// Finds the hosts on which the cluster may have a controller manager. What the cluster says is a claim: it can stop the restore, but it
/// leads to no login.
/// </summary>
internal sealed class ControllerSearch(ClusterContext context, ClusterObjects cluster, ApiServerClient apiServers)
{
    private const string Name = StoppedControlPlane.ControllerManager;
    private const string HasControllerPod = "It is not labeled as a control plane node, but has a Pod with the controller manager's name.";

    // A controller manager renews its Lease every 2 seconds by default.
    private static readonly TimeSpan ReactionTime = TimeSpan.FromSeconds(5);

    public static ObjectKey LeaderLease { get; } = ObjectKey.Below("leases", $"kube-system/{Name}")!;

    /// <summary>Gives a running controller manager the time to write.</summary>
    public static Task AwaitReactionAsync(ClusterContext context, CancellationToken cancellationToken)
        => context.StartPoll(ReactionTime).PauseAsync(ReactionTime, cancellationToken);

    /// <summary>Returns one line for each suspect that is neither usable nor lost. Suspects that share a name are one host.</summary>
    /// <param name="usable">The names and addresses of the hosts that the command can change.</param>
    /// <param name="lost">The hosts that the operator has declared lost.</param>
    public static IEnumerable<string> Obstacles(IEnumerable<SuspectHost> suspects, IReadOnlyList<string> usable, IReadOnlyList<string> lost)
    {
        List<SuspectHost> hosts = [];
        foreach (SuspectHost suspect in suspects.Where(suspect => !suspect.IsAmong(usable)))
        {
            SuspectHost[] same = [.. hosts.Where(host => host.IsAmong(suspect.Names)), suspect];
            hosts.RemoveAll(same.Contains);
            hosts.Add(new(
                [.. same.SelectMany(host => host.Names).Distinct()], string.Join(' ', same.Select(host => host.Reason)),
                same.Any(host => host.IsAlive)));
        }

        return from host in hosts
               where host.IsAlive || !host.IsAmong(lost)
               select $"{string.Join(", ", host.Names)}: {host.Reason}{(host.IsAmong(lost) ? " So it is not lost." : "")}";
    }

    /// <exception cref="EtcdClusterException"><c>ControllerManagerNotStoppable</c>, <c>ObjectReadUnavailable</c>.</exception>
    public async Task RequireStoppableAsync(ControllerHosts hosts, IReadOnlyList<string> lost, CancellationToken cancellationToken)
    {
        string[] usable = [.. hosts.Usable.SelectMany(host => host.Names)];
        SuspectHost[] suspects =
        [
            .. hosts.Unusable,
            .. await NodesAsync(cancellationToken),
            .. from address in await cluster.ApiServerAddressesAsync(cancellationToken)
               select new SuspectHost([address], "Its API server was running in the last 30 seconds.", IsAlive: true),
            .. await LeaderAsync(usable, cancellationToken),
        ];
        foreach (string name in lost.Where(name => !suspects.Any(host => host.IsAmong([name]) && !host.IsAmong(usable))))
        {
            context.Events.Warning($"-LostHost {name} has no effect, because that is not an unreachable control plane host.");
        }

        string[] obstacles =
        [
            .. from host in hosts.Usable
               let obstacle = ControllerHosts.PodsOf(host).Obstacle
               where obstacle is not null
               select $"{host}: {obstacle}.",
            .. Obstacles(suspects, usable, lost),
        ];
        if (obstacles.Length > 0)
        {
            throw new EtcdClusterException(EtcdError.ControllerManagerNotStoppable, TerminalText.IndentedLines(obstacles))
            {
                Subject = context.Topology,
            };
        }
    }

    private async Task<IEnumerable<SuspectHost>> NodesAsync(CancellationToken cancellationToken)
    {
        // A role label has no value, so only a Go template can test for it.
        const string Nodes = """
            {{range .items}}{{range $label, $_ := .metadata.labels}}
            {{- if eq $label "node-role.kubernetes.io/control-plane" "node-role.kubernetes.io/master"}}role{{end}}{{end}}|
            {{- .metadata.name}}{{range .status.addresses}}|{{.address}}{{end}}{{"\n"}}{{end}}
            """;
        const string Pods = """{range .items[*]}{.metadata.name}|{.spec.nodeName}{"\n"}{end}""";
        HashSet<string> withPod =
        [
            .. from pod in await GetAsync(["pods.v1.", $"--output=jsonpath={Pods}"], cancellationToken)
               where pod[0].StartsWith(Name, StringComparison.Ordinal)
               select pod[^1],
        ];
        return from node in await GetAsync(["nodes.v1.", $"--output=go-template={Nodes}"], cancellationToken)
               where node.Length > 1 && (node[0].Length > 0 || withPod.Contains(node[1]))
               select new SuspectHost(node[1..], node[0].Length > 0 ? "It is a control plane node." : HasControllerPod);
    }

    // The holder of the Lease is the leader's host name, an underscore and a random ID.
    private async Task<IEnumerable<SuspectHost>> LeaderAsync(string[] usable, CancellationToken cancellationToken)
    {
        string[] query = ["leases.coordination.k8s.io", Name, "--ignore-not-found", "--output=jsonpath={.spec.holderIdentity}"];
        if (await GetAsync(query, cancellationToken) is not [[var holder]])
        {
            return [];
        }

        var leader = new SuspectHost([holder.Contains('_') ? holder[..holder.LastIndexOf('_')] : holder], "It was the last leader.");
        if (leader.IsAmong(usable))
        {
            return [];
        }

        long? before = (await cluster.ReadAsync(LeaderLease, cancellationToken))?.Entry.ModRevision;
        await AwaitReactionAsync(context, cancellationToken);
        bool isRenewed = (await cluster.ReadAsync(LeaderLease, cancellationToken))?.Entry.ModRevision != before
            && await GetAsync(query, cancellationToken) is [[var next]] && next == holder;
        return [isRenewed ? leader with { Reason = "Its controller manager is the leader.", IsAlive = true } : leader];
    }

    private async Task<string[][]> GetAsync(string[] arguments, CancellationToken cancellationToken)
    {
        KubectlResult result = await apiServers.RunAsync(["get", "--namespace=kube-system", .. arguments], cancellationToken);
        if (result.Problem is not null)
        {
            throw new EtcdClusterException(EtcdError.ObjectReadUnavailable, context.Topology, result.Problem);
        }

        return [.. result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split('|'))];
    }
}
