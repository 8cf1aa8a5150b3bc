using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>The API servers and kubeadm's configuration before their etcd endpoints are updated.</summary>
/// <param name="Servers">For each API server, the member whose apiserver-etcd-client certificate it gets.</param>
/// <param name="Kubeadm">The ClusterConfiguration in the kubeadm-config ConfigMap; null if no control plane host can read it.</param>
internal sealed record ExternalConfigState(IReadOnlyDictionary<ApiServerUpdate, EtcdMember> Servers, KubeadmConfigUpdate? Kubeadm);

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
        ApiServerUpdate[] servers = [.. state.Servers.Keys];

        // An API server that is down can return the ConfigMap only after its update.
        bool setsKubeadm = state.Kubeadm?.IsDue ?? servers.Any(server => server.IsDue);
        var rollout = new ApiServerRollout(servers, Context.Settings.HealthTimeout, Context.Clock);
        return new($"Point the control plane of {Topology} at {Endpoints}{(servers.Any(s => s.Restarts) ? rollout.OutageNotice : "")}",
        [
            new("update-api-servers", "Update the API servers one at a time, and wait until each is ready")
            {
                Preconditions =
                    [.. servers.Select(server => (PhaseAction)(token => server.RequireServedAsync(state.Servers[server], token)))],
                Pending =
                [
                    .. On(
                        _ => true,
                        $"write the missing or invalid etcd client certificate files in {Topology.ControlPlaneCertificatesDirectory}"),
                    .. On(server => server.IsDue, $"set --etcd-servers in {ApiServerFacts.Path}"),
                    .. On(server => server.Restarts, "restart the API server"),
                ],
                Apply = token => rollout.RunAsync(servers, s => s.Restarts, s => UpdateAsync(s, state.Servers[s], token), token),
            },
            new("update-kubeadm-config", "Check the endpoints in kubeadm's ClusterConfiguration")
            {
                Pending = setsKubeadm ? Change.OnHosts([KubeadmConfigMap.Name], "set etcd.external.endpoints") : [],
                Apply = async token => await UpdateAsync(state.Kubeadm ?? await ReadKubeadmConfigAsync(servers, token), token),
                Verify = setsKubeadm ? null : token => UpdateAsync(state.Kubeadm, token),
            },
        ])
        {
            Lock = token => LockAsync(servers, token),
        };

        EtcdPhaseChange[] On(Func<ApiServerUpdate, bool> isAffected, string action)
            => Change.OnHosts(servers.Where(isAffected).Select(server => server.HostName), action);
    }

    protected override async Task<ExternalConfigState> ObserveAsync(CancellationToken cancellationToken)
    {
        Dictionary<ApiServerUpdate, EtcdMember> servers = [];
        foreach (EtcdSshTarget target in Topology.ControlPlaneHosts())
        {
            ControlPlaneHost host = await _hosts.OpenAsync(target, cancellationToken);
            var server = new ApiServerUpdate(Topology, Context.StagingPath, host.Client, host.ApiServer, Context.Log)
            {
                AlwaysRestarts = AlwaysRestarts,
            };
            await server.ObserveAsync(MayReplaceOtherEtcd, cancellationToken);
            servers[server] = host.Member;
        }

        return new(servers, await ReadKubeadmConfigAsync(servers.Keys, cancellationToken));
    }

    // All control plane hosts share the kubeadm-config ConfigMap, so read it only from the first host that has access to it.
    private async Task<KubeadmConfigUpdate?> ReadKubeadmConfigAsync(
        IEnumerable<ApiServerUpdate> servers, CancellationToken cancellationToken)
    {
        foreach (HostSession session in servers.Select(server => server.Session))
        {
            if (await session.QueryAsync(KubeadmConfigMap.Query, cancellationToken) is { } found)
            {
                var kubeadm = new KubeadmConfigUpdate(Topology, Context.StagingPath, session, found);
                await kubeadm.ObserveAsync(cancellationToken);
                return kubeadm;
            }
        }

        return null;
    }

    // Without a fixed order, two concurrent commands could each lock some of the hosts and block each other.
    private static async Task LockAsync(IEnumerable<ApiServerUpdate> servers, CancellationToken cancellationToken)
    {
        foreach (ApiServerUpdate server in servers.OrderBy(s => s.HostName, StringComparer.Ordinal))
        {
            await server.Session.AcquireLockAsync(cancellationToken);
        }
    }

    private async Task UpdateAsync(ApiServerUpdate server, EtcdMember member, CancellationToken cancellationToken)
    {
        Context.Events.Progress(null, $"Updating the API server on {server.HostName}");

        // The API servers are updated one at a time, so minutes may have passed since the plan was made.
        await server.ObserveAsync(MayReplaceOtherEtcd, cancellationToken);
        Context.Events.Detail(await server.RunAsync(member, cancellationToken));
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
