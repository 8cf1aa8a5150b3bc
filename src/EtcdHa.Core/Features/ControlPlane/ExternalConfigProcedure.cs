using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.ControlPlane;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>The API servers and kubeadm's configuration before their etcd endpoints are updated.</summary>
/// <param name="Kubeadm">The ClusterConfiguration in the kubeadm-config ConfigMap; null if no control plane host can read it.</param>
internal sealed record ExternalConfigState(IReadOnlyList<ApiServerUpdate> Servers, KubeadmConfigUpdate? Kubeadm);

/// <summary>Sets the etcd endpoints of the API servers and of kubeadm's ClusterConfiguration to the members of the topology.</summary>
internal sealed class ExternalConfigProcedure(ClusterContext context, EtcdMember clientMember) : Procedure<ExternalConfigState>(context)
{
    private readonly ControlPlaneHosts _hosts = new(context, clientMember);

    /// <summary>Whether an API server may be reconfigured even if none of its current etcd endpoints belongs to this cluster.</summary>
    public bool MayReplaceOtherEtcd { get; init; }

    /// <summary>Whether to also restart API servers whose etcd endpoints already match the topology.</summary>
    public bool AlwaysRestarts { get; init; }

    private string Endpoints => string.Join(", ", Topology.ClientUrls());

    protected override ValueTask CloseAsync() => _hosts.DisposeAsync();

    protected override ProcedurePlan Plan(ExternalConfigState state)
    {
        IReadOnlyList<ApiServerUpdate> servers = state.Servers;

        // An API server that is down can return the ConfigMap only after its update.
        bool setsKubeadm = state.Kubeadm?.IsDue ?? servers.Any(server => server.IsDue);
        var rollout = new ApiServerRollout(servers, Context.Settings.HealthTimeout, Context.Clock);
        return new($"Point the control plane of {Topology} at {Endpoints}{(servers.Any(s => s.Restarts) ? rollout.OutageNotice : "")}",
        [
            new("update-api-servers", "Update the API servers one at a time, and wait until each is ready")
            {
                Preconditions =
                [
                    .. servers.Select(server => (PhaseAction)(token => server.RequireServedAsync(server.Host.Member, token))),
                    token => EncryptionKeyGuard.RequireRestartableAsync(
                        Context, servers.Where(server => server.Restarts).Select(server => server.Host.ApiServer), token),
                ],
                Pending =
                [
                    .. On(
                        _ => true,
                        $"write the missing or invalid etcd client certificate files in {Topology.ControlPlaneCertificatesDir}"),
                    .. On(server => server.IsDue, $"set --etcd-servers in {ApiServerFacts.Path}"),
                    .. On(server => server.Restarts, "restart the API server"),
                ],
                Apply = token => rollout.RunAsync(
                    servers, s => s.Restarts, s => Context.Events.InTurn(s.HostName, () => UpdateAsync(s, token)), token),
            },
            new("update-kubeadm-config", "Check the endpoints in kubeadm's ClusterConfiguration")
            {
                Pending = setsKubeadm ? Change.OnHosts([KubeadmConfigMap.Name], "set etcd.external.endpoints") : [],
                Apply = async token => await UpdateAsync(state.Kubeadm ?? await ReadKubeadmConfigAsync(servers, token), token),
                Verify = setsKubeadm ? null : token => UpdateAsync(state.Kubeadm, token),
            },
        ])
        {
            Lock = token => ControlPlaneHosts.LockAsync(servers.Select(server => server.Host), token),
        };

        EtcdPhaseChange[] On(Func<ApiServerUpdate, bool> isAffected, string action)
            => Change.OnHosts(servers.Where(isAffected).Select(server => server.HostName), action);
    }

    protected override async Task<ExternalConfigState> ObserveAsync(CancellationToken cancellationToken)
    {
        List<ApiServerUpdate> servers = [];
        foreach (ControlPlaneHost host in (await _hosts.InspectAsync(cancellationToken)).RequireAll())
        {
            var server = new ApiServerUpdate(Topology, Context.StagingPath, host, Context.Log) { AlwaysRestarts = AlwaysRestarts };
            await server.ObserveAsync(MayReplaceOtherEtcd, cancellationToken);
            servers.Add(server);
        }

        return new(servers, await ReadKubeadmConfigAsync(servers, cancellationToken));
    }

    private async Task<KubeadmConfigUpdate?> ReadKubeadmConfigAsync(
        IEnumerable<ApiServerUpdate> servers, CancellationToken cancellationToken)
    {
        if (await KubeadmConfigMap.ReadAsync(servers.Select(server => server.Host), cancellationToken) is not (var host, var config))
        {
            return null;
        }

        var kubeadm = new KubeadmConfigUpdate(Topology, Context.StagingPath, host, config);
        await kubeadm.ObserveAsync(cancellationToken);
        return kubeadm;
    }

    private async Task UpdateAsync(ApiServerUpdate server, CancellationToken cancellationToken)
    {
        Context.Events.Progress(null, $"Updating the API server on {server.HostName}");

        // The API servers are updated one at a time, so minutes may have passed since the plan was made.
        await server.ObserveAsync(MayReplaceOtherEtcd, cancellationToken);
        Context.Events.Detail(await server.RunAsync(server.Host.Member, cancellationToken));
    }

    private async Task UpdateAsync(KubeadmConfigUpdate? kubeadm, CancellationToken cancellationToken)
    {
        if (kubeadm is not null && await kubeadm.RunAsync(cancellationToken) is { } updated)
        {
            Context.Events.Detail(updated);
            return;
        }

        Context.Events.Warning(
            "kubeadm's ClusterConfiguration was not updated, because no host could read and write its ConfigMap. "
            + $"If kubeadm manages this control plane, set etcd.external.endpoints to {Endpoints}:" + KubeadmConfigMap.EditCommand);
    }
}
