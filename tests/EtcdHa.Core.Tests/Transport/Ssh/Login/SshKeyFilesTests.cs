using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Transport.Ssh.Login;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Pkcs;

namespace EtcdHa.Core.Tests.Transport.Ssh.Login;

public sealed class SshKeyFilesTests : IDisposable
{
    // The first test vector of RFC 8032, 7.1.
    private static readonly byte[] Seed = Convert.FromHexString("9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60");
    private static readonly byte[] PublicKey = Convert.FromHexString("d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a");

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void An_Ed25519_key_in_PKCS8_format_has_its_own_public_key()
    {
        // The prefix is that of "openssl genpkey -algorithm ed25519".
        string path = Write("PRIVATE KEY", [.. Convert.FromHexString("302e020100300506032b657004220420"), .. Seed]);

        Assert.Equal(PublicKey, SshKeyFiles.Read(path).PublicKey!.Blob[^32..].ToArray());
    }

    [Fact]
    public void An_encrypted_Ed25519_key_in_PKCS8_format_has_its_own_public_key()
    {
        byte[] encrypted = EncryptedPrivateKeyInfoFactory.CreateEncryptedPrivateKeyInfo(
            "PBEWithSHAAnd3-KeyTripleDES-CBC", "secret".ToCharArray(), new byte[8], 10, new Ed25519PrivateKeyParameters(Seed)).GetEncoded();
        string path = Write("ENCRYPTED PRIVATE KEY", encrypted);

        Assert.Equal(PublicKey, SshKeyFiles.Decrypt(path, TestKeys.Secret("secret")).PublicKey!.Blob[^32..].ToArray());
        Assert.Equal("SshPassphraseIncorrect", SshKeyFiles.Decrypt(path, TestKeys.Secret("wrong")).Problem?.ErrorId);
    }

    // The layout is that of OpenSSH's PROTOCOL.key. Only the unencrypted start of the file decides.
    [Theory]
    [InlineData("ssh-mldsa44-ed25519", "none")]
    [InlineData("ssh-mldsa87-p384", "aes256-ctr")]
    public void An_ML_DSA_key_is_refused_by_name(string type, string cipher)
    {
        byte[] blob = [.. Field(type), .. Field("public key")];
        string path = Write(
            "OPENSSH PRIVATE KEY",
            [.. "openssh-key-v1\0"u8, .. Field(cipher), .. Field("none"), .. Field(""), 0, 0, 0, 1, 0, 0, 0, (byte)blob.Length, .. blob]);

        EtcdSshAuthenticationException? problem = SshKeyFiles.Read(path).Problem;

        Assert.Equal("SshIdentityFileMLDsa", problem?.ErrorId);
        Wording.Mentions(problem!.Message, "ML-DSA");

        static byte[] Field(string text) => [0, 0, 0, (byte)text.Length, .. Encoding.ASCII.GetBytes(text)];
    }

    [Fact]
    public void An_ML_DSA_key_in_PKCS8_format_is_refused_by_name()
    {
        byte[] key = PrivateKeyInfoFactory.CreatePrivateKeyInfo(MLDsaPrivateKeyParameters.FromSeed(MLDsaParameters.ml_dsa_65, Seed))
            .GetEncoded();

        Assert.Equal("SshIdentityFileMLDsa", SshKeyFiles.Read(Write("PRIVATE KEY", key)).Problem?.ErrorId);
    }

    private string Write(string label, byte[] content)
    {
        string path = Path.Combine(_folder.FullName, "key");
        File.WriteAllText(path, PemEncoding.WriteString(label, content) + "\n");
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }

        return path;
    }
}
