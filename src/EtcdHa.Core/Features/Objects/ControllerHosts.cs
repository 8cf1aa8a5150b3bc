using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Features.Objects;

/// <summary>The topology's control plane hosts, as a restore of objects has found them.</summary>
/// <param name="Unusable">The hosts that are unreachable, or that belong to another cluster now.</param>
internal sealed record ControllerHosts(IReadOnlyList<ControlPlaneHost> Usable, IReadOnlyList<SuspectHost> Unusable)
{
    private static readonly StoppedControlPlane Group = StoppedControlPlane.ForObjectRestore;

    /// <summary>Whether a restore of objects has stopped a controller manager.</summary>
    public bool IsAnyStopped => Usable.Any(IsStopped);

    /// <summary>The record of an interrupted restore; null if there is none.</summary>
    public ObjectRestoreRecord? Record => Usable.OrderByDescending(IsStopped).Select(host => host.Answer.Of(ObjectRestoreRecord.FullQuery))
        .FirstOrDefault(record => record is not null);

    public static ControlPlanePods PodsOf(ControlPlaneHost host) => host.Answer.Of(Group.Query);

    public static async Task<ControllerHosts> InspectAsync(
        ClusterContext context, ControlPlaneHosts controlPlane, CancellationToken cancellationToken)
    {
        InspectedHosts found = await controlPlane.InspectAsync(
            context.Topology.ControlPlaneHosts(), [Group.Query, ObjectRestoreRecord.FullQuery], cancellationToken);
        List<ControlPlaneHost> usable = [];
        List<SuspectHost> unusable = [.. found.Failures.Select(one => new SuspectHost([one.Target.Host], one.Error.Message))];
        foreach (ControlPlaneHost host in found.Hosts)
        {
            if (await FindObstacleAsync(context, host, cancellationToken) is { } obstacle)
            {
                unusable.Add(new([host.Target.Host], obstacle));
            }
            else
            {
                usable.Add(host);
            }
        }

        return new(usable, unusable);
    }

    private static bool IsStopped(ControlPlaneHost host) => host.Stopped.Contains(Group);

    private static async Task<string?> FindObstacleAsync(ClusterContext context, ControlPlaneHost host, CancellationToken cancellationToken)
    {
        try
        {
            bool isOwn = context.Hosts.Guard?.RefusalOf(host.Name) is null && await MayUseClusterAsync();
            return isOwn ? null : $"{host}: no endpoint of the API server is known to lead to {context.Topology}.";
        }
        catch (EtcdHaException e)
        {
            return e.Message;
        }

        // A host whose API server is missing or broken may still run a controller manager. Its listing allows stopping that.
        async Task<bool> MayUseClusterAsync()
        {
            (EtcdUse use, ApiServerEndpoint[] endpoints) = await host.FindUseAsync(context.Topology, cancellationToken);
            return use == EtcdUse.ThisCluster || (use == EtcdUse.Unknown && endpoints.Length == 0);
        }
    }
}
