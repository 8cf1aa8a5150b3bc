using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Tests.Staging;

namespace EtcdHa.Core.Tests.Cluster.Etcd;

/// <summary>The TLS client against <c>openssl s_server</c>. Each server is accepted or refused as Go's client would.</summary>
[Integration]
[Soak]
public sealed class OpenSslServerTests : IAsyncLifetime
{
    private const string Request = "GET / HTTP/1.0\r\n\r\n";

    private static readonly DateTimeOffset Past = new(2025, 1, 2, 3, 4, 5, TimeSpan.Zero);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("etcdha-test-");
    private readonly Issued _ca = Issue("etcd-ca", null, Ca());
    private readonly List<Process> _servers = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => await OpenSsl.RequireAsync();

    public async ValueTask DisposeAsync()
    {
        foreach (Process server in _servers)
        {
            server.Kill();
            await server.WaitForExitAsync();
            server.Dispose();
        }

        _folder.Delete(recursive: true);
    }

    [Theory]
    [MemberData(nameof(VersionsAndKeys))]
    public async Task Both_sides_authenticate_with_each_TLS_version_and_key_type(string version, string keyType)
    {
        Issued ca = Issue("etcd-ca", null, Ca(), keyType);
        Issued server = Issue("infra0", ca, Server(), keyType);
        EtcdEndpoint endpoint = await StartAsync([server], version, "-Verify", "1", "-verify_return_error", "-CAfile", Write("ca", ca.Pem));

        string page = await GetAsync(endpoint, Client(ca, [ca], keyType));

        Wording.Mentions(page, version == "-tls1_2" ? "TLSv1.2" : "TLSv1.3", "CN=client");
    }

    public static MatrixTheoryData<string, string> VersionsAndKeys => new(["-tls1_2", "-tls1_3"], ["RSA", "P-256", "P-384", "P-521"]);

    [Theory]
    [InlineData("-tls1_3", "-ciphersuites", "TLS_AES_256_GCM_SHA384")]
    [InlineData("-tls1_3", "-ciphersuites", "TLS_CHACHA20_POLY1305_SHA256")]
    [InlineData("-tls1_3", "-groups", "P-384")]
    [InlineData("-tls1_2", "-cipher", "ECDHE-ECDSA-AES256-GCM-SHA384")]
    public async Task A_server_that_allows_only_one_algorithm_is_accepted(string version, string option, string algorithm)
        => Assert.Null(await FaultAsync([Issue("infra0", _ca, Server())], [_ca], version, option, algorithm));

    [Fact]
    public async Task An_RSA_client_signs_without_PSS_for_a_server_that_lacks_it()
    {
        EtcdEndpoint endpoint = await StartAsync(
            [Issue("infra0", _ca, Server())], "-tls1_2", "-Verify", "1", "-CAfile", Write("ca", _ca.Pem), "-client_sigalgs", "RSA+SHA256");

        Wording.Mentions(await GetAsync(endpoint, Client(_ca, [_ca], "RSA")), "CN=client");
    }

    [Theory]
    [InlineData("-tls1_2")]
    [InlineData("-tls1_3")]
    public async Task A_server_of_another_CA_with_the_same_name_is_refused(string version)
        => Wording.Approve(await FaultAsync([Issue("infra0", Issue("etcd-ca", null, Ca()), Server())], [_ca], version));

    [Fact]
    public async Task A_server_that_sends_its_own_root_is_refused()
    {
        Issued root = Issue("etcd-ca", null, Ca());

        Wording.Approve(await FaultAsync([Issue("infra0", root, Server()), root], [_ca]));
    }

    [Fact]
    public async Task A_certificate_for_another_address_is_refused()
        => Wording.Approve(await FaultAsync([Issue("infra0", _ca, Server("127.0.0.2"))], [_ca]));

    [Fact]
    public async Task An_expired_certificate_is_refused()
        => Wording.Approve(await FaultAsync([Issue("infra0", _ca, Server(), notAfter: Past)], [_ca]));

    [Fact]
    public async Task An_expired_CA_is_refused_unless_its_renewal_is_trusted_too()
    {
        Issued expired = Issue("etcd-ca", null, Ca(), notAfter: Past, key: _ca.Key);
        Issued server = Issue("infra0", _ca, Server());

        Wording.Approve(await FaultAsync([server], [expired]));
        Assert.Null(await FaultAsync([server], [expired, _ca]));
    }

    [Fact]
    public async Task Each_CA_of_a_bundle_is_trusted_although_the_names_are_equal()
        => Assert.Null(await FaultAsync([Issue("infra0", _ca, Server())], [Issue("etcd-ca", null, Ca(), "RSA"), _ca]));

    [Fact]
    public async Task A_certificate_that_is_only_for_clients_is_refused()
        => Wording.Approve(await FaultAsync([Issue("infra0", _ca, [.. Server(), Usage(Oids.ClientAuth)])], [_ca]));

    [Theory]
    [InlineData("-tls1_2")]
    [InlineData("-tls1_3")]
    public async Task The_key_usage_of_the_server_certificate_is_ignored(string version)
    {
        X509Extension[] extensions = [.. Server(), new X509KeyUsageExtension(X509KeyUsageFlags.KeyEncipherment, true)];

        Assert.Null(await FaultAsync([Issue("infra0", _ca, extensions, "RSA")], [_ca], version));
    }

    [Fact]
    public async Task A_certificate_with_an_unknown_critical_extension_is_refused()
        => Wording.Approve(await FaultAsync([Issue("infra0", _ca, [.. Server(), new X509Extension("1.2.3.4", [5, 0], true)])], [_ca]));

    [Fact]
    public async Task An_issuing_CA_must_be_sent_by_the_server_or_be_trusted()
    {
        Issued issuing = Issue("issuing", _ca, [.. Ca(), Usage(Oids.ServerAuth)]);
        Issued server = Issue("infra0", issuing, Server());

        Assert.Null(await FaultAsync([server, issuing], [_ca]));
        Assert.Null(await FaultAsync([server], [issuing]));
        Wording.Approve(await FaultAsync([server], [_ca]));
    }

    [Fact]
    public async Task A_certificate_that_a_member_signed_with_its_own_key_is_refused()
    {
        Issued member = Issue("infra1", _ca, Server("127.0.0.2"));
        Issued forged = Issue("infra0", member, Server());

        Wording.Approve(await FaultAsync([forged, member], [_ca]));
        Wording.Approve(await FaultAsync([forged], [_ca, member]));
    }

    [Fact]
    public async Task The_limits_of_the_trusted_CA_apply()
    {
        Issued noIntermediates = Issue("etcd-ca", null, Ca(pathLength: 0));
        Issued issuing = Issue("issuing", noIntermediates, Ca());
        Issued forClients = Issue("etcd-ca", null, [.. Ca(), Usage(Oids.ClientAuth)]);
        byte[] onlyTenSlashEight = Convert.FromHexString("300ea00c300a87080a000000ff000000");
        Issued constrained = Issue("etcd-ca", null, [.. Ca(), new X509Extension(Oids.NameConstraints, onlyTenSlashEight, true)]);

        Wording.Approve(await FaultAsync([Issue("infra0", issuing, Server()), issuing], [noIntermediates]));
        Wording.Approve(await FaultAsync([Issue("infra0", forClients, Server())], [forClients]));
        Wording.Approve(await FaultAsync([Issue("infra0", constrained, Server())], [constrained]));
    }

    [Fact]
    public async Task A_trusted_CA_with_an_unknown_critical_extension_is_refused()
    {
        Issued ca = Issue("etcd-ca", null, [.. Ca(), new X509Extension("1.2.3.4", [5, 0], true)]);

        Wording.Mentions(await FaultAsync([Issue("infra0", ca, Server())], [ca]) ?? "accepted", "1.2.3.4");
    }

    // A CA that is issued again by another tool can get another string type.
    [Fact]
    public async Task An_issuer_that_is_encoded_unlike_the_subject_of_the_CA_is_refused()
    {
        var name = new X500DistinguishedNameBuilder();
        name.Add("2.5.4.3", "etcd-ca", System.Formats.Asn1.UniversalTagNumber.BMPString);
        Issued server = Issue("infra0", _ca with { Subject = name.Build() }, Server());

        Wording.Mentions(await FaultAsync([server], [_ca]) ?? "accepted", "not signed by the etcd CA");
    }

    [Fact]
    public async Task A_server_key_that_is_too_short_is_refused()
    {
        Issued server = Issue("infra0", _ca, Server(), key: RSA.Create(768));

        Wording.Mentions(await FaultAsync([server], [_ca], "-cipher", "DEFAULT:@SECLEVEL=0") ?? "accepted", "key");
    }

    // An attacker can choose a key with which each signature check takes many seconds.
    [Fact]
    public async Task An_issuing_CA_with_a_key_that_Go_does_not_support_is_not_used()
    {
        Issued issuing = Issue("issuing", _ca, Ca(), key: ECDsa.Create(ECCurve.NamedCurves.brainpoolP256r1));

        Wording.Mentions(await FaultAsync([Issue("infra0", issuing, Server()), issuing], [_ca]) ?? "accepted", "not signed by the etcd CA");
    }

    [Theory]
    [InlineData(12, 10)]
    [InlineData(1, 40_000)]
    public async Task A_server_that_appends_a_large_CA_bundle_to_its_certificate_is_accepted(int count, int size)
    {
        X509Extension[] extensions = [.. Ca(), new X509Extension("1.2.3.4", new byte[size], false)];
        Issued[] bundle = [.. Enumerable.Range(0, count).Select(i => Issue($"ca{i}", null, extensions))];

        Assert.Null(await FaultAsync([Issue("infra0", _ca, Server()), .. bundle], [_ca]));
    }

    [Fact]
    public async Task A_request_to_renegotiate_ends_the_connection()
    {
        EtcdEndpoint endpoint = await StartAsync([Issue("infra0", _ca, Server())], "-tls1_2");
        await using Stream stream = await EtcdConnection.OpenHttpAsync(endpoint, Client(_ca, [_ca]), Token).Guarded();
        await stream.WriteAsync("GET /reneg HTTP/1.0\r\n\r\n"u8.ToArray(), Token);

        await Assert.ThrowsAnyAsync<IOException>(() => stream.CopyToAsync(Stream.Null, Token).Guarded());
    }

    [Fact]
    public async Task A_server_with_only_TLS_1_1_is_refused()
        => Wording.Approve(await FaultAsync([Issue("infra0", _ca, Server())], [_ca], "-tls1_1", "-cipher", "DEFAULT:@SECLEVEL=0"));

    [Theory]
    [InlineData("-tls1_2")]
    [InlineData("-tls1_3")]
    public async Task A_refusal_of_the_client_certificate_is_recognized(string version)
    {
        EtcdEndpoint endpoint = await StartAsync(
            [Issue("infra0", _ca, Server())], version, "-Verify", "1", "-verify_return_error", "-CAfile", Write("ca", _ca.Pem));

        Assert.False(await EtcdConnection.IsAcceptedAsync(endpoint, Client(Issue("etcd-ca", null, Ca()), [_ca]), Token));
    }

    [Theory]
    [InlineData("-tls1_2")]
    [InlineData("-tls1_3")]
    public async Task A_stream_that_ends_inside_a_record_of_the_response_is_an_error(string version)
    {
        EtcdEndpoint endpoint = await StartAsync([Issue("infra0", _ca, Server())], version);
        var isCut = new TaskCompletionSource();
        await using var relay = TestListener.Start(async (client, stop) =>
        {
            await using Stream server = await endpoint.ConnectAsync(stop);
            _ = client.CopyToAsync(server, stop);
            byte[] header = new byte[5];
            while (!isCut.Task.IsCompleted)
            {
                await server.ReadExactlyAsync(header, stop);
                byte[] body = new byte[(header[3] << 8) | header[4]];
                await server.ReadExactlyAsync(body, stop);

                // Only the HTTP response of s_server is this long.
                bool isResponse = body.Length > 1000 && isCut.TrySetResult();
                await client.WriteAsync((byte[])[.. header, .. isResponse ? body[..^1] : body], stop);
            }
        });

        await Assert.ThrowsAsync<EndOfStreamException>(() => GetAsync(new(endpoint.ClientUrl, relay.DialAsync), Client(_ca, [_ca])));
    }

    [Theory]
    [InlineData(true, nameof(TlsFailure.TimedOut))]
    [InlineData(false, nameof(TlsFailure.Closed))]
    public async Task A_server_that_stalls_or_disconnects_inside_its_handshake_is_reported(bool stalls, string expected)
    {
        EtcdEndpoint endpoint = await StartAsync([Issue("infra0", _ca, Server())]);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Token);
        await using var relay = TestListener.Start(async (client, stop) =>
        {
            await using Stream server = await endpoint.ConnectAsync(stop);
            _ = client.CopyToAsync(server, stop);
            byte[] start = new byte[300];
            await server.ReadExactlyAsync(start, stop);
            await client.WriteAsync(start, stop);
            if (stalls)
            {
                await limit.CancelAsync();
                await Task.Delay(Timeout.Infinite, stop);
            }
        });

        EtcdConnectionException error = await Assert.ThrowsAsync<EtcdConnectionException>(
            () => EtcdConnection.OpenHttpAsync(new(endpoint.ClientUrl, relay.DialAsync), Client(_ca, [_ca]), limit.Token).Guarded());

        Assert.Equal(expected, error.Tls.ToString());
    }

    private static async Task<string> GetAsync(EtcdEndpoint endpoint, EtcdClientCredentials client)
    {
        await using Stream stream = await EtcdConnection.OpenHttpAsync(endpoint, client, Token).Guarded();
        await stream.WriteAsync(System.Text.Encoding.ASCII.GetBytes(Request), Token);
        using var reader = new StreamReader(stream);
        return await reader.ReadToEndAsync(Token).Guarded();
    }

    private static EtcdClientCredentials Client(Issued ca, Issued[] trusted, string keyType = "P-256")
    {
        Issued client = Issue("client", ca, [Usage(Oids.ClientAuth)], keyType);
        return new(string.Concat(trusted.Select(t => t.Pem)), client.Pem, client.Key.ExportPkcs8PrivateKeyPem());
    }

    private static X509Extension[] Ca(int? pathLength = null)
        => [new X509BasicConstraintsExtension(true, pathLength is not null, pathLength ?? 0, true)];

    private static X509EnhancedKeyUsageExtension Usage(string oid) => new([new Oid(oid)], critical: true);

    private static X509Extension[] Server(string address = "127.0.0.1")
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Parse(address));
        return [names.Build()];
    }

    // Signs without any check, so that a test can create an invalid chain.
    private static Issued Issue(
        string name, Issued? issuer, X509Extension[] extensions, string keyType = "P-256", DateTimeOffset? notAfter = null,
        AsymmetricAlgorithm? key = null)
    {
        key ??= keyType == "RSA" ? RSA.Create(2048) : ECDsa.Create(ECCurve.CreateFromFriendlyName("nist" + keyType.Remove(1, 1)));
        var subject = new X500DistinguishedName("CN=" + name);
        var request = new CertificateRequest(subject, new PublicKey(key), HashAlgorithmName.SHA256);
        foreach (X509Extension extension in extensions)
        {
            request.CertificateExtensions.Add(extension);
        }

        AsymmetricAlgorithm signingKey = issuer?.Key ?? key;
        X509SignatureGenerator signer = signingKey is RSA rsa
            ? X509SignatureGenerator.CreateForRSA(rsa, RSASignaturePadding.Pkcs1)
            : X509SignatureGenerator.CreateForECDsa((ECDsa)signingKey);
        using X509Certificate2 certificate = request.Create(
            issuer?.Subject ?? subject, signer, Past.AddYears(-1), notAfter ?? DateTimeOffset.UtcNow.AddDays(1),
            RandomNumberGenerator.GetBytes(8));
        return new(subject, certificate.ExportCertificatePem() + "\n", key);
    }

    // Returns why the client refuses the server, or null.
    private async Task<string?> FaultAsync(Issued[] chain, Issued[] trusted, params string[] options)
    {
        try
        {
            Wording.Mentions(await GetAsync(await StartAsync(chain, options), Client(_ca, trusted)), "200 ok");
            return null;
        }
        catch (EtcdConnectionException error)
        {
            return error.Message;
        }
    }

    private async Task<EtcdEndpoint> StartAsync(Issued[] chain, params string[] options)
    {
        string[] intermediates = chain.Length > 1 ? ["-cert_chain", Write("chain", string.Concat(chain[1..].Select(c => c.Pem)))] : [];
        string[] arguments =
        [
            "s_server", "-www", "-accept", "127.0.0.1:0", "-naccept", "1", "-cert", Write("server", chain[0].Pem),
            "-key", Write("key", chain[0].Key.ExportPkcs8PrivateKeyPem()), .. intermediates, .. options,
        ];
        var start = new ProcessStartInfo("openssl", arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        Process server = Process.Start(start)!;
        _servers.Add(server);
        while (await server.StandardOutput.ReadLineAsync(Token) is { } line)
        {
            if (line.Split(' ') is ["ACCEPT", var address])
            {
                return new EtcdEndpoint(new Uri("https://" + address));
            }
        }

        throw new InvalidOperationException(await server.StandardError.ReadToEndAsync(Token));
    }

    private string Write(string name, string text)
    {
        string path = Path.Join(_folder.FullName, name + _servers.Count);
        File.WriteAllText(path, text);
        return path;
    }

    private sealed record Issued(X500DistinguishedName Subject, string Pem, AsymmetricAlgorithm Key);
}
