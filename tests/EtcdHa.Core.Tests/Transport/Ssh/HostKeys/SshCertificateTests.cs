using System.Globalization;
using System.Text;
using EtcdHa.Core.Transport.Ssh.HostKeys;
using EtcdHa.Core.Transport.Ssh.Login;
using FsCheck;
using FsCheck.Fluent;

namespace EtcdHa.Core.Tests.Transport.Ssh.HostKeys;

/// <summary>Parsing intact and damaged certificates and key files from ssh-keygen.</summary>
[Integration]
public sealed class SshCertificateTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("etcdha-cert-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("ed25519", "ssh-ed25519-cert-v01@openssh.com")]
    [InlineData("ecdsa", "ecdsa-sha2-nistp256-cert-v01@openssh.com")]
    [InlineData("rsa", "ssh-rsa-cert-v01@openssh.com")]
    public void The_parsed_fields_match_the_ssh_keygen_arguments(string type, string algorithm)
    {
        SshCertificate certificate = Make(
            type, "-I", "the id", "-z", "42", "-n", "root,ubuntu", "-V", "20240102030405Z:20250102030405Z",
            "-O", "force-command=/bin/true", "-O", "source-address=10.0.0.0/8");

        Assert.Equal(
            (algorithm, 42UL, SshCertificateKind.User, "the id"),
            (certificate.Type, certificate.Serial, certificate.Kind, certificate.KeyId));
        Assert.Equal(["root", "ubuntu"], certificate.Principals);
        Assert.Equal(["force-command", "source-address"], certificate.CriticalOptions);
        Assert.Equal(TestKeys.Fingerprint(Path.Combine(_folder.FullName, "key.pub")), certificate.Key.Fingerprint);
        Assert.Equal(TestKeys.Fingerprint(Path.Combine(_folder.FullName, "ca.pub")), certificate.Ca.Fingerprint);
    }

    [Theory]
    [InlineData("2024-01-02T03:04:04Z", -1)]
    [InlineData("2024-01-02T03:04:05Z", 0)]
    [InlineData("2025-01-02T03:04:04Z", 0)]
    [InlineData("2025-01-02T03:04:05Z", 1)]
    [InlineData("1960-01-01T00:00:00Z", -1)]
    public void The_validity_period_includes_its_start_and_excludes_its_end(string time, int side)
    {
        // The times are set afterwards, because ssh-keygen 9.2 interprets them as local time.
        SshCertificate certificate = Make("ed25519", "-I", "x", "-n", "root") with
        {
            ValidAfter = Seconds("2024-01-02T03:04:05Z"),
            ValidBefore = Seconds("2025-01-02T03:04:05Z"),
        };

        Assert.Equal(side, Math.Sign(certificate.CompareTo(DateTimeOffset.Parse(time, CultureInfo.InvariantCulture))));
        Assert.Equal("2025-01-02 03:04:05Z", SshCertificate.Time(certificate.ValidBefore));
    }

    [Fact]
    public void A_certificate_without_dates_is_always_valid()
    {
        SshCertificate certificate = Make("ed25519", "-I", "x", "-n", "root", "-V", "always:forever");

        Assert.Equal(0, certificate.CompareTo(DateTimeOffset.MaxValue));
        Assert.Equal(0, certificate.CompareTo(DateTimeOffset.UnixEpoch));
        Assert.Equal("forever", SshCertificate.Time(certificate.ValidBefore));
    }

    [Theory]
    [InlineData("ed25519")]
    [InlineData("rsa")]
    public void A_truncated_certificate_is_refused_and_damaged_bytes_cause_no_exception(string type)
    {
        byte[] blob = Make(type, "-I", "id", "-n", "a,b", "-O", "force-command=x").Blob.ToArray();
        Random random = new(20261126);

        Assert.All(Enumerable.Range(0, blob.Length), length => Assert.Null(SshCertificate.FromBlob(blob.AsSpan(0, length))));
        Assert.Null(SshCertificate.FromBlob([.. blob, 0]));
        for (int i = 0; i < 3000; i++)
        {
            byte[] damaged = [.. blob];
            for (int changes = 1 + random.Next(4); changes > 0; changes--)
            {
                damaged[random.Next(damaged.Length)] = (byte)random.Next(256);
            }

            _ = SshCertificate.FromBlob(damaged)?.CompareTo(DateTimeOffset.UtcNow);
        }
    }

    [Fact]
    public void Any_text_is_read_as_a_key_file_or_reported_as_a_problem()
    {
        TestSshd.Run(TestKeys.Keygen, "-q", "-t", "ed25519", "-N", "", "-f", Path.Combine(_folder.FullName, "key"));
        string key = File.ReadAllText(Path.Combine(_folder.FullName, "key"));
        string publicKey = File.ReadAllText(Path.Combine(_folder.FullName, "key.pub"));
        string path = Path.Combine(_folder.FullName, "any");
        string[] pieces =
        [
            key[..60], key[60..200], key[200..], publicKey, publicKey[..30],
            "-----BEGIN OPENSSH PRIVATE KEY-----\n", "-----END OPENSSH PRIVATE KEY-----\n", "-----BEGIN RSA PRIVATE KEY-----\n",
            "-----BEGIN ENCRYPTED PRIVATE KEY-----\n",
            "-----END RSA PRIVATE KEY-----\n", "Proc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\n", "PuTTY-User-Key-File-2: ssh-rsa\n",
            "b3BlbnNzaC1rZXktdjEA", "AAAA", "====", "\n", " ", "\0", "é", "ssh-ed25519 ",
        ];
        Gen<string> texts = Gen.Elements(pieces).ListOf().Select(string.Concat);
        Prop.ForAll(texts.ToArbitrary(), text =>
        {
            byte[] content = Encoding.UTF8.GetBytes(text);
            _ = SshKeyFileText.Refusal(content);
            _ = SshKeyFileText.PublicKey(content);
            _ = SshKeyFileText.EmbeddedPublicKey(content);
            File.WriteAllBytes(path, content);
            SshIdentityFile file = SshKeyFiles.Read(path);
            return file.CanSign || file.IsEncrypted || file.Problem is not null;
        }).Check(FsCheck.Config.QuickThrowOnFailure.WithMaxTest(500).WithReplay(20261126UL, 3UL));
    }

    private static ulong Seconds(string time)
        => (ulong)DateTimeOffset.Parse(time, CultureInfo.InvariantCulture).ToUnixTimeSeconds();

    private SshCertificate Make(string type, params string[] options)
    {
        Assert.SkipUnless(File.Exists(TestKeys.Keygen), "ssh-keygen is not installed");
        string key = Path.Combine(_folder.FullName, "key");
        string ca = Path.Combine(_folder.FullName, "ca");
        TestSshd.Run(TestKeys.Keygen, "-q", "-t", "ed25519", "-N", "", "-f", ca);
        TestSshd.Run(TestKeys.Keygen, "-q", "-t", type, "-N", "", "-f", key);
        string output = TestSshd.Run(TestKeys.Keygen, ["-q", "-s", ca, .. options, key + ".pub"]);
        Assert.True(File.Exists(key + "-cert.pub"), output);
        return SshKeyFiles.ReadCertificate(key + "-cert.pub");
    }
}
