using System.Net;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.CaRotation;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Migration;

/// <summary>Points the API servers and kubeadm's configuration at the new members of a migration, or back at the old members.</summary>
internal sealed class MigrationControlPlane : IAsyncDisposable
{
    private readonly ClusterContext _context;
    private readonly MigrationTopologies _topologies;
    private readonly bool _isUndo;
    private readonly ControlPlaneHosts _hosts;
    private List<Server> _servers = [];
    private bool _isConfigDue;

    public MigrationControlPlane(ClusterContext context, MigrationTopologies topologies, bool isUndo)
    {
        _topologies = topologies;
        _isUndo = isUndo;
        _context = context.With(topologies.With(isUndo ? topologies.Old : topologies.New));
        _hosts = new(_context);
    }

    /// <summary>The folder of the API servers' etcd client certificate; null if there is no API server.</summary>
    public string? CertificatesDirectory => _servers is [{ Manifest: var manifest }, ..]
        && manifest[ApiServerManifest.CertFileFlag] is { } file && file.EndsWith("/apiserver-etcd-client.crt", StringComparison.Ordinal)
            ? UnixPath.Parent(file) : null;

    /// <summary>The sentence to append to the plan's summary if the only API server must restart; otherwise empty.</summary>
    public string OutageNotice => _servers.Any(s => s.Update.IsDue) ? Rollout.OutageNotice : "";

    public Phase[] Phases =>
    [
        new("update-api-servers", $"Point the API servers at the {(_isUndo ? "old" : "new")} members, one at a time")
        {
            Preconditions = _isUndo ? [RequireEncryptionKeysAsync] : [RequireClientPortsAsync, RequireEncryptionKeysAsync],
            Pending =
            [
                .. _servers.Where(s => s.Update.IsDue).Select(s => new EtcdPhaseChange(
                    s.Update.HostName, $"set --etcd-servers={string.Join(',', s.Update.Endpoints!)}, and restart the API server")),
            ],
            Apply = UpdateServersAsync,

            // After an interruption, an API server can have the new manifest and still be running with the old one.
            Verify = _servers.Count > 0 && !_servers.Any(s => s.Update.IsDue) ? WaitForServersAsync : null,
            IsAlwaysVerified = true,
        },
        new("update-kubeadm-config", "Update the etcd section of kubeadm's ClusterConfiguration")
        {
            Pending = !_isConfigDue ? []
                : Change.OnHosts([KubeadmConfigMap.Name], _isUndo ? "restore the etcd section" : "set etcd.external"),
            Apply = UpdateConfigAsync,
        },
    ];

    private ApiServerRollout Rollout => new([.. _servers.Select(s => s.Update)], _context.Settings.HealthTimeout, _context.Clock);

    private IEnumerable<ControlPlaneHost> Hosts => _servers.Select(server => server.Host);

    private EtcdTopology Combined => _topologies.Combined;

    private IReadOnlyList<string> NewEndpoints => _topologies.Destination.ClientUrls();

    /// <summary>Inspects the API servers and kubeadm's configuration. Changes nothing.</summary>
    /// <exception cref="EtcdHostException">The errors of <see cref="ApiServerUpdate.ObserveAsync"/>.</exception>
    /// <exception cref="EtcdClusterException"><c>MigrationRefused</c>: kubeadm's configuration cannot be read or edited.</exception>
    public async Task ObserveAsync(IEnumerable<EtcdSshTarget> targets, CancellationToken cancellationToken)
    {
        _servers = [];
        InspectedHosts found = await _hosts.InspectAsync(targets, [], cancellationToken);

        // The same host can be listed under a name and under an address.
        foreach (ControlPlaneHost host in found.RequireAll().DistinctBy(host => host.Id))
        {
            _servers.Add(await ObserveAsync(host, cancellationToken));
        }

        if (await KubeadmConfigMap.ReadAsync(Hosts, cancellationToken) is (_, var config))
        {
            _isConfigDue = Edit(config) != config.Text;
        }
        else if (Hosts.Any(host => host.HasAdminConfig) || (Combined.ManagedBy == EtcdManager.Kubeadm && _servers.Count > 0))
        {
            // The configuration must be updated, or the next 'kubeadm upgrade' would point the API server at an old member. If an
            // interrupted run has left no API server ready, the configuration can be read only after the API servers are updated.
            if (!_isUndo && !_servers.Any(s => s.IsSwitched))
            {
                throw ConfigRefused("read");
            }

            _isConfigDue = true;
        }
        else if (Combined.ManagedBy == EtcdManager.Kubeadm && !_isUndo)
        {
            throw MigrationErrors.Refused(
                Combined, "there is no API server through which kubeadm's ClusterConfiguration can be updated",
                "Add a control plane host to 'controlPlane' in the topology, and do not specify it with -KnownClient.");
        }
    }

    public Task LockAsync(CancellationToken cancellationToken) => ControlPlaneHosts.LockAsync(Hosts, cancellationToken);

    /// <summary>Returns the addresses from which the control plane hosts are connected to etcd.</summary>
    public async Task<IEnumerable<IPAddress>> AddressesAsync(CancellationToken cancellationToken) => (await Task.WhenAll(_servers.Select(
        s => s.Update.Session.QueryAsync(ClientConnections.OutgoingQuery(Combined.ClientPort), cancellationToken)))).SelectMany(a => a);

    public ValueTask DisposeAsync() => _hosts.DisposeAsync();

    private async Task<Server> ObserveAsync(ControlPlaneHost host, CancellationToken cancellationToken)
    {
        ApiServerManifest manifest = host.ApiServer.RequireManifest();
        IReadOnlyList<string> current = manifest.Servers;
        (EtcdUse use, ApiServerEndpoint[] found) = await host.FindUseAsync(Combined, cancellationToken);
        if (use != EtcdUse.ThisCluster)
        {
            throw new EtcdHostException(EtcdError.ApiServerUsesOtherEtcd, host.Name, string.Join(", ", current), Combined)
            {
                Subject = host.Name,
            };
        }

        if (!_isUndo && Array.Find(found, endpoint => endpoint.IsLoadBalancer) is { } balancer)
        {
            throw MigrationErrors.Refused(
                Combined, $"the API server on {host.Name} uses the load balancer {balancer.Url}, which EtcdHa does not change or replace",
                "Replace that URL with the members' URLs in --etcd-servers and in kubeadm's configuration. To keep the load balancer "
                    + "instead, specify the API servers' addresses with -KnownClient, and point the load balancer at the new members when "
                    + "the command reports it as a client.");
        }

        EtcdTopology old = _topologies.With(_topologies.Old);
        bool? overridesHaveMember = _isUndo ? false : await host.Endpoints.HasMemberAsync(old, manifest.OverrideServers, cancellationToken);
        if (overridesHaveMember is null)
        {
            throw MigrationErrors.LookupTimedOut(Combined, host.Name, manifest.OverrideServers);
        }

        if (overridesHaveMember.Value)
        {
            throw MigrationErrors.Refused(
                Combined, $"the API server on {host.Name} has an old member in --etcd-servers-overrides",
                "Remove that override. It refers to the same cluster as --etcd-servers, so no data is lost.");
        }

        bool isSwitched = current.Intersect(NewEndpoints).Any();
        IReadOnlyList<string> endpoints;
        if (!_isUndo)
        {
            endpoints = NewEndpoints;
        }
        else if (isSwitched)
        {
            string? saved = await SavedValue.EtcdServers.ReadAsync(host.Session, cancellationToken);
            endpoints = saved?.Split(',') ?? _context.Topology.ClientUrls();
        }
        else
        {
            endpoints = current;
        }

        var update = new ApiServerUpdate(_context.Topology, _context.StagingPath, host, _context.Log)
        {
            Endpoints = endpoints,
        };
        await update.ObserveAsync(mayBeOthers: true, cancellationToken);
        return new(update, host, manifest, isSwitched);
    }

    private Task RequireEncryptionKeysAsync(CancellationToken cancellationToken) => EncryptionKeyGuard.RequireRestartableAsync(
        _context, _servers.Where(s => s.Update.IsDue).Select(s => s.Host.ApiServer), cancellationToken);

    private Task RequireClientPortsAsync(CancellationToken cancellationToken) => Task.WhenAll(_servers.Select(
        s => ReachabilityCheck.RequireAsync(
            s.Update.Session, new(s.Update.HostName, s.Manifest["advertise-address"] ?? "the API server"),
            [.. _topologies.New.Select(member => (member, member.EffectiveClientPort(Combined)))], cancellationToken)));

    private async Task WaitForServersAsync(CancellationToken cancellationToken)
    {
        foreach (Server server in _servers)
        {
            await server.Host.ApiServer.RequireReadyAsync([], cancellationToken);
        }
    }

    private Task UpdateServersAsync(CancellationToken cancellationToken) => Rollout.RunAsync(
        [.. _servers.Select(s => s.Update).OrderBy(update => update.IsDue)],
        update => update.IsDue,
        update => _context.Events.InTurn(update.HostName, async () =>
        {
            _context.Events.Progress(null, $"Updating the API server on {update.HostName}");
            if (_servers.First(s => s.Update == update) is { IsSwitched: false } server && !_isUndo)
            {
                await SavedValue.EtcdServers.WriteAsync(update.Session, string.Join(',', server.Manifest.Servers), cancellationToken);
            }

            await update.ObserveAsync(mayBeOthers: true, cancellationToken);
            _context.Events.Detail(await update.RunAsync(_topologies.New[0], cancellationToken));
        }),
        cancellationToken);

    // kubectl connects through the load balancer, which may still send requests to an API server that has just restarted.
    private async Task UpdateConfigAsync(CancellationToken cancellationToken)
    {
        Poll poll = _context.StartPoll(_context.Settings.HealthTimeout);
        do
        {
            if (await KubeadmConfigMap.ReadAsync(Hosts, cancellationToken) is (var host, var config))
            {
                string desired = Edit(config);
                if (desired == config.Text)
                {
                    return;
                }

                string? previous = null;
                if (!_isUndo)
                {
                    previous = IsSwitched(config) ? config.PreviousText : config.Text;
                }

                await config.WithPreviousText(previous).WriteAsync(host.Session, desired, cancellationToken);
            }
        }
        while (await poll.NextAsync(cancellationToken));
        throw ConfigRefused("written");
    }

    private bool IsSwitched(KubeadmConfigMap config) => config.Endpoints.Intersect(NewEndpoints).Any();

    private string Edit(KubeadmConfigMap config)
    {
        if (!_isUndo && KubeadmEtcdSection.IsOverridden(config.Text))
        {
            throw MigrationErrors.Refused(
                Combined, "kubeadm's ClusterConfiguration has etcd-servers in apiServer.extraArgs, which would override the new endpoints",
                "Remove that argument:" + KubeadmConfigMap.EditCommand);
        }

        string? text = _isUndo ? WithOldMembers(config) : WithNewMembers(config);
        return text ?? throw MigrationErrors.Refused(
            Combined, "the etcd section of kubeadm's ClusterConfiguration cannot be edited automatically",
            (_isUndo ? "Restore the previous etcd section:" : $"Set etcd.external.endpoints to {string.Join(", ", NewEndpoints)}:")
                + KubeadmConfigMap.EditCommand);
    }

    private string? WithOldMembers(KubeadmConfigMap config)
    {
        if (!IsSwitched(config))
        {
            return config.Text;
        }

        return config.PreviousText is { } previous ? KubeadmEtcdSection.CopyFrom(previous, config.Text) : null;
    }

    private string? WithNewMembers(KubeadmConfigMap config)
        => config.Endpoints.SequenceEqual(NewEndpoints) ? config.Text : config.WithEndpoints(NewEndpoints, _servers[0].Manifest);

    private EtcdClusterException ConfigRefused(string verb) => MigrationErrors.Refused(
        Combined, $"kubeadm's ClusterConfiguration could not be {verb} on any control plane host",
        ShellSteps.Step(Effect.Reads, "Make sure that this works on one of them:", $"{ShellSteps.Kubectl} get {KubeadmConfigMap.Name}"));

    /// <param name="Manifest">The manifest when the plan was made.</param>
    /// <param name="IsSwitched">Whether that manifest lists a new member.</param>
    private sealed record Server(ApiServerUpdate Update, ControlPlaneHost Host, ApiServerManifest Manifest, bool IsSwitched);
}
