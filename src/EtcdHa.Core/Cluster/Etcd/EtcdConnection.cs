using System.Text;
using System.Text.RegularExpressions;
using Etcdserverpb;
using Grpc.Net.Client;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>
/// One HTTP/2 connection to a member. This class sets up TCP and TLS itself, so that it can report the exact cause of a failure and can use
/// an SSH tunnel.
/// </summary>
internal sealed partial class EtcdConnection : IDisposable
{
    // etcd's responses are small. The limit protects the memory from a server that is not etcd.
    private const int MaxAnswerBytes = 1024 * 1024;

    // An answer must hold one value, and etcd advises against requests of more than 10 MiB.
    private const int MaxMessageBytes = 11 * 1024 * 1024;

    // With the default of 64 KiB, etcd waits for an acknowledgment after every few records of a snapshot.
    private const int WindowBytes = 4 * 1024 * 1024;

    private readonly TlsStream _stream;
    private readonly GrpcChannel _channel;
    private int _handedOut;

    private EtcdConnection(EtcdEndpoint endpoint, TlsStream stream)
    {
        _stream = stream;
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            ActivityHeadersPropagator = null,
            InitialHttp2StreamWindowSize = WindowBytes,
            ConnectCallback = (_, _) => TakeStream(),
        };

        // The stream has already set up TLS, so the handler must not do it again. etcd ignores the scheme of a request.
        _channel = GrpcChannel.ForAddress($"http://{endpoint.ClientUrl.Authority}", new GrpcChannelOptions
        {
            HttpHandler = handler,
            DisposeHttpClient = true,
            MaxReceiveMessageSize = MaxMessageBytes,
            ThrowOperationCanceledOnCancellation = true,
        });
        Auth = new Auth.AuthClient(_channel);
        Kv = new KV.KVClient(_channel);
        Maintenance = new Maintenance.MaintenanceClient(_channel);
        Cluster = new Etcdserverpb.Cluster.ClusterClient(_channel);
        Lease = new Lease.LeaseClient(_channel);
    }

    public Auth.AuthClient Auth { get; }
    public KV.KVClient Kv { get; }
    public Maintenance.MaintenanceClient Maintenance { get; }
    public Etcdserverpb.Cluster.ClusterClient Cluster { get; }
    public Lease.LeaseClient Lease { get; }

    /// <summary>The expiry time of the member's server certificate.</summary>
    public DateTimeOffset CertificateNotAfter => new(_stream.Handshake.ServerChain[0].NotAfter, TimeSpan.Zero);

    /// <exception cref="EtcdConnectionException">The connection failed, or <paramref name="cancellation"/> was canceled while
    /// connecting.</exception>
    public static Task<EtcdConnection> OpenAsync(EtcdEndpoint endpoint, EtcdClientCredentials credentials, CancellationToken cancellation)
    {
        return endpoint.OpenAsync(ConnectAsync, cancellation);

        async Task<EtcdConnection> ConnectAsync(EtcdEndpoint way, CancellationToken token)
        {
            var handshake = TlsHandshake.Verified(way.Host, credentials, offersHttp2: true);
            TlsStream stream = await TlsStream.OpenAsync(way, handshake, token);
            if (handshake.IsHttp2)
            {
                return new EtcdConnection(way, stream);
            }

            await stream.DisposeAsync();
            throw new EtcdConnectionException("the server does not offer HTTP/2, so the port is not an etcd client port");
        }
    }

    /// <summary>
    /// Finds out whether a member closed a connection because it refused the client certificate. In TLS 1.3, the member sends that refusal
    /// only after the handshake appears complete to the client. If the client has already sent a request, the connection is often reset and
    /// the refusal is lost. This method therefore opens a second connection, sends no request, and only reads.
    /// </summary>
    /// <returns>The failure of that connection; null if it succeeded or timed out.</returns>
    public static async Task<EtcdConnectionException?> FindRefusalAsync(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, CancellationToken cancellation)
    {
        try
        {
            await RequireAnswerAsync(endpoint, credentials, offersHttp2: true, [], cancellation);
            return null;
        }
        catch (EtcdConnectionException error)
        {
            return error.InnerException is OperationCanceledException ? null : error;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    public void Dispose()
    {
        _channel.Dispose();
        _stream.Dispose();
    }

    /// <summary>
    /// Checks whether a member accepts a client certificate on its client or peer port. This needs a request, because with TLS 1.3 the
    /// server rejects a certificate only after the handshake appears complete to the client.
    /// </summary>
    /// <returns>False if the server closed the connection.</returns>
    /// <exception cref="EtcdConnectionException">The server is unreachable, timed out, or has an untrusted certificate.</exception>
    public static async Task<bool> IsAcceptedAsync(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, CancellationToken cancellation)
    {
        try
        {
            await RequireAnswerAsync(endpoint, credentials, offersHttp2: false, Request("/version"), cancellation);
            return true;
        }
        catch (EtcdConnectionException error) when (error.IsClientRefused)
        {
            return false;
        }
        catch (OperationCanceledException error)
        {
            throw EtcdConnectionException.TimedOut("version", error);
        }
    }

    /// <summary>
    /// Returns the cluster version, such as <c>3.5.0</c>: the lowest etcd version among the members. The gRPC API does not report it.
    /// </summary>
    /// <returns>Null if the member did not report the cluster version.</returns>
    /// <exception cref="EtcdConnectionException">The member is unreachable, timed out, or has an untrusted certificate.</exception>
    public static Task<string?> ClusterVersionAsync(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, CancellationToken cancellation)
        => GetAsync(endpoint, credentials, "/version", ClusterVersion(), cancellation);

    /// <summary>Returns the member's command-line arguments from Go's expvar page; empty if the member does not report them.</summary>
    /// <exception cref="EtcdConnectionException">The member is unreachable, timed out, or has an untrusted certificate.</exception>
    public static async Task<IReadOnlyList<string>> ArgumentsAsync(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, CancellationToken cancellation)
        => (await GetAsync(endpoint, credentials, "/debug/vars", CommandLine(), cancellation))?.Split("\",\"") ?? [];

    /// <summary>Opens a TLS connection for HTTP/1.1 requests. The caller must dispose the stream.</summary>
    /// <exception cref="EtcdConnectionException">The member is unreachable, timed out, or has an untrusted certificate.</exception>
    public static async Task<Stream> OpenHttpAsync(EtcdEndpoint endpoint, EtcdClientCredentials credentials, CancellationToken cancellation)
        => await OpenTlsAsync(endpoint, credentials, offersHttp2: false, cancellation);

    private static Task<TlsStream> OpenTlsAsync(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, bool offersHttp2, CancellationToken cancellation)
        => endpoint.OpenAsync(
            (way, token) => TlsStream.OpenAsync(way, TlsHandshake.Verified(way.Host, credentials, offersHttp2), token), cancellation);

    private static async Task<string?> GetAsync(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, string path, Regex pattern, CancellationToken cancellation)
    {
        Stream stream = await OpenHttpAsync(endpoint, credentials, cancellation);
        using var reader = new StreamReader(stream);
        try
        {
            await stream.WriteAsync(Request(path), cancellation);
            char[] page = new char[MaxAnswerBytes];
            int length = await reader.ReadBlockAsync(page, cancellation);
            Match match = pattern.Match(new string(page, 0, length));
            return match.Success ? match.Groups[1].Value : null;
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            return null;
        }
    }

    // HTTP/1.0 prevents chunked encoding of a long response.
    private static byte[] Request(string path) => Encoding.ASCII.GetBytes($"GET {path} HTTP/1.0\r\nHost: etcd\r\n\r\n");

    [GeneratedRegex("\"etcdcluster\":\"([0-9.]+)\"", RegexOptions.CultureInvariant)]
    private static partial Regex ClusterVersion();

    [GeneratedRegex("\"cmdline\": *\\[\"(.*)\"\\]", RegexOptions.CultureInvariant)]
    private static partial Regex CommandLine();

    private static async Task RequireAnswerAsync(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, bool offersHttp2, byte[] request, CancellationToken cancellation)
    {
        await using TlsStream stream = await OpenTlsAsync(endpoint, credentials, offersHttp2, cancellation);
        try
        {
            await stream.WriteAsync(request, cancellation);
            if (await stream.ReadAsync(new byte[1], cancellation) == 0)
            {
                throw ConnectionFault.FromTls(null, stream);
            }
        }
        catch (IOException error)
        {
            throw ConnectionFault.FromTls(error, stream);
        }
    }

    /// <summary>Only the first call succeeds, so the HTTP handler cannot reconnect after the connection is lost.</summary>
    private ValueTask<Stream> TakeStream() => Interlocked.Exchange(ref _handedOut, 1) == 0
        ? ValueTask.FromResult<Stream>(_stream)
        : ValueTask.FromException<Stream>(new IOException("connection lost"));
}
