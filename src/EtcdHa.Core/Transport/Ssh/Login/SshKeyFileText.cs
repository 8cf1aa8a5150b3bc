using System.Buffers.Text;
using System.Text;
using System.Text.RegularExpressions;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Transport.Ssh.HostKeys;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>Identifies the format of a key file from its bytes, without a passphrase. Performs no I/O.</summary>
internal static partial class SshKeyFileText
{
    private const string OpenSshBegin = "-----BEGIN OPENSSH PRIVATE KEY-----";

    // The magic string from OpenSSH's PROTOCOL.key, including the trailing NUL.
    private static ReadOnlySpan<byte> OpenSshMagic => "openssh-key-v1\0"u8;

    /// <summary>The error for a format that EtcdHa cannot use; null if the file may be a supported private key.</summary>
    public static EtcdError? Refusal(ReadOnlySpan<byte> content)
    {
        string start = Encoding.ASCII.GetString(content[..Math.Min(content.Length, 128)]).TrimStart();
        string type = start.Split([' ', '\t', '\n'], 2)[0];
        return start switch
        {
            _ when start.StartsWith("---- BEGIN SSH2 ", StringComparison.Ordinal) => EtcdError.SshIdentityFileSsh2,
            _ when start.StartsWith("-----BEGIN DSA PRIVATE KEY", StringComparison.Ordinal) => EtcdError.SshIdentityFileDsa,
            _ when SshCertificate.IsCertificate(type) => EtcdError.SshIdentityFileCertificate,
            _ when PublicKey(content) is not null => EtcdError.SshIdentityFilePublic,
            _ when PrivateKey.IsMLDsa(content) => EtcdError.SshIdentityFileMLDsa,
            _ => KeyTypeRefusal(EmbeddedPublicKey(content)?.Type),
        };

        static EtcdError? KeyTypeRefusal(string? keyType) => keyType switch
        {
            not null when keyType.StartsWith("sk-", StringComparison.Ordinal) => EtcdError.SshIdentityFileHardware,
            not null when keyType.StartsWith("ssh-mldsa", StringComparison.Ordinal) => EtcdError.SshIdentityFileMLDsa,
            "ssh-dss" => EtcdError.SshIdentityFileDsa,
            _ => null,
        };
    }

    /// <summary>Whether a file is an encrypted PKCS#8 key, which SSH.NET cannot distinguish from a corrupt key.</summary>
    public static bool IsEncryptedPkcs8(ReadOnlySpan<byte> content) => content.IndexOf("-----BEGIN ENCRYPTED PRIVATE KEY-----"u8) >= 0;

    /// <summary>Reads the unencrypted public key from a private key file in OpenSSH or PuTTY format.</summary>
    /// <returns>The public key; null if the file has another format or is corrupt.</returns>
    public static SshHostKey? EmbeddedPublicKey(ReadOnlySpan<byte> content)
    {
        string text = Encoding.ASCII.GetString(content);
        if (PuttyPublicLines().Match(text) is { Success: true } putty)
        {
            string lines = putty.Groups["lines"].Value;
            return Base64.IsValid(lines) ? SshHostKey.FromBlob(Convert.FromBase64String(lines)) : null;
        }

        int begin = text.IndexOf(OpenSshBegin, StringComparison.Ordinal);
        int end = begin < 0 ? -1 : text.IndexOf("-----END", begin, StringComparison.Ordinal);
        if (end < 0)
        {
            return null;
        }

        byte[] decoded = new byte[end - begin];
        bool isBase64 = Convert.TryFromBase64String(text[(begin + OpenSshBegin.Length)..end], decoded, out int length);
        ReadOnlySpan<byte> bytes = decoded.AsSpan(0, length);
        try
        {
            if (!isBase64 || !bytes.StartsWith(OpenSshMagic))
            {
                return null;
            }

            SshWireReader reader = new(bytes[OpenSshMagic.Length..]);

            // The cipher name, the key derivation function and its options precede the number of keys.
            bool hasHeader = reader.TryReadString(out _) && reader.TryReadString(out _) && reader.TryReadString(out _);
            bool hasOneKey = hasHeader && reader.TryReadUInt32(out uint count) && count == 1;
            return hasOneKey && reader.TryReadString(out ReadOnlySpan<byte> blob) ? SshHostKey.FromBlob(blob) : null;
        }
        finally
        {
            Array.Clear(decoded);
        }
    }

    /// <summary>Parses a public key file or certificate file in OpenSSH format: type, base64 and comment.</summary>
    /// <returns>The key or certificate in wire format; null if the file contains neither.</returns>
    public static SshHostKey? PublicKey(ReadOnlySpan<byte> content)
    {
        int end = content.IndexOfAny((byte)'\r', (byte)'\n');
        ReadOnlySpan<byte> line = end < 0 ? content : content[..end];
        string[] words = Encoding.ASCII.GetString(line).Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
        if (words.Length < 2 || !Base64.IsValid(words[1]))
        {
            return null;
        }

        return SshHostKey.FromBlob(Convert.FromBase64String(words[1])) is { } key && key.Type == words[0] ? key : null;
    }

    // The PuTTY manual, appendix C.
    [GeneratedRegex(@"^Public-Lines: \d+\r?$(?<lines>[^:]+)^(Key-Derivation|Private-Lines):", RegexOptions.Multiline)]
    private static partial Regex PuttyPublicLines();
}
