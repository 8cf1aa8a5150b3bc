using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Transport.Ssh.Config;

namespace EtcdHa.Core.Transport.Ssh.HostKeys;

/// <summary>The optional marker at the start of a known_hosts line.</summary>
internal enum KnownHostsMarker
{
    None,

    /// <summary><c>@cert-authority</c>: the key is a CA that signs host certificates, not a host key.</summary>
    CertificateAuthority,

    /// <c>@revoked</c>: the key must never be accepted.
    Revoked,
}

/// <summary>One line of a known_hosts file: the marker, the hosts and the key.</summary>
/// <param name="Line">The line number, starting at 1.</param>
/// <param name="Hosts">The host field as written: patterns joined by commas, or one hashed name.</param>
internal sealed record KnownHostsEntry(string Path, int Line, KnownHostsMarker Marker, string Hosts, SshHostKey Key)
{
    // OpenSSH supports only one hash for host names: HMAC-SHA1, with a salt as the key.
    private const string HashPrefix = "|1|";

    // A line with a longer pattern matches nothing in OpenSSH (match.c, match_pattern_list).
    private const int MaximumPatternLength = 1022;

    private static readonly char[] Blank = [' ', '\t'];

    /// <summary>Whether a KnownHostsCommand has printed the line. <see cref="Path"/> then describes that command.</summary>
    public bool IsFromCommand { get; init; }

    public string Location => string.Create(CultureInfo.InvariantCulture, $"{Path}{(IsFromCommand ? ", output line " : ":")}{Line}");

    /// <summary>Parses one line of a known_hosts file in the same way as OpenSSH (hostkeys_foreach_file in hostfile.c).</summary>
    /// <param name="line">The line without its line feed. Each character stands for one byte of the file. Text after a NUL character is
    /// ignored.</param>
    /// <returns>The entry; null for a comment, an empty line, or a line that OpenSSH ignores as malformed.</returns>
    public static KnownHostsEntry? Parse(string path, int number, string line)
    {
        int end = line.IndexOf('\0', StringComparison.Ordinal);
        string text = (end < 0 ? line : line[..end]).TrimStart(Blank);
        if (text.Length == 0 || text[0] == '#' || ReadMarker(ref text) is not { } marker)
        {
            return null;
        }

        string[] fields = text.Split(Blank, 4, StringSplitOptions.RemoveEmptyEntries);
        return fields.Length >= 3 && ReadKey(marker, fields[1], fields[2]) is { } key
            ? new KnownHostsEntry(path, number, marker, fields[0], key)
            : null;
    }

    /// <summary>The host field of a new line. A hashed name gets a new random salt.</summary>
    public static string HostField(KnownHostsName name, bool hashed) =>
        hashed ? Hash(name.Text, RandomNumberGenerator.GetBytes(HMACSHA1.HashSizeInBytes)) : name.Text;

    /// <param name="name">In lower case, and <c>[host]:port</c> if the port is not 22.</param>
    public bool Matches(string name)
    {
        if (Hosts.StartsWith('|'))
        {
            return MatchesHash(name);
        }

        string[] patterns = KnownHostsName.ToLower(Hosts).Split(',');
        return !Array.Exists(patterns, pattern => pattern.Length - (pattern.StartsWith('!') ? 1 : 0) > MaximumPatternLength)
            && SshPattern.MatchesAny(patterns, name);
    }

    // A line has at most one marker. As in OpenSSH, it ends at the first space, or at the first tab if the line has no space.
    private static KnownHostsMarker? ReadMarker(ref string text)
    {
        if (text[0] != '@')
        {
            return KnownHostsMarker.None;
        }

        int end = text.IndexOf(' ', StringComparison.Ordinal);
        if (end < 0)
        {
            end = text.IndexOf('\t', StringComparison.Ordinal);
        }

        string marker = end < 0 ? "" : text[..end];
        text = text[marker.Length..].TrimStart(Blank);
        return marker switch
        {
            _ when text.StartsWith('@') => null,
            "@cert-authority" => KnownHostsMarker.CertificateAuthority,
            "@revoked" => KnownHostsMarker.Revoked,
            _ => null,
        };
    }

    // The field rarely holds a certificate. A @revoked line then revokes the certificate's key. Any other line yields the whole
    // certificate, which matches no host key, so the key is reported as changed.
    private static SshHostKey? ReadKey(KnownHostsMarker marker, string type, string base64)
    {
        if (SshHostKey.FromText(type, base64) is { } key)
        {
            return key;
        }

        if (SshHostKey.BlobOf(base64) is not { } blob || SshCertificate.FromBlob(blob) is not { } certificate || certificate.Type != type)
        {
            return null;
        }

        return marker == KnownHostsMarker.Revoked ? certificate.Key : SshHostKey.FromBlob(blob);
    }

    private bool MatchesHash(string name)
    {
        string[] parts = Hosts.StartsWith(HashPrefix, StringComparison.Ordinal) ? Hosts[HashPrefix.Length..].Split('|') : [];
        byte[] salt = new byte[HMACSHA1.HashSizeInBytes];
        bool hasSalt = parts.Length == 2 && Convert.TryFromBase64String(parts[0], salt, out int length) && length == salt.Length;
        return hasSalt && Hash(name, salt) == Hosts;
    }

    private static string Hash(string name, byte[] salt)
    {
#pragma warning disable CA5350 // The file format requires HMAC-SHA1. The hash only hides names and authenticates nothing.
        byte[] hash = HMACSHA1.HashData(salt, Encoding.Latin1.GetBytes(name));
#pragma warning restore CA5350
        return $"{HashPrefix}{Convert.ToBase64String(salt)}|{Convert.ToBase64String(hash)}";
    }
}
