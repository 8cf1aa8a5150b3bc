using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>A reused HTTP/2 connection to one member. It implements gRPC by hand, because the module's own client is under test.</summary>
internal sealed class WatchedEndpoint(LabHost host, ClientIdentities identities) : IDisposable
{
    private const string Key = "/etcdha-lab/watch";

    private static readonly TimeSpan ElectionPause = TimeSpan.FromMilliseconds(50);

    // RangeRequest: key, count_only (field 9). Not serializable, so a quorum has to agree.
    private static readonly byte[] Range = [.. Field(1, "health"), 9 << 3, 1];

    private readonly Uri _address =
        new($"https://{(host.Address.Contains(':', StringComparison.Ordinal) ? $"[{host.Address}]" : host.Address)}:2379");
    private HttpClient? _client;
    private byte[] _response = [];

    public LabHost Host => host;

    /// <summary>A linearizable read that waits out an election. Returns the error, or null on success.</summary>
    public async Task<string?> ReadAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeout);
        while (true)
        {
            string? error = await CallAsync("Range", Range, limit.Token).ConfigureAwait(false);
            if (error is not ("etcdserver: leader changed" or "etcdserver: no leader"))
            {
                return error;
            }

            await Task.Delay(ElectionPause, limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Returns the error, or null on success.</summary>
    public async Task<string?> WriteAsync(int value, TimeSpan deadline, CancellationToken cancellation)
        => await CallAsync("Put", [.. Field(1, Key), .. Field(2, value.ToString(CultureInfo.InvariantCulture))], deadline, cancellation)
            .ConfigureAwait(false);

    /// <summary>Writes a key with an empty value.</summary>
    /// <returns>The error, or else the cluster ID and the revision with which etcd acknowledged the write.</returns>
    public async Task<(string? Error, ulong ClusterId, long Revision)> PutAsync(
        string key, TimeSpan deadline, CancellationToken cancellation)
    {
        if (await CallAsync("Put", Field(1, key), deadline, cancellation).ConfigureAwait(false) is { } error)
        {
            return (error, 0, 0);
        }

        // After the frame's five bytes comes the ResponseHeader: its tag, its length, and then only variable-length integers.
        using var header = new BinaryReader(new MemoryStream(_response, 7, _response[6]));
        Dictionary<int, long> fields = [];
        while (header.BaseStream.Position < header.BaseStream.Length)
        {
            fields[header.ReadByte() >> 3] = header.Read7BitEncodedInt64();
        }

        return (null, (ulong)fields[1], fields[3]);
    }

    /// <summary>Returns the error, or null on success.</summary>
    public async Task<string?> DeleteAsync(TimeSpan deadline, CancellationToken cancellation)
        => await CallAsync("DeleteRange", Field(1, Key), deadline, cancellation).ConfigureAwait(false);

    public void Dispose() => _client?.Dispose();

    private static byte[] Field(int number, string text) => [(byte)(number << 3 | 2), (byte)text.Length, .. Encoding.ASCII.GetBytes(text)];

    private async Task<string?> CallAsync(string method, byte[] message, TimeSpan deadline, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(deadline);
        return await CallAsync(method, message, limit.Token).ConfigureAwait(false);
    }

    private async Task<string?> CallAsync(string method, byte[] message, CancellationToken cancellation)
    {
        try
        {
            _client ??= Connect(identities.Next());
            using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(_address, "/etcdserverpb.KV/" + method))
            {
                Version = HttpVersion.Version20,
                VersionPolicy = HttpVersionPolicy.RequestVersionExact,
                Content = new ByteArrayContent(Frame(message)) { Headers = { ContentType = new MediaTypeHeaderValue("application/grpc") } },
                Headers = { TE = { new TransferCodingWithQualityHeaderValue("trailers") } },
            };
            using HttpResponseMessage response = await _client.SendAsync(request, cancellation).ConfigureAwait(false);
            _response = await response.Content.ReadAsByteArrayAsync(cancellation).ConfigureAwait(false);
            return Status(response);
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException or CryptographicException or IOException
            or ArgumentException)
        {
            // The next call reconnects, because this connection could stay stuck after the fault has ended.
            _client?.Dispose();
            _client = null;
            return error is OperationCanceledException ? "no answer in time" : error.GetBaseException().Message;
        }
    }

    private static byte[] Frame(byte[] message)
    {
        byte[] frame = new byte[5 + message.Length];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), message.Length);
        message.CopyTo(frame, 5);
        return frame;
    }

    // gRPC sends the status in the headers if there is no response message, and otherwise in the trailers.
    private static string? Status(HttpResponseMessage response)
    {
        string? Value(string name)
            => (response.TrailingHeaders.TryGetValues(name, out IEnumerable<string>? values)
                || response.Headers.TryGetValues(name, out values))
            ? values.First() : null;
        return Value("grpc-status") == "0" ? null : Value("grpc-message") ?? $"HTTP status {(int)response.StatusCode}";
    }

    // The server certificate is not verified, because a test may rotate the cluster's CA.
    private static HttpClient Connect(X509Certificate2 identity) => new(new SocketsHttpHandler
    {
        UseProxy = false,
        ConnectTimeout = TimeSpan.FromSeconds(1),
        SslOptions =
        {
            ClientCertificateContext = System.Net.Security.SslStreamCertificateContext.Create(identity, null, offline: true),
            RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
        },
    })
    {
        Timeout = Timeout.InfiniteTimeSpan,
    };
}

/// <summary>
/// The client certificates of a staging folder. A renewal changes the staging folder and the hosts at different times, so new connections
/// take turns with all certificates seen so far.
/// </summary>
internal sealed class ClientIdentities(string staging)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, X509Certificate2> _seen = new(StringComparer.Ordinal);
    private int _turn;

    public X509Certificate2 Next()
    {
        lock (_lock)
        {
            string? file = Directory.Exists(staging)
                ? Directory.EnumerateFiles(staging, "healthcheck-client.crt", SearchOption.AllDirectories).Order()
                    .FirstOrDefault(certificate => File.Exists(Path.ChangeExtension(certificate, ".key")))
                : null;
            if (file is not null && File.ReadAllText(file) is string pem && !_seen.ContainsKey(pem))
            {
                _seen[pem] = X509Certificate2.CreateFromPem(pem, File.ReadAllText(Path.ChangeExtension(file, ".key")));
            }

            if (_seen.Count == 0)
            {
                throw new IOException($"There is no client certificate in {staging}.");
            }

            return _seen.Values.ElementAt(_turn++ % _seen.Count);
        }
    }
}
