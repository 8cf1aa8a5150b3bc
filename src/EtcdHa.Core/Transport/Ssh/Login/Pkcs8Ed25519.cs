using EtcdHa.Core.Documents.Pki;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Security;
using Renci.SshNet.Security;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>
/// Reads an Ed25519 key in PKCS#8 format. SSH.NET 2026.0.1 takes the seed from the wrong offset, and so gets another key
/// (sshnet/SSH.NET#1873).
/// </summary>
internal static class Pkcs8Ed25519
{
    /// <param name="content">A file that SSH.NET has read as an Ed25519 key.</param>
    /// <returns>Null if the file has another format.</returns>
    public static ED25519Key? Read(ReadOnlySpan<byte> content, string? passphrase)
    {
        AsymmetricKeyParameter? key = Pem.ReadSecret(content, (label, der) => label switch
        {
            Pem.Pkcs8PrivateKey => PrivateKeyFactory.CreateKey(der),
            "ENCRYPTED PRIVATE KEY" => PrivateKeyFactory.DecryptKey(passphrase?.ToCharArray(), der),
            _ => null,
        });
        return key is Ed25519PrivateKeyParameters ed25519 ? new ED25519Key(ed25519.GetEncoded()) : null;
    }
}
