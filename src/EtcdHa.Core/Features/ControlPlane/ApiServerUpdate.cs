using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>Lets the API server of a control plane's host use the topology's members. What it has is replaced only when every member
/// answered its client from that host, and comes back when the API server does not.</summary>
/// <param name="client">Brings the API server's client; its host is the one that is changed.</param>
/// <param name="server">The API server on that host.</param>
internal sealed class ApiServerUpdate(
    EtcdTopology topology, string stagingPath, ClientRenewal client, ApiServerHost server, OperationLog log) : IApiServer
{
    private string _desired = "";

    public HostSession Session => client.Session;

    public string HostName => server.HostName;

    /// <summary>True restarts the API server even if its manifest names the members already.</summary>
    public bool AlwaysRestarts { get; init; }

    public bool Restarts => IsDue || AlwaysRestarts;

    private bool IsPlainRestart => Restarts && !IsDue;

    private HostApiServer Found => server.Found;

    /// <summary>True when its manifest names other endpoints than the members'.</summary>
    public bool IsDue => _desired != Found.Text;

    /// <summary>Looks at the host. Touches nothing.</summary>
    /// <param name="mayBeOthers">True: an API server that uses no member so far is not refused.</param>
    /// <exception cref="EtcdHostException"><c>ApiServerNotFound</c>, <c>ApiServerFilesElsewhere</c>, <c>ApiServerUsesOtherEtcd</c>,
    /// <c>ApiServerManifestForeign</c>, <c>ApiServerKubeletStopped</c>.</exception>
    public async Task ObserveAsync(bool mayBeOthers, CancellationToken cancellationToken)
    {
        (server.Found, IReadOnlyList<EtcdExternalEndpoint> rows) =
            await ControlPlaneInspector.OfApiServerAsync(Session, topology, cancellationToken);
        await client.ObserveAsync(cancellationToken, mustBeOurs: true);
        if (!mayBeOthers && !ControlPlaneInspector.UsesMembers(rows))
        {
            throw Refused(EtcdError.ApiServerUsesOtherEtcd, string.Join(", ", Found.Manifest!.Servers), topology);
        }

        if (!Found.IsKubeletRunning)
        {
            throw Refused(EtcdError.ApiServerKubeletStopped);
        }

        IReadOnlyList<string> endpoints = topology.ClientUrls();
        _desired = rows.All(r => r.Source != EtcdExternalSource.Manifest || r.State == EtcdExternalState.Ok) ? Found.Text
            : (Found.File.Kind == PathKind.File ? Found.Manifest!.With(endpoints, ClientFiles) : null)
                ?? throw Refused(EtcdError.ApiServerManifestForeign, HostApiServer.Path, string.Join(',', endpoints));
        if (IsPlainRestart)
        {
            server.RequireRestartable();
        }
    }

    public Task<bool?> IsReadyAsync(CancellationToken cancellationToken) => server.IsReadyAsync(cancellationToken);

    /// <summary>Queries every member from the host, as the API server's client. Changes nothing.</summary>
    /// <exception cref="EtcdHostException"><c>ApiServerNotServed</c>.</exception>
    public async Task<StagedClient> RequireServedAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        StagedClient staged = client.ClientOf(member);
        IReadOnlyList<EtcdEndpointHealth> answers = await client.QueryAsync(staged, cancellationToken);

        // A plain restart must be possible after a restore that left a lost member to be repaired.
        return Unserved(answers) is { Length: > 0 } unserved && !(IsPlainRestart && answers.Any(a => a.Healthy))
            ? throw Refused(EtcdError.ApiServerNotServed, unserved)
            : staged;
    }

    /// <summary>Brings what differs, and sees the API server live with it.</summary>
    /// <param name="member">Whose client certificate is taken.</param>
    /// <exception cref="EtcdHostException"><c>ApiServerNotServed</c>: a member would not serve it; nothing was touched.
    /// <c>ApiServerManifestChanged</c>, <c>ApiServerNotBack</c>.</exception>
    public async Task<EtcdExternalConfigUpdate> RunAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        StagedClient staged = await RequireServedAsync(member, cancellationToken);
        IReadOnlyList<EtcdStepResult> files = await client.PlaceAsync(staged, cancellationToken);
        EtcdStepResult[] manifest = IsDue ? await server.ReplaceManifestAsync(Found.Text, _desired, keepsCopy: true, cancellationToken)
            : IsPlainRestart ? await server.RestartAsync(cancellationToken)
            : [];
        if (Found.Manifest!["etcd-servers-overrides"] is { } others)
        {
            log.Warning($"{Session.HostName}: its API server keeps some resources elsewhere, which was left as it is: {others}");
        }

        IReadOnlyList<string> endpoints = ApiServerManifest.Read(_desired)!.Servers;
        if (!IsPlainRestart && await server.WaitAsync(endpoints, IsDue ? Found.Processes : [], cancellationToken) is { } why)
        {
            await PutBackAsync(why, cancellationToken);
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

    /// <summary>Why an API server cannot use every member: it would go to any of them. Empty: it can.</summary>
    internal static string Unserved(IReadOnlyList<EtcdEndpointHealth> answers)
    {
        string[] clusters = [.. answers.Select(a => a.ClusterId).OfType<string>().Distinct()];
        string[] different = clusters.Length > 1 ? [$"they are members of different clusters: {string.Join(", ", clusters)}"] : [];
        return string.Join("; ", answers.Where(a => !a.Healthy || a.IsLearner == true)
            .Select(a => $"{a.Member}: {(a.Healthy ? "it is a learner" : a.Error)}").Concat(different));
    }

    private static (string, string)[] ClientFiles =>
    [
        (ApiServerManifest.CaFileFlag, ExternalConfigWriter.DefaultCaFile),
        (ApiServerManifest.CertFileFlag, ExternalConfigWriter.DefaultCertFile),
        (ApiServerManifest.KeyFileFlag, ExternalConfigWriter.DefaultKeyFile),
    ];

    private async Task PutBackAsync(string why, CancellationToken cancellationToken)
    {
        if (IsDue)
        {
            try
            {
                IReadOnlyList<ApiServerProcess> failed = (await Session.QueryAsync(HostApiServer.Query, cancellationToken)).Processes;
                await server.ReplaceManifestAsync(_desired, Found.Text, keepsCopy: true, cancellationToken);
                string? still = await server.WaitAsync(Found.Manifest!.Servers, failed, cancellationToken);
                why += ". Its old manifest is back, and it " + (still is null ? "lives again" : $"does not live yet: {still}");
            }
            catch (EtcdHaException e)
            {
                why += $". Whether its old manifest is back is not known: {e.Message}";
            }
        }

        throw server.NotBack(why);
    }

    private EtcdHostException Refused(EtcdError errorId, params object[] arguments)
        => new(errorId, [Session.HostName, .. arguments]) { Subject = Session.HostName };
}
