using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>
/// Creates two ConfigMaps a second through real API servers, and records which were acknowledged and which requests failed.
/// </summary>
/// <remarks>A request that gets an error response or times out is not retried. Like a load balancer, the client tries the next API server
/// only when it cannot connect, or when the server is starting or shutting down.</remarks>
internal sealed class KubernetesClient : IAsyncDisposable
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";

    private readonly IReadOnlyList<LabHost> _servers;
    private readonly X509Certificate2 _ca;
    private readonly X509Certificate2 _identity;
    private readonly HttpClient _http;
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _turn = new(1);
    private readonly List<string> _acknowledged = [];
    private readonly List<string> _failures = [];
    private readonly Task _writing;

    public KubernetesClient(params IReadOnlyList<LabHost> servers)
    {
        _servers = servers;
        string[] kubeconfig = servers[0].Root("cat /etc/kubernetes/admin.conf").Split('\n', StringSplitOptions.TrimEntries);
        string Pem(string field) => Encoding.ASCII.GetString(Convert.FromBase64String(
            kubeconfig.Single(line => line.StartsWith(field + "-data: ", StringComparison.Ordinal)).Split(' ')[1]));
        _ca = X509Certificate2.CreateFromPem(Pem("certificate-authority"));
        _identity = X509Certificate2.CreateFromPem(Pem("client-certificate"), Pem("client-key"));
        _http = new HttpClient(new SocketsHttpHandler
        {
            UseProxy = false,

            // Every request connects, so none is sent to a server that is already shutting down.
            PooledConnectionLifetime = TimeSpan.Zero,
            SslOptions =
            {
                ClientCertificates = [_identity],
                CertificateChainPolicy = new X509ChainPolicy
                {
                    TrustMode = X509ChainTrustMode.CustomRootTrust,
                    CustomTrustStore = { _ca },
                    RevocationMode = X509RevocationMode.NoCheck,
                },
            },
        })
        {
            Timeout = TimeSpan.FromSeconds(15),
        };
        _writing = Task.Run(WriteAsync);
    }

    /// <summary>
    /// Runs one step under load. Fails unless writes were acknowledged during the step and after it, and no request failed.
    /// </summary>
    public async Task WithoutFailuresAsync(string step, Action action)
    {
        (int acknowledged, string[] failures) = await MeasureAsync(step, action);
        Assert.True(failures.Length == 0, $"{step}: {string.Join('\n', failures)}");
        Assert.NotEqual(0, acknowledged);
    }

    /// <summary>Runs one step that may cause an outage. Fails unless the first write after the step succeeds.</summary>
    public Task WithOutageAsync(string step, Action action) => MeasureAsync(step, action);

    /// <summary>Runs an action while no write is in flight.</summary>
    public void Paused(Action action)
    {
        _turn.Wait();
        try
        {
            action();
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Fails unless every API server returns every acknowledged write.</summary>
    public void RequireNothingLost()
        => Paused(() => Assert.All(_servers, server => Assert.Empty(_acknowledged.Except(CachedConfigMaps(server)))));

    /// <summary>The names of the ConfigMaps in an API server's watch cache, once the cache has caught up with etcd.</summary>
    public static IReadOnlyList<string> CachedConfigMaps(LabHost server)
    {
        JsonNode List(string query) => JsonNode.Parse(server.Kubectl($"get --raw '{ConfigMaps}?{query}'"))!;
        string current = (string)List("limit=1")["metadata"]!["resourceVersion"]!;
        return [.. List($"resourceVersion={current}&resourceVersionMatch=NotOlderThan")["items"]!.AsArray()
            .Select(item => (string)item!["metadata"]!["name"]!)];
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _writing;
        _http.Dispose();
        _identity.Dispose();
        _ca.Dispose();
        _turn.Dispose();
        _stop.Dispose();
    }

    private async Task<(int Acknowledged, string[] Failures)> MeasureAsync(string step, Action action)
    {
        int acknowledgedBefore = 0;
        int acknowledged = 0;
        string[] failures = [];
        Paused(() => acknowledgedBefore = _acknowledged.Count);
        DateTime start = DateTime.UtcNow;
        action();
        Paused(() =>
        {
            acknowledged = _acknowledged.Count - acknowledgedBefore;
            failures = [.. _failures];
            _failures.Clear();
        });
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{start:T} to {DateTime.UtcNow:T} {step}: {acknowledged} writes acknowledged, {failures.Length} failed");
        Assert.Null(await CreateAsync($"after-{Guid.NewGuid():N}"));
        return (acknowledged, failures);
    }

    private async Task WriteAsync()
    {
        for (int number = 0; !_stop.IsCancellationRequested; number++)
        {
            await _turn.WaitAsync();
            string name = $"write-{number}";
            if (await CreateAsync(name) is { } failure)
            {
                _failures.Add($"{DateTime.UtcNow:T} {name}: {failure}");
            }
            else
            {
                _acknowledged.Add(name);
            }

            _turn.Release();
            await Task.Delay(500);
        }
    }

    // Returns null if the write was acknowledged, and otherwise the reason.
    private async Task<string?> CreateAsync(string name)
    {
        string failure = "";
        foreach (LabHost server in _servers)
        {
            try
            {
                if (_servers.Count > 1 && !await IsReadyAsync(server))
                {
                    failure = $"{server} is not ready";
                    continue;
                }

                using HttpResponseMessage response = await _http.PostAsJsonAsync(Url(server, ConfigMaps), new { metadata = new { name } });
                return response.StatusCode == HttpStatusCode.Created ? null : await response.Content.ReadAsStringAsync();
            }
            catch (HttpRequestException e)
                when (e.HttpRequestError is HttpRequestError.ConnectionError or HttpRequestError.SecureConnectionError)
            {
                failure = e.Message;
            }
            catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
            {
                return e.Message;
            }
        }

        return failure;
    }

    // The health check of a load balancer.
    private async Task<bool> IsReadyAsync(LabHost server)
    {
        using HttpResponseMessage response = await _http.GetAsync(Url(server, "/readyz?exclude=etcd&exclude=etcd-readiness"));
        return response.IsSuccessStatusCode;
    }

    private static Uri Url(LabHost server, string path) => new($"https://{server.Address}:6443{path}");
}
