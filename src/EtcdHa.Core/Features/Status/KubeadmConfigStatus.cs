using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Status;

/// <summary>Checks which etcd kubeadm would give the API servers at the next upgrade or join.</summary>
internal static class KubeadmConfigStatus
{
    /// <summary>Queries all control plane hosts at the same time. Changes nothing.</summary>
    /// <param name="time">The time that each host has to answer.</param>
    /// <returns>Null if kubeadm manages no control plane host that uses the members.</returns>
    public static async Task<KubeadmConfigCheck?> CheckAsync(
        EtcdTopology topology, SshAccess ssh, TimeSpan time, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(time);
        KubeadmConfigCheck?[] checks = await Task.WhenAll(topology.ControlPlaneHosts().Select(async host =>
        {
            try
            {
                await using HostSession session =
                    await HostSession.OpenAsync(ssh.Connector, ssh.Targets.Resolve(host, topology), run: null, limit.Token);
                return await CheckAsync(session, topology, limit.Token);
            }
            catch (Exception e) when (e is EtcdHaException or OperationCanceledException)
            {
                return new KubeadmConfigCheck(null, FactLimits.Describe(e, time));
            }
        }));
        return checks.OfType<KubeadmConfigCheck>().MinBy(check => check.Failure is not null);
    }

    /// <returns>Null if kubeadm does not manage the host, or if its API server reaches the members through a load balancer.</returns>
    public static async Task<KubeadmConfigCheck?> CheckAsync(
        HostSession session, EtcdTopology topology, CancellationToken cancellationToken)
    {
        if (!await session.QueryAsync(KubeadmConfigMap.HasAdminConfig, cancellationToken)
            || !ControlPlaneInspector.UsesMembers(
                (await ControlPlaneInspector.InspectApiServerAsync(session, topology, cancellationToken)).Rows))
        {
            return null;
        }

        if (await session.QueryAsync(KubeadmConfigMap.Query, cancellationToken) is not { } config)
        {
            return new(null, $"kubectl cannot read it on {session.HostName}");
        }

        return new(await ControlPlaneInspector.IsOutdatedAsync(session, topology, config, cancellationToken) ? config.Endpoints : null);
    }
}
