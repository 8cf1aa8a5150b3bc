using System.Text;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Cluster.Etcd;
using EtcdHa.Core.Tests.Documents.Pki;

namespace EtcdHa.Core.Tests.Staging;

// Tries each kind of certificate with a real etcd and etcdctl. The import must refuse exactly those that they refuse. The texts are Go's.
public sealed partial class ThirdPartyCertificateTests
{
    private const string Accepted = GoHandshake.Accepted;
    private const string UnknownCurve = "elliptic curve";
    private const string Unhandled = "unhandled critical extension";
    private const string WrongUsage = "incompatible key usage";
    private const string WrongName = "not authorized to sign for this name";
    private const string WrongSignature = "signed by unknown authority";

    private readonly string _address = $"127.{Random.Shared.Next(16, 250)}.{Random.Shared.Next(0, 250)}.200";

    [Fact]
    public async Task Import_and_etcd_accept_an_intermediate_CA_without_its_root_and_with_a_path_length_of_0()
    {
        string ca = await CreateCaAsync();
        string below = _temporary["intermediate"];
        await OpenSsl.RunAsync(
            "req", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", below + ".key", "-subj", "/CN=below",
            "-CA", ca + ".crt", "-CAkey", ca + ".key", "-addext", "basicConstraints=critical,CA:TRUE,pathlen:0", "-out", below + ".crt");

        await RequireVerdictAsync(Accepted, below);
    }

    [Theory]
    [InlineData("secp256k1", UnknownCurve)]
    [InlineData("brainpoolP256r1", UnknownCurve)]
    [InlineData("secp224r1", Accepted)]
    [InlineData("secp521r1", Accepted)]
    public async Task Import_and_etcd_accept_the_same_CA_curves(string curve, string verdict)
        => await RequireVerdictAsync(verdict, await CreateCaAsync(curve: curve));

    [Theory]
    [InlineData("secp256k1", UnknownCurve)]
    [InlineData("prime256v1", Accepted)]
    public async Task The_staging_folder_and_etcd_accept_the_same_extra_certificates_in_a_CA_bundle(string curve, string verdict)
    {
        string other = File.ReadAllText(await CreateCaAsync(curve: curve) + ".crt");
        string ca = await CreateCaAsync();
        File.AppendAllText(ca + ".crt", other);

        await RequireVerdictAsync(verdict, ca, isCopiedByHand: true);
    }

    [Fact]
    public async Task Import_and_etcd_refuse_a_curve_with_explicit_parameters()
    {
        await OpenSsl.RequireAsync();
        string ca = _temporary["explicit"];
        await OpenSsl.RunAsync("ecparam", "-name", "prime256v1", "-param_enc", "explicit", "-genkey", "-noout", "-out", ca + ".key");
        await OpenSsl.RunAsync("req", "-x509", "-key", ca + ".key", "-subj", "/CN=ca", "-out", ca + ".crt");

        await RequireVerdictAsync("ECDSA parameters", ca);
    }

    [Theory]
    [InlineData("extendedKeyUsage=serverAuth", WrongUsage)]
    [InlineData("extendedKeyUsage=clientAuth", WrongUsage)]
    [InlineData("extendedKeyUsage=serverAuth,clientAuth", Accepted)]
    [InlineData("extendedKeyUsage=anyExtendedKeyUsage", Accepted)]
    [InlineData("nameConstraints=critical,permitted;DNS:corp.example", WrongName)]
    [InlineData("nameConstraints=critical,excluded;IP:0.0.0.0/0.0.0.0", WrongName)]
    [InlineData("nameConstraints=critical,excluded;DNS:infra0", WrongName)]
    [InlineData("nameConstraints=critical,permitted;IP:127.0.0.0/255.0.0.0", WrongName)]
    [InlineData("nameConstraints=critical,permitted;DNS:infra0,permitted;DNS:localhost", Accepted)]
    [InlineData("nameConstraints=critical,excluded;DNS:corp.example", Accepted)]
    [InlineData("nameConstraints=critical,excluded;RID:1.2.3.4", Unhandled)]
    [InlineData("nameConstraints=critical,excluded;DNS:foo.", "failed to parse dnsName constraint")]
    [InlineData("tlsfeature=critical,status_request", Unhandled)]
    [InlineData("basicConstraints=critical,CA:FALSE", WrongSignature)]
    public async Task Import_and_etcd_accept_the_same_CA_extensions(string extension, string verdict)
        => await RequireVerdictAsync(verdict, await CreateCaAsync(extension));

    [Theory]
    [InlineData("-sha256 -sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:32", Accepted)]
    [InlineData("-sha512 -sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:64", Accepted)]
    [InlineData("-sha256 -sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:20", WrongSignature)]
    [InlineData("-sha1", WrongSignature)]
    public async Task Import_and_etcd_accept_the_same_signature_algorithms(string options, string verdict)
        => await RequireVerdictAsync(verdict, await CreateCaAsync(curve: null), options.Split(' '));

    [Theory]
    [InlineData("subjectAltName=DNS:infra0,DNS:localhost,IP:{0},IP:127.0.0.1,IP:::1,DNS:infra0.corp.example", Accepted)]
    [InlineData("subjectAltName=DNS:infra0,DNS:localhost,IP:127.0.0.1,IP:::1", "certificate is valid for")]
    [InlineData("extendedKeyUsage=serverAuth,clientAuth,codeSigning", Accepted)]
    [InlineData("extendedKeyUsage=serverAuth", WrongUsage)]
    [InlineData("1.2.3.4=ASN1:UTF8String:x", Accepted)]
    [InlineData("1.2.3.4=critical,ASN1:UTF8String:x", Unhandled)]
    public async Task Import_and_etcd_accept_the_same_leaf_extensions(string extension, string verdict)
    {
        File.WriteAllText(_temporary["ext"], extension.Replace("{0}", _address, StringComparison.Ordinal));

        await RequireVerdictAsync(verdict, await CreateCaAsync(), ["-extfile", _temporary["ext"]]);
    }

    [Fact]
    public async Task Etcd_accepts_certificates_that_were_imported_from_UTF_16()
        => await RequireVerdictAsync(Accepted, await CreateCaAsync(), encoding: Encoding.Unicode);

    // etcd gets the staged files if the import accepted them, and the original files otherwise.
    private async Task RequireVerdictAsync(
        string verdict, string ca, string[]? signing = null, Encoding? encoding = null, bool isCopiedByHand = false)
    {
        const string Server = KubeadmCertificates.ServerName;
        var member = new EtcdMember("infra0", _address);
        EtcdTopology topology = Make.Topology(members: [member]) with { EncryptionAlgorithm = EtcdKeyAlgorithm.EcdsaP256 };
        await _staging.Requests(topology, member).EnsureAsync(CertificateReplacement.None, TestContext.Current.CancellationToken);
        string caFile = ca + ".crt";
        string leaf = _temporary["leaf.crt"];
        await OpenSsl.RunAsync(
        [
            "x509", "-req", "-in", _staging.RequestPath(member, Server), "-CA", caFile, "-CAkey", ca + ".key",
            "-copy_extensions", "copy", .. signing ?? [], "-out", leaf,
        ]);
        foreach (string file in (string[])[caFile, leaf])
        {
            File.WriteAllText(file, File.ReadAllText(file), encoding ?? Encoding.ASCII);
        }

        Exception? refusal = Record.Exception(() =>
        {
            if (isCopiedByHand)
            {
                _staging.Files.WriteText(_staging.CaCertificatePath, File.ReadAllText(caFile));
            }
            else
            {
                _staging.Ca.Import(caFile, null, Now, force: false);
            }

            Assert.Single(new SignedCertificates(_staging, topology, leaf, Now).Import([member], force: false));
            caFile = _staging.CaCertificatePath;
            leaf = _staging.HostFilePath(member, Server + ".crt");
        });
        string key = _staging.HostFilePath(member, Server + ".key");
        string output = await GoHandshake.VerdictAsync(_address, caFile, leaf, key, _temporary["etcd"]);

        Assert.True(output.Contains(verdict, StringComparison.Ordinal), output);
        Assert.True(verdict == Accepted ? refusal is null : refusal is EtcdCertificateException, refusal?.ToString() ?? "It was imported.");
    }
}
