using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Objects;

/// <summary>A control plane host of this cluster, with the state of its kube-controller-manager.</summary>
/// <param name="Names">Its host names and addresses.</param>
/// <param name="IsStopped">Whether a restore of objects has stopped the controller manager.</param>
internal sealed record ControllerHost(
    ApiServerHost ApiServer, IReadOnlyList<string> Names, ControlPlanePods Pods, bool IsStopped, ObjectRestoreRecord? Record)
{
    public HostSession Session => ApiServer.Session;
}

/// <summary>The topology's control plane hosts, as a restore of objects has found them.</summary>
/// <param name="Unusable">The hosts that are unreachable, or that belong to another cluster now.</param>
internal sealed record ControllerHosts(IReadOnlyList<ControllerHost> Usable, IReadOnlyList<SuspectHost> Unusable)
{
    private static readonly HostQuery<string[]> HostName = new(
        "read -r name < /proc/sys/kernel/hostname; printf 'controller-host|%s\\n' \"$name\"", answer => answer.Values("controller-host"));

    public bool IsAnyStopped => Usable.Any(host => host.IsStopped);

    /// <summary>The record of an interrupted restore; null if there is none.</summary>
    public ObjectRestoreRecord? Record
        => Usable.OrderByDescending(host => host.IsStopped).Select(host => host.Record).FirstOrDefault(record => record is not null);

    public static async Task<ControllerHosts> InspectAsync(
        ClusterContext context, ControlPlaneHosts connections, CancellationToken cancellationToken)
    {
        List<ControllerHost> usable = [];
        List<SuspectHost> unusable = [];
        foreach (EtcdSshTarget target in context.Topology.ControlPlaneHosts())
        {
            try
            {
                ApiServerHost server = (await connections.OpenAsync(target, cancellationToken)).ApiServer;
                ControllerHost host = await InspectAsync(target, server, cancellationToken);
                if (await IsOwnAsync(context, server, cancellationToken))
                {
                    usable.Add(host);
                }
                else
                {
                    unusable.Add(new([target.HostName], $"{server.HostName}: the API server uses no member of {context.Topology}."));
                }
            }
            catch (EtcdHaException e)
            {
                unusable.Add(new([target.HostName], e.Message));
            }
        }

        return new(usable, unusable);
    }

    private static async Task<ControllerHost> InspectAsync(EtcdSshTarget target, ApiServerHost server, CancellationToken cancellationToken)
    {
        StoppedControlPlane pods = StoppedControlPlane.ForObjectRestore;
        HostAnswer answer = await server.Session.QueryAsync(
            [ApiServerFacts.Query, HostName, AddressCheck.Addresses, pods.Query, pods.IsStoppedQuery, ObjectRestoreRecord.FullQuery],
            cancellationToken);
        server.Found = answer.Of(ApiServerFacts.Query);
        string?[] names =
        [
            target.HostName, server.Found.Manifest?["advertise-address"], .. answer.Of(HostName),
            .. answer.Of(AddressCheck.Addresses).Where(AddressCheck.IsRoutable).Select(address => address.ToString()),
        ];
        return new(
            server, [.. names.OfType<string>()], answer.Of(pods.Query), answer.Of(pods.IsStoppedQuery),
            answer.Of(ObjectRestoreRecord.FullQuery));
    }

    private static async Task<bool> IsOwnAsync(ClusterContext context, ApiServerHost server, CancellationToken cancellationToken)
    {
        if (context.Hosts.Guard?.RefusalOf(server.HostName) is not null)
        {
            return false;
        }

        return server.Found.Manifest is not { } manifest
            || await ControlPlaneInspector.UsesAnyAsync(server.Session, context.Topology, manifest.Servers, cancellationToken);
    }
}
