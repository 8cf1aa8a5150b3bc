using System.Net;
using System.Text;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Documents.Pki;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.OpenSsl;
using Org.BouncyCastle.Pkcs;
using Org.BouncyCastle.Security;
using Org.BouncyCastle.X509;
using static EtcdHa.Core.Tests.Documents.Pki.CompanyCa;

namespace EtcdHa.Core.Tests.Staging;

/// <summary>The file formats of Windows, written by openssl. Each has the chain, of which only etcd's own CA may be trusted.</summary>
[Integration]
public sealed class FileFormatTests : IDisposable
{
    private const string Pfx = "pkcs12 -export -inkey @own.key -in @chain.crt";
    private const string TripleDes = "-keypbe PBE-SHA1-3DES -certpbe PBE-SHA1-3DES -macalg sha1";
    private const string Aes = "-keypbe AES-256-CBC -certpbe AES-256-CBC";
    private const string Pkcs7 = "crl2pkcs7 -nocrl -certfile @chain.crt";

    private readonly TemporaryFolder _temporary = new();
    private readonly StagingFolder _staging;

    public FileFormatTests()
    {
        _staging = new(_temporary["staging"]);
        File.WriteAllText(_temporary["chain.crt"], Root.Pem + Own.Pem + Issuing.Pem);
        File.WriteAllText(_temporary["own.crt"], Own.Pem);
        File.WriteAllText(_temporary["own.key"], Own.Key);
    }

    public void Dispose() => _temporary.Dispose();

    [Theory]
    [InlineData(Aes, "secret")]
    [InlineData(Aes, "")]
    [InlineData(Aes, "Schlüssel€")]
    [InlineData(TripleDes, "secret")]
    [InlineData(TripleDes, "")]
    [InlineData(TripleDes, "Schlüssel€")]
    [InlineData("-legacy -LMK -CSP Microsoft -name le-1", "secret")]
    [InlineData("-keypbe NONE -certpbe NONE -nomac", "")]
    public async Task A_pfx_file_gives_the_CA_and_its_key_and_the_chain_is_left_out(string encryption, string passphrase)
    {
        IReadOnlyList<string> warnings = Import(await MakeAsync($"{Pfx} {encryption} -passout pass:{passphrase}"), null, passphrase);

        RequireOwn(hasKey: true);
        Wording.Mentions(warnings[0], "left out", Root.Subject, Issuing.Subject);
    }

    [Theory]
    [InlineData("-----END CERTIFICATE-----", "")]
    [InlineData("\nMI", "\n!I")]
    [InlineData(" CERTIFICATE", " TRUSTED CERTIFICATE")]
    public void A_chain_whose_lowest_certificate_is_unreadable_is_refused_instead_of_trusting_its_issuer(string good, string bad)
    {
        File.WriteAllText(_temporary["damaged.crt"], Root.Pem + Issuing.Pem + Own.Pem.Replace(good, bad, StringComparison.Ordinal));

        EtcdHaException error = Assert.ThrowsAny<EtcdHaException>(() => Import(_temporary["damaged.crt"], null, ""));

        Assert.Equal(EtcdError.CertificateFileInvalid, error.Id);
    }

    [Fact]
    public void Concatenated_DER_files_give_the_lowest_CA()
    {
        File.WriteAllBytes(_temporary["chain.der"], [.. Pem.Certificates(Root.Pem + Issuing.Pem + Own.Pem).SelectMany(der => der)]);

        Import(_temporary["chain.der"], null, "");

        RequireOwn(hasKey: false);
    }

    [Theory]
    [InlineData(Pkcs7)]
    [InlineData(Pkcs7 + " -outform DER")]
    [InlineData("x509 -in @own.crt -outform DER")]
    [InlineData("pkcs12 -export -nokeys -in @chain.crt -passout pass:")]
    public async Task A_file_without_a_key_gives_the_lowest_CA(string command)
    {
        Import(await MakeAsync(command), null);

        RequireOwn(hasKey: false);
    }

    [Theory]
    [InlineData("utf-8", true, "CERTIFICATE")]
    [InlineData("utf-16", true, "PKCS7")]
    [InlineData("utf-16", true, "CERTIFICATE")]
    [InlineData("utf-16BE", true, "PKCS #7 SIGNED DATA")]
    [InlineData("utf-8", true, null)]
    public async Task A_chain_in_Base64_is_read_with_CRLF_in_any_encoding_and_with_any_label(string name, bool hasMark, string? label)
    {
        string path = await MakeAsync(Pkcs7 + " -outform DER");
        string text = Convert.ToBase64String(File.ReadAllBytes(path), Base64FormattingOptions.InsertLineBreaks) + "\r\n";
        text = label is null ? text : $"-----BEGIN {label}-----\r\n{text}-----END {label}-----\r\n";
        File.WriteAllBytes(path, Encoding.GetEncoding(name).GetBytes((hasMark ? "\uFEFF" : "") + text));

        Import(path, _temporary["own.key"]);

        RequireOwn(hasKey: true);
    }

    [Theory]
    [InlineData("ec -in @own.key -outform DER")]
    [InlineData("pkcs8 -topk8 -nocrypt -in @own.key -outform DER")]
    [InlineData("pkcs8 -topk8 -in @own.key -passout pass:secret")]
    [InlineData("pkcs8 -topk8 -in @own.key -passout pass:secret -outform DER")]
    [InlineData("ec -in @own.key -aes256 -passout pass:secret")]
    [InlineData(Pfx + " -passout pass:secret")]
    public async Task A_key_file_is_read_in_any_format(string command)
    {
        Import(_temporary["chain.crt"], await MakeAsync(command), "secret");

        RequireOwn(hasKey: true);
    }

    [Theory]
    [InlineData(Pfx + " " + Aes, null, "needs a passphrase")]
    [InlineData(Pfx + " " + TripleDes, "guess", "passphrase is wrong")]
    [InlineData(Pfx + " -certpbe NONE", null, "needs a passphrase")]
    [InlineData("ec -in @own.key -aes256", "guess", "passphrase is wrong")]
    public async Task An_encrypted_file_is_refused_without_its_passphrase(string command, string? passphrase, string reason)
    {
        string path = await MakeAsync(command + " -passout pass:secret");

        EtcdCertificateException error = Assert.Throws<EtcdCertificateException>(() => Import(path, null, passphrase));

        Assert.Equal("CertificateFileEncrypted", error.ErrorId);
        Wording.Mentions(error.Message + error.RecommendedAction, reason, "-Passphrase");
        Assert.False(Directory.Exists(_staging.Path));
    }

    [Theory]
    [InlineData(Pfx + " -keypbe NONE -certpbe NONE -nomac -passout pass:")]
    [InlineData(Pfx + " -iter 1 -passout pass:")]
    [InlineData(Pkcs7 + " -outform DER")]
    public async Task A_damaged_file_never_causes_an_untyped_error(string command)
    {
        byte[] intact = File.ReadAllBytes(await MakeAsync(command));
        Assert.Throws<EtcdCertificateException>(() => new OperatorFiles().Parse(intact[..^9], "truncated"));

        for (int i = 0; i < intact.Length; i++)
        {
            byte[] damaged = [.. intact];
            damaged[i] ^= (byte)(1 << (i % 8));
            PkiFile.Read(damaged, []).Dispose();
        }
    }

    [Fact]
    public void Of_several_keys_in_a_pfx_file_only_a_certificate_file_chooses_one()
    {
        Pkcs12Store store = new Pkcs12StoreBuilder().Build();
        foreach (CompanyCa ca in (CompanyCa[])[Laptops, Own])
        {
            using var reader = new PemReader(new StringReader(ca.Key));
            var certificate = new X509Certificate(Pem.Certificates(ca.Pem)[0]);
            store.SetKeyEntry(ca.Subject, new(((AsymmetricCipherKeyPair)reader.ReadObject()).Private), [new(certificate)]);
        }

        string path = _temporary["backup.p12"];
        using (FileStream file = File.Create(path))
        {
            store.Save(file, [], new SecureRandom());
        }

        Assert.Equal("CaAmbiguous", Assert.Throws<EtcdCertificateException>(() => Import(path, null)).ErrorId);
        Import(_temporary["own.crt"], path);
        RequireOwn(hasKey: true);
    }

    [Fact]
    public async Task A_signed_certificate_is_taken_from_a_p7b_file_without_its_chain()
    {
        EtcdTopology topology = Make.Topology();
        EtcdMember member = topology.Members[0];
        _staging.Ca.Import(_temporary["own.crt"], null, Make.Now, force: false);
        await _staging.Requests(topology, member).EnsureAsync(CertificateReplacement.None, TestContext.Current.CancellationToken);
        string request = Path.GetRelativePath(_temporary.Path, _staging.RequestPath(member, KubeadmCertificates.PeerName));
        File.Move(
            await MakeAsync($"x509 -req -in @{request} -CA @own.crt -CAkey @own.key -copy_extensions copy"), _temporary["peer.crt"]);
        string chain = await MakeAsync(Pkcs7 + " -certfile @peer.crt -outform DER");
        var signed = new SignedCertificates(_staging, topology, chain, DateTimeOffset.UtcNow);

        EtcdMemberCertificate staged = Assert.Single(signed.Import([member], force: false));

        Assert.Equal(File.ReadAllText(_temporary["peer.crt"]), File.ReadAllText(staged.Path));
        Assert.Equal(Own.Pem, File.ReadAllText(_staging.CertificatePath(member, KubeadmCertificates.CaName)));
        Assert.Equal([Issuing.Subject, Root.Subject], signed.LeftOut.Select(ca => ca.Subject).Order());
    }

    [Fact]
    public async Task A_pfx_file_serves_as_a_client_certificate_and_a_p7b_file_as_a_recipient()
    {
        string pfx = await MakeAsync(Pfx + " -passout pass:");
        EtcdTopology topology = Make.Topology();

        Assert.Equal(Own.Subject, ClientCertificateFiles.Read(
            _staging.Path, topology, topology.Members[0], EtcdClientIdentity.Healthcheck, _temporary["own.crt"], pfx).Chain[0]
            .SubjectDN.ToString());
        Assert.Equal(Own.Pem, OperatorFiles.ReadRecipient(await MakeAsync(Pkcs7)));
    }

    // A word that starts with @ is a file in the temporary folder.
    private async Task<string> MakeAsync(string command)
    {
        await OpenSsl.RequireAsync();
        string path = _temporary["made"];
        IEnumerable<string> words = command.Split(' ').Select(word => word.StartsWith('@') ? _temporary[word[1..]] : word);
        string? output = await OpenSsl.RunAsync([.. words, "-out", path]);
        Assert.SkipWhen(output!.Contains("provider", StringComparison.Ordinal), "openssl lacks the legacy algorithms.");
        Assert.True(File.Exists(path), output);
        return path;
    }

    private IReadOnlyList<string> Import(string path, string? keyPath, string? passphrase = null)
    {
        using SuppliedCa supplied = SuppliedCa.Read(
            path, keyPath, passphrase: string.IsNullOrEmpty(passphrase) ? null : new NetworkCredential("", passphrase).SecurePassword);
        StagedCa ca = _staging.Ca;
        ca.Import(supplied, Make.Now, force: false);
        return ca.ImportWarnings;
    }

    private void RequireOwn(bool hasKey)
    {
        Assert.Equal(Own.Pem, File.ReadAllText(_staging.CaCertificatePath));
        Assert.Equal(hasKey ? Own.Key + "\n" : null, _staging.Files.ReadText(_staging.CaKeyPath));
    }
}
