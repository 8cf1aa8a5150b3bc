using Renci.SshNet;

namespace EtcdHa.Core.Transport.Ssh.SshNet;

/// <summary>Selects the SSH algorithms to offer: SSH.NET's defaults without the weak algorithms, ordered to suit the host.</summary>
internal static class SshAlgorithms
{
    // Weak algorithms, per RFC 9142 (SHA-1 key exchange) and the OpenSSH 7.6 to 8.8 release notes (CBC, 3DES, SHA-1 signatures). The
    // 1024-bit group 1 is also weak.
    private static readonly string[] KeyExchanges =
        ["diffie-hellman-group-exchange-sha1", "diffie-hellman-group14-sha1", "diffie-hellman-group1-sha1"];

    private static readonly string[] Ciphers = ["aes128-cbc", "aes192-cbc", "aes256-cbc", "3des-cbc"];

    // The SHA-1 MACs, and legacy MACs from 1996 that current SSH.NET no longer includes.
    private static readonly string[] Macs = ["hmac-sha1", "hmac-sha1-etm@openssh.com", "hmac-sha1-96", "hmac-md5", "hmac-md5-96"];

    /// <summary>The RSA signature algorithm with SHA-1, for host keys and logins. By default, RSA keys sign with SHA-2 instead.</summary>
    public const string RsaSha1 = "ssh-rsa";

    public const string RsaSha256 = "rsa-sha2-256";
    public const string RsaSha512 = "rsa-sha2-512";

    /// <summary>The key type of every RSA key, regardless of the signature hash.</summary>
    public const string RsaKey = "ssh-rsa";

    /// <summary>The suffix that turns a plain key's algorithm name into the certificate's algorithm name.</summary>
    public const string CertificateSuffix = "-cert-v01@openssh.com";

    // Authenticated ciphers first: they need no separate MAC.
    private static readonly string[] PreferredCiphers =
        ["chacha20-poly1305@openssh.com", "aes256-gcm@openssh.com", "aes128-gcm@openssh.com"];

    private static readonly string[] PreferredMacs = ["hmac-sha2-256-etm@openssh.com", "hmac-sha2-512-etm@openssh.com"];

    /// <summary>Removes the weak algorithms or moves them last, and moves the preferred algorithms first.</summary>
    /// <param name="knownTypes">The host key types that known_hosts lists for the host. As in OpenSSH, these types are offered
    /// first.</param>
    /// <param name="allowWeak">Whether to keep the weak algorithms, after all others.</param>
    public static void Configure(ConnectionInfo connection, IReadOnlySet<string> knownTypes, bool allowWeak)
    {
        RemoveOrDemote(connection.KeyExchangeAlgorithms, KeyExchanges, allowWeak);
        RemoveOrDemote(connection.Encryptions, Ciphers, allowWeak);
        RemoveOrDemote(connection.HmacAlgorithms, Macs, allowWeak);
        Prefer(connection.Encryptions, PreferredCiphers);
        Prefer(connection.HmacAlgorithms, PreferredMacs);

        // Remove SSH.NET's certificate algorithms: they check a certificate's signature and dates, but not whether its CA is trusted for
        // this host. See HostCertificateOffer.
        IEnumerable<string> certificates = connection.HostKeyAlgorithms.Keys.Where(HostKeys.SshCertificate.IsCertificate);
        RemoveOrDemote(connection.HostKeyAlgorithms, certificates, allowWeak: false);
        RemoveOrDemote(connection.HostKeyAlgorithms, [RsaSha1], allowWeak);
        Prefer(connection.HostKeyAlgorithms, [.. connection.HostKeyAlgorithms.Keys.Where(name => knownTypes.Contains(KeyType(name)))]);
    }

    /// <summary>Removes all host key algorithms except the named ones.</summary>
    public static void OfferHostKeys(ConnectionInfo connection, string[] names) =>
        RemoveOrDemote(connection.HostKeyAlgorithms, connection.HostKeyAlgorithms.Keys.Except(names), allowWeak: false);

    /// <summary>Describes the algorithms that the client and the host negotiated.</summary>
    public static string Negotiated(ConnectionInfo connection) => string.Join(", ", Named(connection, name => name.Length > 0));

    /// <returns>The purpose and name of each weak algorithm in use; empty if there is none.</returns>
    public static IReadOnlyList<string> WeakOf(ConnectionInfo connection) =>
        [.. Named(connection, name => KeyExchanges.Contains(name) || Ciphers.Contains(name) || Macs.Contains(name) || name == RsaSha1)];

    /// <summary>Lists the algorithms that the client offered in the category for which negotiation failed.</summary>
    /// <param name="message">SSH.NET's error message, such as <c>No matching host key algorithm (server offers …)</c>.</param>
    public static string Offered(ConnectionInfo connection, string message) => string.Join(",",
        message.Contains("key exchange", StringComparison.OrdinalIgnoreCase) ? connection.KeyExchangeAlgorithms.Keys
        : message.Contains("encryption", StringComparison.OrdinalIgnoreCase) ? connection.Encryptions.Keys
        : message.Contains("MAC", StringComparison.Ordinal) ? connection.HmacAlgorithms.Keys
        : message.Contains("compression", StringComparison.OrdinalIgnoreCase) ? connection.CompressionAlgorithms.Keys
        : connection.HostKeyAlgorithms.Keys);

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
