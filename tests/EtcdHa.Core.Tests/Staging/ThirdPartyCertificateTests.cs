using System.Text;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Documents.Pki;

namespace EtcdHa.Core.Tests.Staging;

/// <summary>
/// Certificates of other tools from public reports, reproduced with openssl. The import accepts what etcd accepts, and refuses the rest.
/// </summary>
[Integration]
[Soak]
public sealed partial class ThirdPartyCertificateTests : IDisposable
{
    private const string CaKeyUsage = "keyUsage=critical,keyCertSign,cRLSign";

    private readonly TemporaryFolder _temporary = new();
    private readonly StagingFolder _staging;
    private readonly EtcdTopology _topology = Make.Topology();

    public ThirdPartyCertificateTests() => _staging = new StagingFolder(_temporary["staging"]);

    // openssl uses the system clock.
    private static DateTimeOffset Now => DateTimeOffset.UtcNow;

    public void Dispose() => _temporary.Dispose();

    [Theory]
    [InlineData("secp256k1", "KeyAlgorithmUnsupported", "secp256k1")]
    [InlineData("brainpoolP256r1", "KeyAlgorithmUnsupported", "brainpoolP256r1")]
    [InlineData("secp224r1", null, "")]
    [InlineData("secp521r1", null, "")]
    public async Task A_CA_on_a_curve_that_Go_does_not_support_is_refused_with_the_curve_name(string curve, string? error, string text)
    {
        string ca = await CreateCaAsync(curve: curve);
        if (error is null)
        {
            Assert.Equal(EtcdChange.Created, Import(ca).Status);
            return;
        }

        EtcdCertificateException refused = Assert.Throws<EtcdCertificateException>(() => Import(ca));
        Assert.Equal(error, refused.ErrorId);
        Assert.Contains(text, refused.Message, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task A_certificate_that_Go_cannot_parse_is_left_out_by_an_import_and_refused_in_the_staging_folder()
    {
        string ca = await CreateCaAsync(curve: "secp256k1");
        string unreadable = await File.ReadAllTextAsync(ca + ".crt", TestContext.Current.CancellationToken);
        await CreateCaAsync();
        await File.AppendAllTextAsync(ca + ".crt", unreadable, TestContext.Current.CancellationToken);

        Import(ca);
        Assert.Single(Pem.Certificates(await File.ReadAllTextAsync(_staging.CaCertificatePath, TestContext.Current.CancellationToken)));
        File.Copy(ca + ".crt", _staging.CaCertificatePath, overwrite: true);
        string message = Assert.Throws<EtcdCertificateException>(() => _staging.Ca.ReadPair(_topology, Now)).Message;

        Assert.Contains("secp256k1", message, StringComparison.OrdinalIgnoreCase);
        Wording.Approve(message, "(?i)secp256k1");
    }

    [Fact]
    public async Task Only_the_certificate_that_matches_the_key_is_taken_from_a_CA_bundle()
    {
        string ca = await CreateCaAsync();
        string other = await File.ReadAllTextAsync(ca + ".crt", TestContext.Current.CancellationToken);
        await CreateCaAsync();
        string own = await File.ReadAllTextAsync(ca + ".crt", TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(ca + ".crt", other + own, TestContext.Current.CancellationToken);

        Import(ca);

        Assert.Equal(own, await File.ReadAllTextAsync(_staging.CaCertificatePath, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task A_key_with_explicit_curve_parameters_is_refused_with_the_command_that_converts_it()
    {
        string ca = await CreateCaAsync();
        await OpenSsl.RunAsync(["ec", "-in", ca + ".key", "-param_enc", "explicit", "-out", ca + ".explicit"]);
        File.Move(ca + ".explicit", ca + ".key", overwrite: true);

        Assert.Contains(
            "-param_enc named_curve", Assert.Throws<EtcdCertificateException>(() => Import(ca)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("serverAuth", false)]
    [InlineData("clientAuth", false)]
    [InlineData("serverAuth,clientAuth", true)]
    [InlineData("anyExtendedKeyUsage", true)]
    public async Task A_CA_with_extended_key_usages_must_allow_server_and_client_authentication(string usages, bool isValid)
    {
        string ca = await CreateCaAsync("extendedKeyUsage=" + usages);
        if (isValid)
        {
            Import(ca);
            return;
        }

        Wording.Approve(Assert.Throws<EtcdCertificateException>(() => Import(ca)).Message);
    }

    [Theory]
    [InlineData("permitted;DNS:corp.example", "DNS infra0, DNS localhost")]
    [InlineData("excluded;IP:0.0.0.0/0.0.0.0", "IP 10.0.0.6, IP 127.0.0.1")]
    [InlineData("excluded;DNS:infra0", "DNS infra0")]
    [InlineData("permitted;IP:10.0.0.0/255.255.255.0", "IP 127.0.0.1, IP ::1")]
    [InlineData("permitted;DNS:infra0,permitted;DNS:localhost", null)]
    [InlineData("excluded;DNS:corp.example", null)]
    public async Task SANs_that_violate_the_name_constraints_of_the_CA_are_reported_before_anything_is_signed(
        string constraints, string? forbidden)
    {
        Import(await CreateCaAsync("nameConstraints=critical," + constraints));
        StagedCertificates certificates = _staging.Certificates(_topology, _topology.Members[0], Now);
        if (forbidden is null)
        {
            await certificates.EnsureAsync(CertificateReplacement.None, TestContext.Current.CancellationToken);
            return;
        }

        EtcdCertificateException error = await Assert.ThrowsAsync<EtcdCertificateException>(
            () => certificates.EnsureAsync(CertificateReplacement.None, TestContext.Current.CancellationToken));
        Assert.Equal("CertificateNamesForbidden", error.ErrorId);
        Assert.Contains(forbidden, error.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_staging.CertificatesFolder(_topology.Members[0])));
    }

    [Theory]
    [InlineData("excluded;RID:1.2.3.4")]
    [InlineData("excluded;DNS:foo.")]
    public async Task Name_constraints_that_Go_does_not_support_or_cannot_parse_are_refused(string constraints)
    {
        string ca = await CreateCaAsync("nameConstraints=critical," + constraints);

        Assert.Throws<EtcdCertificateException>(() => Import(ca));
    }

    [Theory]
    [InlineData("subjectKeyIdentifier=critical,hash", "2.5.29.14")]
    [InlineData("tlsfeature=critical,status_request", "1.3.6.1.5.5.7.1.24")]
    public async Task A_CA_with_a_critical_extension_that_etcd_rejects_is_refused(string extension, string identifier)
    {
        string ca = await CreateCaAsync(extension);

        string message = Assert.Throws<EtcdCertificateException>(() => Import(ca)).Message;
        Wording.Mentions(message, identifier);
        Wording.Approve(message);
    }

    [Fact]
    public async Task A_CA_with_a_negative_serial_number_is_not_imported_and_not_installed_but_serves_an_existing_cluster()
    {
        string ca = await CreateCaAsync();
        string negative = OddCertificate.Of(File.ReadAllText(ca + ".crt"), File.ReadAllText(ca + ".key"));
        Import(ca);
        string staged = File.ReadAllText(_staging.CaCertificatePath);
        File.WriteAllText(ca + ".crt", negative);

        EtcdCertificateException refused =
            Assert.Throws<EtcdCertificateException>(() => _staging.Ca.Import(ca + ".crt", ca + ".key", Now, force: true));
        Wording.Approve(refused.Message);
        Assert.Equal(("CertificateUnsupported", staged), (refused.ErrorId, File.ReadAllText(_staging.CaCertificatePath)));

        File.WriteAllText(_staging.CaCertificatePath, negative);
        Assert.Equal("CertificateUnsupported", Assert.Throws<EtcdCertificateException>(() => Missing(_topology)).ErrorId);
        Assert.NotEmpty(Missing(_topology with { ClusterId = "beef" }));

        IReadOnlyList<string> Missing(EtcdTopology topology) => _staging.Certificates(topology, topology.Members[0], Now).ToIssue();
    }

    [Fact]
    public async Task The_key_of_a_staged_CA_with_a_negative_serial_number_can_be_imported()
    {
        string ca = await CreateCaAsync();
        Import(ca);
        File.Delete(_staging.CaKeyPath);
        File.WriteAllText(_staging.CaCertificatePath, OddCertificate.Of(File.ReadAllText(ca + ".crt"), File.ReadAllText(ca + ".key")));

        _staging.Ca.Import(_staging.CaCertificatePath, ca + ".key", Now, force: false);

        Assert.True(File.Exists(_staging.CaKeyPath));
    }

    [Fact]
    public async Task A_leaf_with_a_negative_serial_number_is_refused_and_not_staged()
    {
        string ca = await CreateCaAsync();
        Action import = await SignedAsync(ca, KubeadmCertificates.ServerName, "-copy_extensions", "copy");
        string signed = _temporary["signed.crt"];
        File.WriteAllText(signed, OddCertificate.Of(File.ReadAllText(signed), File.ReadAllText(ca + ".key")));

        Wording.Mentions(Assert.Throws<EtcdCertificateException>(import).Message, "negative serial number");
        Assert.False(File.Exists(_staging.CertificatePath(_topology.Members[0], KubeadmCertificates.ServerName)));
    }

    [Fact]
    public async Task A_leaf_with_a_critical_extension_that_etcd_does_not_know_is_refused()
    {
        string ca = await CreateCaAsync();
        await File.WriteAllTextAsync(_temporary["ext"], "1.2.3.4=critical,ASN1:UTF8String:x", TestContext.Current.CancellationToken);

        Action import = await SignedAsync(ca, KubeadmCertificates.ServerName, "-copy_extensions", "copy", "-extfile", _temporary["ext"]);

        Wording.Approve(Assert.Throws<EtcdCertificateException>(import).Message);
    }

    [Theory]
    [InlineData("sha256", "32", true)]
    [InlineData("sha512", "64", true)]
    [InlineData("sha256", "20", false)]
    public async Task An_RSASSA_PSS_signature_is_accepted_where_Go_accepts_it(string hash, string salt, bool isValid)
    {
        string ca = await CreateCaAsync(curve: null);
        Action import = await SignedAsync(
            ca, KubeadmCertificates.ServerName, "-copy_extensions", "copy", "-" + hash, "-sigopt", "rsa_padding_mode:pss",
            "-sigopt", "rsa_pss_saltlen:" + salt);
        if (isValid)
        {
            import();
            return;
        }

        Wording.Approve(Assert.Throws<EtcdCertificateException>(import).Message);
    }

    [Theory]
    [InlineData(KubeadmCertificates.HealthcheckClientName, "subjectAltName=DNS:kube-etcd-healthcheck-client\nextendedKeyUsage=clientAuth")]
    [InlineData(KubeadmCertificates.ApiServerClientName, "extendedKeyUsage=serverAuth,clientAuth")]
    [InlineData(
        KubeadmCertificates.ServerName,
        "subjectAltName=DNS:infra0,DNS:localhost,IP:10.0.0.6,IP:127.0.0.1,IP:::1,DNS:infra0.corp.example\n"
            + "extendedKeyUsage=serverAuth,clientAuth")]
    public async Task Extra_SANs_or_usages_cause_a_warning(string name, string extensions)
    {
        string ca = await CreateCaAsync();
        await File.WriteAllTextAsync(_temporary["ext"], extensions, TestContext.Current.CancellationToken);
        List<string> warnings = [];

        (await SignedAsync(ca, name, warnings, "-extfile", _temporary["ext"]))();

        Wording.Approve(Assert.Single(warnings));
    }

    [Theory]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public async Task PEM_in_UTF_16_is_read(string encoding)
    {
        string ca = await CreateCaAsync();
        foreach (string file in (string[])[ca + ".crt", ca + ".key"])
        {
            File.WriteAllText(file, File.ReadAllText(file), Encoding.GetEncoding(encoding));
        }

        Assert.Equal(EtcdChange.Created, Import(ca).Status);
    }

    [Fact]
    public async Task An_empty_certificate_file_is_refused()
    {
        string ca = await CreateCaAsync();
        File.WriteAllText(ca + ".crt", "");

        Assert.Equal("CertificateUnreadable", Assert.Throws<EtcdCertificateException>(() => Import(ca)).ErrorId);
    }

    private EtcdCertificateAuthority Import(string ca) => _staging.Ca.Import(ca + ".crt", ca + ".key", Now, force: false);

    /// <returns>The path of its files, without extension.</returns>
    private async Task<string> CreateCaAsync(string? extension = null, string? curve = "prime256v1")
    {
        await OpenSsl.RequireAsync();
        string path = _temporary["ca"];
        string[] key = curve is null
            ? ["genrsa", "-out", path + ".key", "2048"]
            : ["ecparam", "-name", curve, "-genkey", "-noout", "-out", path + ".key"];
        await OpenSsl.RunAsync(key);
        string[] more = extension is null ? [] : ["-addext", extension];
        string? output = await OpenSsl.RunAsync(
            [
                "req", "-x509", "-new", "-key", path + ".key", "-subj", "/CN=ca", "-days", "3650",
                "-addext", CaKeyUsage, .. more, "-out", path + ".crt",
            ]);
        Assert.True(File.Exists(path + ".crt"), output);
        return path;
    }

    private Task<Action> SignedAsync(string ca, string name, params string[] options) => SignedAsync(ca, name, [], options);

    private async Task<Action> SignedAsync(string ca, string name, List<string> warnings, params string[] options)
    {
        _staging.Ca.Import(ca + ".crt", null, Now, force: false);
        EtcdMember member = _topology.Members[0];
        IReadOnlyList<EtcdCertificateRequest> requests =
            await _staging.Requests(_topology, member).EnsureAsync(CertificateReplacement.None, TestContext.Current.CancellationToken);
        string request = requests.Single(r => r.Name == name).Path;
        string signed = _temporary["signed.crt"];
        string? output = await OpenSsl.RunAsync(
            [
                "x509", "-req", "-in", request, "-CA", ca + ".crt", "-CAkey", ca + ".key", "-set_serial", "1001",
                "-days", "365", .. options, "-out", signed,
            ]);
        Assert.True(File.Exists(signed), output);
        return () =>
        {
            var certificates = new SignedCertificates(_staging, _topology, signed, Now);
            Assert.Single(certificates.Import([member], force: false));
            warnings.AddRange(certificates.Warnings);
        };
    }
}
