using EtcdHa.Core.Cluster.Managers;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Jump;

namespace EtcdHa.Core.Features.Status;

/// <summary>Finds out whether the API servers of a stacked cluster are ready.</summary>
internal sealed class NodeReadiness(ISshConnector connector, ClusterHosts hosts, TimeSpan timeout)
{
    public async Task<ClusterFacts> AddToAsync(ClusterFacts facts, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        return facts with { Hosts = await Task.WhenAll(facts.Hosts.Select(WithReadinessAsync)) };

        async Task<InspectedHost> WithReadinessAsync(InspectedHost host) => host.Node switch
        {
            not { ApiServer.Manifest: not null } => host,
            { ApiServer.Processes: [] } node => host with { Node = node with { IsReady = false, Problem = "it is not running" } },

            // An API server is ready only while it can reach its etcd, and would make the query wait.
            _ when !facts.IsHealthy(host.Member) => host,
            { } node => host with
            {
                Node = await FactLimits.OrAsync(
                    QueryAsync(host.Member, node, limit.Token), error => node with { Problem = FactLimits.Describe(error, timeout) }),
            },
        };
    }

    private async Task<KubeadmNode> QueryAsync(EtcdMember member, KubeadmNode node, CancellationToken cancellationToken)
    {
        string? unknown = null;
        string? problem = await ApiServerHealth.ProblemAsync(
            token => connector.ConnectAsync(hosts.TargetOf(member), token), ApiServerHost.UrlOf(node.ApiServer.Manifest), cancellationToken,
            unauthorized: () => unknown = "/readyz needs authentication",
            failed: error => unknown = IsRefused(error) ? null : error.Message);
        return unknown is not null ? node with { Problem = unknown } : node with { IsReady = problem is null, Problem = problem ?? "" };

        static bool IsRefused(Exception error)
            => error.GetBaseException() is SshChannelRefusedException { Reason: SshChannelRefusedException.ConnectFailed };
    }
}
