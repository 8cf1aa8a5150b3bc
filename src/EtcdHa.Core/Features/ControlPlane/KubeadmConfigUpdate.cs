using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>Lets kubeadm's ClusterConfiguration name the topology's members: control planes that join or are upgraded get their API
/// server's manifest by it.</summary>
/// <param name="session">A host of the control plane; it may be changed.</param>
internal sealed class KubeadmConfigUpdate(EtcdTopology topology, string stagingPath, HostSession session, KubeadmConfigMap found)
{
    private IReadOnlyList<string> _old = [];
    private string? _desired;

    /// <summary>True when it names other endpoints than the members'.</summary>
    public bool IsDue => _desired != found.Text;

    /// <summary>Compares it with the members. Touches nothing.</summary>
    public async Task ObserveAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<EtcdExternalEndpoint> rows =
            await ControlPlaneInspector.OfKubeadmAsync(session, topology, found.Text, KubeadmConfigMap.Name, cancellationToken);
        _old = ObservedExternalEtcd.Read(found.Text, KubeadmConfigMap.Name).Endpoints;
        _desired = rows.All(r => r.State == EtcdExternalState.Ok) ? found.Text
            : ObservedExternalEtcd.With(found.Text, KubeadmConfigMap.Name, topology.ClientUrls());
    }

    /// <summary>Writes what differs, and reads it again.</summary>
    /// <returns>Null when it could not be written: then it is as it was.</returns>
    public async Task<EtcdExternalConfigUpdate?> RunAsync(CancellationToken cancellationToken)
    {
        bool isWritten = !IsDue || (_desired is not null && await found.WriteAsync(session, _desired, cancellationToken)
            && (await session.QueryAsync(KubeadmConfigMap.Query, cancellationToken))?.Text == _desired);
        return !isWritten ? null : new()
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
}
