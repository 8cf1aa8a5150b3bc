using Renci.SshNet;

namespace EtcdHa.Core.Transport.Ssh.SshNet;

/// <summary>
/// Selects the algorithms that the SSH client offers to a host. These are SSH.NET's default algorithms without the weak ones. Host key
/// types that known_hosts lists for the host are offered first.
/// </summary>
internal static class SshAlgorithms
{
    // The weak algorithms: SHA-1 key exchange (RFC 9142); CBC, 3DES and SHA-1 signatures (release notes of OpenSSH 7.6 to 8.8); and
    // Diffie-Hellman group 1, which has only 1024 bits.
    private static readonly string[] KeyExchanges =
        ["diffie-hellman-group-exchange-sha1", "diffie-hellman-group14-sha1", "diffie-hellman-group1-sha1"];

    private static readonly string[] Ciphers = ["aes128-cbc", "aes192-cbc", "aes256-cbc", "3des-cbc"];

    // Weak because of SHA-1 or MD5. Current SSH.NET versions no longer include the oldest of them.
    private static readonly string[] Macs = ["hmac-sha1", "hmac-sha1-etm@openssh.com", "hmac-sha1-96", "hmac-md5", "hmac-md5-96"];

    /// <summary>By default, EtcdHa uses the SHA-2 variants instead, both for host keys and for logins.</summary>
    public const string RsaSha1 = "ssh-rsa";

    public const string RsaSha256 = "rsa-sha2-256";
    public const string RsaSha512 = "rsa-sha2-512";

    /// <summary>The type of an RSA key, whether it signs with SHA-1 or SHA-2.</summary>
    public const string RsaKey = "ssh-rsa";

    /// <summary>As in ssh-ed25519-cert-v01@openssh.com.</summary>
    public const string CertificateSuffix = "-cert-v01@openssh.com";

    // Authenticated encryption needs no separate MAC. AES-GCM comes first because it uses the processor's AES instructions, whereas SSH.NET
    // implements ChaCha20 in managed code.
    private static readonly string[] PreferredCiphers =
        ["aes256-gcm@openssh.com", "aes128-gcm@openssh.com", "chacha20-poly1305@openssh.com"];

    private static readonly string[] PreferredMacs = ["hmac-sha2-256-etm@openssh.com", "hmac-sha2-512-etm@openssh.com"];

    /// <param name="knownTypes">The host key types in known_hosts. As in OpenSSH, they are offered first.</param>
    /// <param name="allowWeak">Whether weak algorithms are offered last instead of not at all.</param>
    public static void Configure(ConnectionInfo connection, IReadOnlySet<string> knownTypes, bool allowWeak)
    {
        RemoveOrDemote(connection.KeyExchangeAlgorithms, KeyExchanges, allowWeak);
        RemoveOrDemote(connection.Encryptions, Ciphers, allowWeak);
        RemoveOrDemote(connection.HmacAlgorithms, Macs, allowWeak);
        Prefer(connection.Encryptions, PreferredCiphers);
        Prefer(connection.HmacAlgorithms, PreferredMacs);

        // SSH.NET's own certificate algorithms are unsafe: they check the signature and the dates, but not whether the CA is trusted for
        // this host. See HostCertificateOffer.
        IEnumerable<string> certificates = connection.HostKeyAlgorithms.Keys.Where(HostKeys.SshCertificate.IsCertificate);
        RemoveOrDemote(connection.HostKeyAlgorithms, certificates, allowWeak: false);
        RemoveOrDemote(connection.HostKeyAlgorithms, [RsaSha1], allowWeak);
        Prefer(connection.HostKeyAlgorithms, [.. connection.HostKeyAlgorithms.Keys.Where(name => knownTypes.Contains(KeyType(name)))]);
    }

    /// <summary>Offers only these host key algorithms.</summary>
    public static void OfferHostKeys(ConnectionInfo connection, string[] names) =>
        RemoveOrDemote(connection.HostKeyAlgorithms, connection.HostKeyAlgorithms.Keys.Except(names), allowWeak: false);

    public static string Negotiated(ConnectionInfo connection) => string.Join(", ", Named(connection, name => name.Length > 0));

    /// <summary>The category (such as key exchange) and name of each weak algorithm that was negotiated; empty if there is none.</summary>
    public static IReadOnlyList<string> WeakOf(ConnectionInfo connection) =>
        [.. Named(connection, name => KeyExchanges.Contains(name) || Ciphers.Contains(name) || Macs.Contains(name) || name == RsaSha1)];

    /// <summary>
    /// After a failed negotiation, lists what the client offered in the category that the error names, such as key exchange.
    /// </summary>
    /// <param name="message">SSH.NET's error message, such as <c>No matching host key algorithm (server offers …)</c>.</param>
    public static string Offered(ConnectionInfo connection, string message)
    {
        IEnumerable<string> names = message switch
        {
            _ when message.Contains("key exchange", StringComparison.OrdinalIgnoreCase) => connection.KeyExchangeAlgorithms.Keys,
            _ when message.Contains("encryption", StringComparison.OrdinalIgnoreCase) => connection.Encryptions.Keys,
            _ when message.Contains("MAC", StringComparison.Ordinal) => connection.HmacAlgorithms.Keys,
            _ when message.Contains("compression", StringComparison.OrdinalIgnoreCase) => connection.CompressionAlgorithms.Keys,
            _ => connection.HostKeyAlgorithms.Keys,
        };
        return string.Join(",", names);
    }

    private static IEnumerable<string> Named(ConnectionInfo connection, Func<string, bool> isMeant) =>
        Current(connection).Where(part => part.Name is { } name && isMeant(name)).Select(part => $"{part.Use} {part.Name}").Distinct();

    private static (string Use, string? Name)[] Current(ConnectionInfo connection) =>
    [
        ("key exchange", connection.CurrentKeyExchangeAlgorithm),
        ("host key", connection.CurrentHostKeyAlgorithm),
        ("cipher", connection.CurrentClientEncryption),
        ("cipher", connection.CurrentServerEncryption),
        ("MAC", connection.CurrentClientHmacAlgorithm),
        ("MAC", connection.CurrentServerHmacAlgorithm),
    ];

    private static void RemoveOrDemote<T>(IOrderedDictionary<string, T> algorithms, IEnumerable<string> names, bool allowWeak)
    {
        foreach (string name in names.ToArray())
        {
            if (algorithms.TryGetValue(name, out T? value))
            {
                algorithms.Remove(name);
                if (allowWeak)
                {
                    algorithms.Add(name, value);
                }
            }
        }
    }

    public static string KeyType(string algorithm) =>
        algorithm.StartsWith("rsa-sha2-", StringComparison.Ordinal) ? RsaKey : algorithm;

    private static void Prefer<T>(IOrderedDictionary<string, T> algorithms, string[] names)
    {
        int index = 0;
        foreach (string name in names)
        {
            if (algorithms.TryGetValue(name, out T? value))
            {
                algorithms.Remove(name);
                algorithms.Insert(index++, name, value);
            }
        }
    }
}
