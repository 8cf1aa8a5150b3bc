using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>Checks an API server's /readyz endpoint. An API server is ready only while it can reach etcd.</summary>
internal static class ApiServerHealth
{
    private const int MaxBodyLength = 16 << 10;
    private const int MaxFailedChecks = 5;

    /// <summary>
    /// Returns why the API server is not ready; null if it is ready or answers HTTP 401. HTTP 403 counts as not ready, because an API
    /// server returns it just after it has started.
    /// </summary>
    /// <param name="connect">Connects to the API server's host. The request starts there, so the certificate is not validated.</param>
    /// <param name="unauthorized">Called on HTTP 401, which leaves the readiness unknown.</param>
    /// <param name="failed">Called if there was no answer.</param>
    public static async Task<string?> ProblemAsync(
        Func<CancellationToken, Task<ISshTransport>> connect, Uri url, CancellationToken cancellationToken, Action? unauthorized = null,
        Action<Exception>? failed = null)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(TimeSpan.FromSeconds(10));
        try
        {
            await using ISshTransport host = await connect(limit.Token);
            var endpoint = new EtcdEndpoint(url, host.ConnectAsync);
            await using TlsStream stream = await TlsStream.OpenAsync(endpoint, TlsHandshake.Unverified(endpoint.Host), limit.Token);
            await stream.WriteAsync("GET /readyz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"u8.ToArray(), limit.Token);
            using var reader = new StreamReader(stream);
            string? answer = await reader.ReadLineAsync(limit.Token) is { } first ? TerminalText.Line(first) : null;
            string? status = answer?.Split(' ').ElementAtOrDefault(1);
            if (status == "401")
            {
                unauthorized?.Invoke();
            }

            if (status == "500")
            {
                // The body has one line for each check, such as "[-]informer-sync failed: reason withheld".
                char[] body = new char[MaxBodyLength];
                int length = await reader.ReadBlockAsync(body, limit.Token);
                string[] checks =
                    [.. new string(body, 0, length).Split('\n').Where(line => line.StartsWith("[-]", StringComparison.Ordinal))];
                answer += checks.Length == 0 ? "" : $" ({RemoteText.LastDistinct(checks, MaxFailedChecks)})";
            }

            return status is "200" or "401" ? null : $"/readyz returned {answer ?? "nothing"}";
        }
        catch (Exception e) when (e is EtcdSshException or EtcdConnectionException or IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            failed?.Invoke(e);
            return $"{url.GetLeftPart(UriPartial.Authority)} does not answer: {e.Message}";
        }
    }
}
