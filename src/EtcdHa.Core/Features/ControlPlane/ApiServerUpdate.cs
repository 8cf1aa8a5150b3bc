using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>
/// Points one API server at the topology's members. The manifest is replaced only if all members accept the API server's client certificate
/// from that host. If the API server does not become ready again, its old manifest is restored.
/// </summary>
internal sealed class ApiServerUpdate(EtcdTopology topology, string stagingPath, ControlPlaneHost host, OperationLog log) : IApiServer
{
    private string _desired = "";
    private ApiServerEndpoint[]? _endpoints;

    public ControlPlaneHost Host => host;

    public HostSession Session => host.Session;

    public string HostName => host.ApiServer.HostName;

    /// <summary>Whether to restart the API server even if the etcd endpoints in its manifest are already correct.</summary>
    public bool AlwaysRestarts { get; init; }

    /// <summary>
    /// The exact endpoints to set, for a migration. The API server then keeps its certificate files, wherever they are. If null, the
    /// endpoints are the members' client URLs, and a load balancer stays.
    /// </summary>
    public IReadOnlyList<string>? Endpoints { get; init; }

    public bool Restarts => IsDue || AlwaysRestarts;

    private bool IsPlainRestart => Restarts && !IsDue;

    private ApiServerFacts Found => host.ApiServer.Found;

    /// <summary>Whether the etcd endpoints in the API server's manifest must change.</summary>
    public bool IsDue => _desired != Found.Text;

    /// <param name="mayBeOthers">Whether to accept an API server none of whose endpoints is known to lead to the cluster.</param>
    /// <exception cref="EtcdHostException"><c>ApiServerNotFound</c>, <c>ApiServerCertificatePathMismatch</c>,
    /// <c>ApiServerUsesOtherEtcd</c>, <c>ApiServerManifestUnsupported</c>, <c>ApiServerKubeletStopped</c>.</exception>
    public async Task ObserveAsync(bool mayBeOthers, CancellationToken cancellationToken)
    {
        IReadOnlyList<string>? before = _endpoints is null ? null : Found.Manifest?.Servers;
        await host.ApiServer.InspectAsync(cancellationToken);
        IReadOnlyList<string> servers = host.ApiServer.RequireManifest().Servers;
        await host.Client.ObserveAsync(cancellationToken, mustBeOurs: Endpoints is null);

        // The probe of a removed member's address takes seconds, so it is not repeated.
        if (Endpoints is null && before?.SequenceEqual(servers) != true)
        {
            _endpoints = await host.Endpoints.IdentifyAsync(topology, servers, cancellationToken);
        }

        if (!mayBeOthers && ApiServerEndpoint.UseOf(_endpoints ?? []) != EtcdUse.ThisCluster)
        {
            throw Refused(EtcdError.ApiServerUsesOtherEtcd, string.Join(", ", servers), topology);
        }

        if (!Found.IsKubeletRunning)
        {
            throw Refused(EtcdError.ApiServerKubeletStopped);
        }

        IReadOnlyList<string> endpoints = Endpoints ?? ApiServerEndpoint.DesiredUrls(_endpoints!, topology);
        if (endpoints.SequenceEqual(servers))
        {
            _desired = Found.Text;
        }
        else
        {
            string? edited = Found.File.Kind == PathKind.File ? Found.Manifest!.With(endpoints, ClientFiles) : null;
            _desired = edited ?? throw Refused(EtcdError.ApiServerManifestUnsupported, ApiServerFacts.Path, string.Join(',', endpoints));
        }

        if (IsPlainRestart)
        {
            host.ApiServer.RequireRestartable();
        }
    }

    public Task<bool?> IsReadyAsync(CancellationToken cancellationToken) => host.ApiServer.IsReadyAsync(cancellationToken);

    /// <summary>Queries each member from the control plane host with the API server's client certificate. Changes nothing.</summary>
    /// <exception cref="EtcdHostException"><c>ApiServerEndpointCheckFailed</c>.</exception>
    public async Task<StagedClient> RequireServedAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        StagedClient staged = await host.Client.ChooseAsync(member, new(), cancellationToken);
        IReadOnlyList<EtcdEndpointHealth> answers = await host.Client.QueryAsync(staged, cancellationToken);

        // A plain restart needs only one healthy member, because it follows a restore, when a failed member may still be down.
        bool isOneEnough = IsPlainRestart && answers.Any(a => a.Healthy);
        if (DescribeUnusableMembers(answers) is { Length: > 0 } unusable && !isOneEnough)
        {
            throw Refused(EtcdError.ApiServerEndpointCheckFailed, unusable);
        }

        return staged;
    }

    /// <summary>
    /// Updates the manifest and the client certificate files if they are outdated, and waits until the API server is ready.
    /// </summary>
    /// <param name="member">The member whose apiserver-etcd-client certificate is copied if the host has no valid one.</param>
    /// <exception cref="EtcdHostException"><c>ApiServerEndpointCheckFailed</c> (nothing was changed), <c>ApiServerManifestChanged</c>,
    /// <c>ApiServerRestartTimeout</c>.</exception>
    public async Task<EtcdExternalConfigUpdate> RunAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        StagedClient staged = await RequireServedAsync(member, cancellationToken);
        IReadOnlyList<EtcdStepResult> files =
            Endpoints is null ? (await host.Client.PlaceAsync(staged, replaceCa: false, cancellationToken)).Steps : [];
        EtcdStepResult[] manifest = [];
        if (IsDue)
        {
            manifest = await host.ApiServer.ReplaceManifestAsync(Found.Text, _desired, keepsCopy: true, cancellationToken);
        }
        else if (IsPlainRestart)
        {
            manifest = await host.ApiServer.RestartAsync(cancellationToken);
        }

        foreach (ApiServerEndpoint balancer in _endpoints?.Where(endpoint => endpoint.IsLoadBalancer) ?? [])
        {
            log.Warning($"{HostName}: the endpoint {balancer.Url} was kept, because it leads to {topology}. Make sure that this load "
                + $"balancer forwards to {string.Join(", ", topology.ClientUrls())}.");
        }

        if (Found.Manifest!["etcd-servers-overrides"] is { } others)
        {
            log.Warning($"{Session.HostName}: the API server stores some resources in another etcd cluster, set by "
                + $"--etcd-servers-overrides={others}. That flag was not changed.");
        }

        IReadOnlyList<string> endpoints = ApiServerManifest.Read(_desired)!.Servers;
        if (!IsPlainRestart && await host.ApiServer.WaitAsync(endpoints, IsDue ? Found.Processes : [], cancellationToken) is { } why)
        {
            await RollBackAsync(why, cancellationToken);
        }

        EtcdStepResult[] steps = [.. files, .. manifest];
        return new EtcdExternalConfigUpdate
        {
            Topology = topology,
            StagingPath = stagingPath,
            HostName = Session.HostName,
            Source = EtcdExternalSource.Manifest,
            OldEndpoints = Found.Manifest.Servers,
            Endpoints = endpoints,
            Status = ChangeSummary.Of(steps),
            Steps = steps,
            Duration = Session.Elapsed,
        };
    }

    /// <summary>
    /// Returns the reasons why an API server cannot use all members, or an empty string. Every member matters, because the API server may
    /// send a request to any of them.
    /// </summary>
    internal static string DescribeUnusableMembers(IReadOnlyList<EtcdEndpointHealth> answers)
    {
        string[] clusters = [.. answers.Select(a => a.ClusterId).OfType<string>().Distinct()];
        string[] different = clusters.Length > 1 ? [$"the members belong to different clusters: {string.Join(", ", clusters)}"] : [];
        return string.Join("; ", answers.Where(a => !a.Healthy || a.IsLearner == true)
            .Select(a => $"{a.Member}: {(a.Healthy ? "the member is a learner" : a.Error)}").Concat(different));
    }

    private static (string, string)[] ClientFiles =>
    [
        (ApiServerManifest.CaFileFlag, ExternalConfigWriter.DefaultCaFile),
        (ApiServerManifest.CertFileFlag, ExternalConfigWriter.DefaultCertFile),
        (ApiServerManifest.KeyFileFlag, ExternalConfigWriter.DefaultKeyFile),
    ];

    private async Task RollBackAsync(string why, CancellationToken cancellationToken)
    {
        if (IsDue)
        {
            try
            {
                IReadOnlyList<ApiServerProcess> failed = (await Session.QueryAsync(ApiServerFacts.Query, cancellationToken)).Processes;
                await host.ApiServer.ReplaceManifestAsync(_desired, Found.Text, keepsCopy: true, cancellationToken);
                string? still = await host.ApiServer.WaitAsync(Found.Manifest!.Servers, failed, cancellationToken);
                why += ". The old manifest was restored, and the API server "
                    + (still is null ? "is ready again" : $"is not ready yet: {still}");
            }
            catch (EtcdHaException e)
            {
                why += $". The old manifest may not have been restored: {e.Message}";
            }
        }

        throw host.ApiServer.RestartTimeout(why);
    }

    private EtcdHostException Refused(EtcdError errorId, params object[] arguments)
        => new(errorId, [Session.HostName, .. arguments]) { Subject = Session.HostName };
}
