using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;

namespace EtcdHa.Core.Features.Membership;

/// <summary>
/// Keeps a membership change from taking the last working etcd endpoint of an API server. A member that is down serves no API server, and
/// a control plane host that cannot be inspected is skipped, so that neither blocks a recovery.
/// </summary>
/// <remarks>Each check throws <c>ApiServerLosesLastEndpoint</c>.</remarks>
internal sealed class LastEndpointCheck(ClusterContext context)
{
    private const string UpdateFirst = "Give the API servers the endpoints of all members first:";

    private CommandLine Update => CommandText.WithStaging(context.Topology, context.StagingPath, "Update-EtcdExternalConfig");

    public async Task RequireRemovableAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        if (context.Facts.IsHealthy(member))
        {
            await RequireAsync(member.Name, endpoint => endpoint.Member?.Name == member.Name, UpdateFirst + Update, cancellationToken);
        }
    }

    /// <param name="unknown">A member that is not in the topology.</param>
    public async Task RequireRemovableAsync(EtcdQuorumMember unknown, CancellationToken cancellationToken)
    {
        if (unknown is { ServingState: EtcdServingState.Serving, Health.Endpoint: { } url })
        {
            // Update-EtcdExternalConfig would keep the endpoint of an unknown member as that of a load balancer.
            Message remedy = "Add the member to the topology:" + context.Facts.Refresh + UpdateFirst + Update;
            await RequireAsync(unknown.Name, endpoint => MemberUrl.Parse(endpoint.Url) == MemberUrl.Parse(url), remedy, cancellationToken);
        }
    }

    /// <param name="newUrl">The member's client URL after the move.</param>
    public async Task RequireMovableAsync(EtcdMember member, string newUrl, CancellationToken cancellationToken)
    {
        if (context.Facts.IsHealthy(member) && !context.Settings.MayLoseQuorum)
        {
            Message remedy = "To accept an outage until you update the API servers, specify -AllowQuorumLoss. " + UpdateFirst + Update;
            await RequireAsync(member.Name, IsLost, remedy, cancellationToken);
        }

        bool IsLost(ApiServerEndpoint endpoint)
            => endpoint.Member?.Name == member.Name && endpoint.Url != newUrl && MemberUrl.Parse(endpoint.Url) is not { IsLocal: true };
    }

    private async Task RequireAsync(
        string member, Func<ApiServerEndpoint, bool> isLost, Message remedy, CancellationToken cancellationToken)
    {
        await using var controlPlane = new ControlPlaneHosts(context) { IsReadOnly = true };
        List<string> cutOff = [];
        foreach (ControlPlaneHost host in (await controlPlane.InspectAsync(cancellationToken)).Hosts)
        {
            try
            {
                if (await IsCutOffAsync(host, isLost, cancellationToken))
                {
                    cutOff.Add(host.Name);
                }
            }
            catch (EtcdHaException e)
            {
                context.Events.Verbose($"The etcd endpoints of the API server on {host} were not checked. {e.Message}");
            }
        }

        if (cutOff.Count > 0)
        {
            throw new EtcdClusterException(EtcdError.ApiServerLosesLastEndpoint, member, string.Join(", ", cutOff), remedy)
            {
                Subject = context.Topology,
            };
        }
    }

    // The endpoints of a running API server count, and those of its next start.
    private async Task<bool> IsCutOffAsync(ControlPlaneHost host, Func<ApiServerEndpoint, bool> isLost, CancellationToken cancellationToken)
    {
        IEnumerable<IReadOnlyList<string>> running = host.ApiServer.Found.Processes.Select(process => process.Servers);
        IEnumerable<IReadOnlyList<string>> lists = running.Append(host.ApiServer.Found.Manifest?.Servers ?? []);
        foreach (IReadOnlyList<string> urls in lists.DistinctBy(urls => string.Join(',', urls)))
        {
            ApiServerEndpoint[] endpoints = await host.Endpoints.IdentifyAsync(context.Topology, urls, cancellationToken);
            if (endpoints.Any(isLost) && !endpoints.Any(endpoint => !isLost(endpoint) && Works(endpoint)))
            {
                return true;
            }
        }

        return false;
    }

    private bool Works(ApiServerEndpoint endpoint)
        => endpoint.Member is { } member ? context.Facts.IsHealthy(member) : endpoint.IsLoadBalancer;
}
