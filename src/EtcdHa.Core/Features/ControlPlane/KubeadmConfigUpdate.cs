using EtcdHa.Core.Documents.Kubeadm;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>
/// Sets the etcd endpoints in kubeadm's ClusterConfiguration to the client URLs of the topology's members, unless they are a load
/// balancer's. kubeadm generates the API
/// server's manifest from this configuration when a control plane node joins or is upgraded.
/// </summary>
internal sealed class KubeadmConfigUpdate(EtcdTopology topology, string stagingPath, ControlPlaneHost host, KubeadmConfigMap found)
{
    private string? _desired;

    /// <summary>Whether the etcd endpoints in kubeadm's ClusterConfiguration must change.</summary>
    public bool IsDue => _desired != found.Text;

    public async Task ObserveAsync(CancellationToken cancellationToken)
    {
        ApiServerEndpoint[] endpoints = await host.Endpoints.IdentifyAsync(topology, found.Endpoints, cancellationToken);
        IReadOnlyList<string> urls = ApiServerEndpoint.DesiredUrls(endpoints, topology);
        if (urls.SequenceEqual(found.Endpoints))
        {
            _desired = found.Text;
        }
        else if (host.ApiServer.Found.Manifest is { } manifest)
        {
            _desired = found.WithEndpoints(urls, manifest);
        }
    }

    /// <summary>Updates outdated endpoints, and reads the ConfigMap back to verify the change.</summary>
    /// <returns>Null if the ConfigMap could not be written and is unchanged.</returns>
    public async Task<EtcdExternalConfigUpdate?> RunAsync(CancellationToken cancellationToken)
    {
        if (IsDue && !await TryWriteAsync(cancellationToken))
        {
            return null;
        }

        return new()
        {
            Topology = topology,
            StagingPath = stagingPath,
            HostName = host.Session.HostName,
            Source = EtcdExternalSource.KubeadmConfig,
            OldEndpoints = found.Endpoints,
            Endpoints = ObservedExternalEtcd.Read(_desired!, KubeadmConfigMap.Name).Endpoints,
            Status = IsDue ? EtcdChange.Updated : EtcdChange.Unchanged,
            Steps = [],
            Duration = host.Session.Elapsed,
        };
    }

    private async Task<bool> TryWriteAsync(CancellationToken cancellationToken)
    {
        if (_desired is null || !await found.WriteAsync(host.Session, _desired, cancellationToken))
        {
            return false;
        }

        KubeadmConfigMap? written = await host.Session.QueryAsync(KubeadmConfigMap.Query, cancellationToken);
        return written?.Text == _desired;
    }
}
