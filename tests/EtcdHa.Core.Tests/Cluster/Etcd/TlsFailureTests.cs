using System.Buffers.Binary;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using EtcdHa.Core.Cluster.Etcd;

namespace EtcdHa.Core.Tests.Cluster.Etcd;

public sealed class TlsFailureTests : IDisposable
{
    private readonly TestCa _ca = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _ca.Dispose();

    [Fact]
    public async Task An_unsupported_TLS_version_is_not_a_refused_certificate()
    {
        await using TestListener server = Answering([21, 3, 3, 0, 2, 2, 70]);
        using EtcdClientCredentials client = _ca.Client();

        EtcdConnectionException error = await Assert.ThrowsAsync<EtcdConnectionException>(
            () => EtcdConnection.IsAcceptedAsync(Endpoint(server), client, Token));

        Assert.Equal(TlsFailure.OtherAlert, error.Tls);
    }

    [Fact]
    public async Task An_error_of_the_TLS_library_is_reported_with_its_own_text()
    {
        // A valid record that holds an empty ServerHello.
        await using TestListener server = Answering([22, 3, 3, 0, 4, 2, 0, 0, 0]);
        using EtcdClientCredentials client = _ca.Client();

        EtcdConnectionException error = await Assert.ThrowsAsync<EtcdConnectionException>(
            () => EtcdConnection.OpenAsync(Endpoint(server), client, Token));

        Assert.Contains(error.GetBaseException().Message.TrimEnd('.'), error.Message, StringComparison.Ordinal);
        Assert.Equal(TlsFailure.Local, error.Tls);
    }

    // A reset can discard the alert before the client reads it.
    [Integration]
    [Fact]
    public async Task A_TLS_1_2_server_that_disconnects_on_the_client_certificate_has_refused_it()
    {
        (string pem, string key) = _ca.Issue("localhost", ["127.0.0.1"]);
        using var certificate = X509Certificate2.CreateFromPem(pem, key);
        await using var server = TestListener.Start(async (stream, stop) =>
        {
            await using var tls = new SslStream(new DisconnectsOnSecondWrite(stream.Socket));
            var options = new SslServerAuthenticationOptions
            {
                ServerCertificate = certificate,
                ClientCertificateRequired = true,
                EnabledSslProtocols = SslProtocols.Tls12,
            };
            await tls.AuthenticateAsServerAsync(options, stop);
        });
        using EtcdClientCredentials client = _ca.Client();

        Assert.False(await EtcdConnection.IsAcceptedAsync(Endpoint(server), client, Token));
    }

    [Integration]
    [Theory]
    [InlineData("TLS1.2")]
    [InlineData("TLS1.3")]
    public async Task A_refusal_by_real_etcd_is_recognized_from_the_records(string version)
    {
        await using TestEtcdCluster cluster = await TestEtcdCluster.StartAsync(_ca, size: 1, tlsVersion: version);
        using var otherCa = new TestCa();
        using EtcdClientCredentials own = _ca.Client();
        using EtcdClientCredentials foreign = _ca.Client(clientCa: otherCa);
        foreach (int port in new[] { 2379, 2380 })
        {
            var endpoint = new EtcdEndpoint(new Uri($"https://{cluster.Addresses[0]}:{port}"));
            Assert.True(await EtcdConnection.IsAcceptedAsync(endpoint, own, Token));
            Assert.False(await EtcdConnection.IsAcceptedAsync(endpoint, foreign, Token));

            foreach (EtcdClientCredentials? client in new[] { foreign, null })
            {
                await using TlsRecordStream records = await RecordRefusalAsync(endpoint, client);

                Assert.Equal(
                    version == "TLS1.2" ? (true, false) : (false, true), (records.Alert is not null, records.EndsWithEncryptedAlert));
                Assert.Equal(TlsFailure.CertificateRefused, Classify(records));
            }
        }
    }

    // The client answers between the two parts. "16030300010e" is a handshake record.
    [Theory]
    [InlineData("485454502f", "", nameof(TlsFailure.NotTls))]
    [InlineData("1654", "", nameof(TlsFailure.NotTls))]
    [InlineData("15030300020228", "", nameof(TlsFailure.OtherAlert))]
    [InlineData("16030300010e", "15030300020228", nameof(TlsFailure.CertificateRefused))]
    [InlineData("16030300010e", "1503030002022a", nameof(TlsFailure.CertificateRefused))]
    [InlineData("16030300010e", "16030300001503030002022a", nameof(TlsFailure.CertificateRefused))]
    [InlineData("16030300010e", "15030300020250", nameof(TlsFailure.OtherAlert))]
    [InlineData("16030300010e", "15030300020100", nameof(TlsFailure.ClosedAfterCertificate))]
    [InlineData("16030300010e", "170303001300000000000000000000000000000000000000", nameof(TlsFailure.CertificateRefused))]
    [InlineData("16030300010e", "17030300140000000000000000000000000000000000000000", nameof(TlsFailure.Local))]
    [InlineData("16030300071503030002022a", "", nameof(TlsFailure.Local))]
    public async Task The_cause_depends_on_the_records_and_not_on_how_they_are_split(string first, string second, string expected)
    {
        foreach (int size in new[] { 1, 3, 100 })
        {
            using var wire = new MemoryStream();
            await using var records = new TlsRecordStream(wire);
            await ReceiveAsync(first);
            await records.WriteAsync(new byte[] { 22 }, Token);
            await ReceiveAsync(second);

            Assert.Equal(expected, Classify(records).ToString());

            async Task ReceiveAsync(string hex)
            {
                wire.SetLength(0);
                wire.Write(Convert.FromHexString(hex));
                wire.Position = 0;
                while (wire.Position < wire.Length)
                {
                    _ = await records.ReadAsync(new byte[size], Token);
                }
            }
        }
    }

    private static TlsFailure? Classify(TlsRecordStream records)
        => ConnectionFault.OfTls(new AuthenticationException("a text that no library has"), records, null, DateTimeOffset.UtcNow).Tls;

    private async Task<TlsRecordStream> RecordRefusalAsync(EtcdEndpoint endpoint, EtcdClientCredentials? client)
    {
        using EtcdClientCredentials trusting = _ca.Client();
        var records = new TlsRecordStream(await EtcdConnection.DialAsync(endpoint, Token));
        await using var tls = new SslStream(records, leaveInnerStreamOpen: true);
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = endpoint.Host,
            ClientCertificateContext = client?.ClientCertificate,
            CertificateChainPolicy = CertificateFault.Policy(trusting.Trust, CertificateFault.ServerAuthentication),
            AllowTlsResume = false,
        };
        await Assert.ThrowsAnyAsync<Exception>(async () =>
        {
            await tls.AuthenticateAsClientAsync(options, Token);
            await tls.ReadExactlyAsync(new byte[1], Token);
        });
        return records;
    }

    private static EtcdEndpoint Endpoint(TestListener server) => new(new Uri($"https://127.0.0.1:{server.Address.Port}"));

    private static TestListener Answering(byte[] answer) => TestListener.Start(async (stream, stop) =>
    {
        byte[] header = new byte[5];
        await stream.ReadExactlyAsync(header, stop);
        await stream.ReadExactlyAsync(new byte[BinaryPrimitives.ReadUInt16BigEndian(header.AsSpan(3))], stop);
        await stream.WriteAsync(answer, stop);
        await stream.CopyToAsync(Stream.Null, stop);
    });

    private sealed class DisconnectsOnSecondWrite(Socket socket) : NetworkStream(socket)
    {
        private int _writes;

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
            => _writes++ == 0 ? base.WriteAsync(buffer, cancellationToken) : throw new IOException("disconnected by the test");
    }
}
