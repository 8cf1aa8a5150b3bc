using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>
/// Sets the etcd endpoints in kubeadm's ClusterConfiguration to the client URLs of the topology's members. kubeadm generates the API
/// server's manifest from this configuration when a control plane node joins or is upgraded.
/// </summary>
/// <param name="session">A session to a control plane host that allows changes.</param>
internal sealed class KubeadmConfigUpdate(EtcdTopology topology, string stagingPath, HostSession session, KubeadmConfigMap found)
{
    private IReadOnlyList<string> _old = [];
    private string? _desired;

    /// <summary>Whether the etcd endpoints in kubeadm's ClusterConfiguration differ from the members' client URLs.</summary>
    public bool IsDue => _desired != found.Text;

    public async Task ObserveAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<EtcdExternalEndpoint> rows =
            await ControlPlaneInspector.InspectKubeadmConfigAsync(session, topology, found.Text, KubeadmConfigMap.Name, cancellationToken);
        _old = found.Endpoints;
        if (rows.All(r => r.State == EtcdExternalState.Ok))
        {
            _desired = found.Text;
        }
        else if ((await session.QueryAsync(ApiServerFacts.Query, cancellationToken)).Manifest is { } manifest)
        {
            _desired = found.WithEndpoints(topology.ClientUrls(), manifest);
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
            HostName = session.HostName,
            Source = EtcdExternalSource.KubeadmConfig,
            OldEndpoints = _old,
            Endpoints = ObservedExternalEtcd.Read(_desired!, KubeadmConfigMap.Name).Endpoints,
            Status = IsDue ? EtcdChange.Updated : EtcdChange.Unchanged,
            Steps = [],
            Duration = session.Elapsed,
        };
    }

    private async Task<bool> TryWriteAsync(CancellationToken cancellationToken)
    {
        if (_desired is null || !await found.WriteAsync(session, _desired, cancellationToken))
        {
            return false;
        }

        KubeadmConfigMap? written = await session.QueryAsync(KubeadmConfigMap.Query, cancellationToken);
        return written?.Text == _desired;
    }
}
