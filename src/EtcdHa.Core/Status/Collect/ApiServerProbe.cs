using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Engine.Collect;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Transport.Ssh.Jump;

namespace EtcdHa.Core.Status.Collect;

/// <summary>Queries one API server. After a bad answer, it follows the path from the API server to etcd. Changes nothing.</summary>
internal sealed class ApiServerProbe(
    StatusFacts facts, ControlPlaneCheck host, ControlPlaneHost opened, IEtcdClusterClient etcd, TimeProvider clock)
{
    private readonly ApiServerFacts _server = host.ApiServer!;
    private readonly HostSession _session = opened.Session;

    public required FactLimits Limits { get; init; }

    private EtcdTopology Topology => facts.Topology;

    /// <inheritdoc cref="ControlPlaneCheck.Answers"/>
    public async Task<ApiServerAnswers?> RunAsync(CancellationToken cancellationToken)
    {
        if (!_server.Exists || !facts.HasQuorum)
        {
            return null;
        }

        // An API server without its etcd would only make the query wait.
        ApiServerEndpoint[] endpoints = await opened.Endpoints.ResolveAsync(Topology, _server.Servers, cancellationToken);
        if (endpoints.Length > 0 && endpoints.All(endpoint => endpoint.Member is { } member && !facts.IsHealthy(member)))
        {
            return null;
        }

        var poll = new Poll(clock, Limits.SlowMember, TimeSpan.FromSeconds(2));
        Task<CheckResult[]> wrongNames = WrongNamesAsync(endpoints, cancellationToken);
        ApiServerAnswers answers = await QueryAsync(new(endpoints), cancellationToken);
        if (answers.Works != true || !answers.UsesCluster)
        {
            answers = answers with { Endpoints = await Task.WhenAll(endpoints.Select(one => TryAsync(one, cancellationToken))) };
        }

        // After etcd has started, an API server needs a few seconds to connect again.
        bool mayRecover = _server.Processes.Count > 0 && answers.Endpoints.Any(one => one is { IsOfCluster: true, Error: null });
        while (mayRecover && answers.Works == false && await poll.NextAsync(cancellationToken))
        {
            answers = await QueryAsync(answers, cancellationToken);
        }

        answers = answers with
        {
            WrongNames = await wrongNames,
            EtcdRevision = await RevisionAsync(answers.CacheRevision, cancellationToken),
            OutdatedEndpoints = await OutdatedEndpointsAsync(answers, cancellationToken),
        };
        return answers is { Works: false } or { EndpointError: not null } ? await WithEvidenceAsync(answers, cancellationToken) : answers;
    }

    // An API server works while one endpoint does, so only the lookup shows that it has lost the others.
    private async Task<CheckResult[]> WrongNamesAsync(ApiServerEndpoint[] endpoints, CancellationToken cancellationToken)
    {
        NamedEndpoint[] names =
        [
            .. from endpoint in endpoints
               where endpoint.Member is { } member && facts.IsHealthy(member) && endpoint.Url == member.ClientUrl(Topology)
               let name = NamedEndpoint.ForClients(Topology, endpoint.Member!)
               where name is not null
               select name with { IsListening = true },
        ];
        if (names.Length == 0)
        {
            return [];
        }

        NameAnswer answer = await NameCheck.QueryAsync(_session, host.Host, names, etcd: null, cancellationToken);
        return [.. names.Select(name => NameCheck.Evaluate(name, [answer])).Where(result => result.Severity == EtcdCheckSeverity.Error)];
    }

    private async Task<ApiServerAnswers> QueryAsync(ApiServerAnswers answers, CancellationToken cancellationToken)
    {
        if (_server.Processes is [])
        {
            return answers with { Works = false, Problem = "it is not running" };
        }

        Uri? url = _server.Manifest is null ? null : ApiServerHost.UrlOf(_server.Manifest);
        Task<(bool?, string)> readiness = ReadinessAsync(url, cancellationToken);
        ApiServerRequests? requests = await _session.QueryAsync(ApiServerRequests.Query(url, Limits.Member), cancellationToken);
        (bool? isReady, string why) = await readiness;
        (bool? works, string problem) = requests switch
        {
            // An API server that still renews its lease is slow, not broken.
            { HasTimedOut: true } when isReady != false && host.IsAmong(facts.Kubernetes.OrNull?.Leases) => (null, requests.Error!),
            not null when requests.BlamesClient(isReady) && host.IsAmong(facts.Kubernetes.OrNull?.Leases) => (true, ""),
            { Error: { } error } => (false, isReady == false ? why : error),
            _ when isReady == false => (false, why),
            null => (isReady, "the host lacks kubectl or admin.conf" + (isReady is null ? $", and {why}" : "")),
            _ => ((bool?)true, ""),
        };
        bool hasLeasesElsewhere = _server.Manifest?["etcd-servers-overrides"]?.Contains("leases", StringComparison.Ordinal) == true;
        return answers with
        {
            Works = works,
            Problem = problem.TrimEnd('.'),
            HasTimedOut = requests?.HasTimedOut == true,
            IsForbidden = requests?.IsForbidden == true && isReady != false,
            EndpointError = requests?.EndpointError,
            CacheRevision = hasLeasesElsewhere ? null : requests?.CacheRevision,
            Configuration = requests?.Configuration,
        };
    }

    private async Task<(bool? IsReady, string Why)> ReadinessAsync(Uri? url, CancellationToken cancellationToken)
    {
        if (url is null)
        {
            return (null, "the API server's port is unknown");
        }

        string? unknown = null;
        string? problem = await ApiServerHealth.ProblemAsync(
            opened.ApiServer.Connect, url, cancellationToken,
            unauthorized: () => unknown = "/readyz needs authentication",
            failed: error => unknown = IsRefused(error) ? null : error.Message);
        return unknown is null ? (problem is null, problem ?? "") : (null, unknown);

        static bool IsRefused(Exception error)
            => error.GetBaseException() is SshChannelRefusedException { Reason: SshChannelRefusedException.ConnectFailed };
    }

    private Task<ApiServerEndpoint> TryAsync(ApiServerEndpoint endpoint, CancellationToken cancellationToken)
        => opened.Endpoints.ProbeAsync(Topology, endpoint, [facts.Quorum.ClusterId], cancellationToken);

    // Under load, the cache is ahead of any revision that was read before it.
    private async Task<long?> RevisionAsync(long? cache, CancellationToken cancellationToken)
        => cache > facts.Kubernetes.OrNull?.Revision && facts.View.Endpoint is { } member
            ? (await etcd.CallAsync(Topology, member, UidKey.Read(needsQuorum: true), cancellationToken)).Revision
            : facts.Kubernetes.OrNull?.Revision;

    private async Task<IReadOnlyList<string>?> OutdatedEndpointsAsync(ApiServerAnswers answers, CancellationToken cancellationToken)
    {
        if (answers is not { Configuration: { } text, UsesCluster: true } || Topology.ManagedBy != EtcdManager.EtcdHa)
        {
            return null;
        }

        IReadOnlyList<string> urls = ObservedExternalEtcd.Read(text, KubeadmConfigMap.Name).Endpoints;
        return await opened.Endpoints.AreOutdatedAsync(Topology, urls, answers.Endpoints, cancellationToken) ? urls : null;
    }

    private async Task<ApiServerAnswers> WithEvidenceAsync(ApiServerAnswers answers, CancellationToken cancellationToken)
    {
        HostQuery<KubeadmNode> files = KubeadmNode.Query(Topology.ControlPlaneCertificatesDir);
        KubeadmNode node = (await _session.QueryAsync([files], cancellationToken, mayFail: true)).Of(files);
        answers = answers with { Expired = [.. node.Certificates.Keys.Where(name => node.HasExpired(name, facts.Now))] };
        if (answers.Works != false)
        {
            return answers;
        }

        var search = new ApiServerSearch(_session, host.Host, ApiServerHost.UrlOf(_server.Manifest).Port, clock)
        {
            NodeName = Topology.ManagedBy == EtcdManager.Kubeadm ? host.Member?.Name : null,
        };
        return answers with { Pod = await FactLimits.OrAsync(search.RunAsync(cancellationToken), _ => ApiServerPod.Unknown) };
    }
}
