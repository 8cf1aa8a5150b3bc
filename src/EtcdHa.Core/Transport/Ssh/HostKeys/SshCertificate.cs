using System.Globalization;
using System.Text;
using EtcdHa.Core.Transport.Ssh.SshNet;

namespace EtcdHa.Core.Transport.Ssh.HostKeys;

/// <summary>The type of an OpenSSH certificate: user or host.</summary>
internal enum SshCertificateKind : uint
{
    User = 1,
    Host = 2,
}

/// <summary>
/// An OpenSSH certificate that has been parsed but not verified. OpenSSH's PROTOCOL.certkeys file defines the format. Text fields are
/// decoded as Latin-1, so each byte becomes one character.
/// </summary>
/// <param name="Principals">The user or host names that the certificate is valid for.</param>
/// <param name="ValidAfter">The first second of validity, in Unix time.</param>
/// <param name="ValidBefore">The first second after the validity period, in Unix time. The maximum value means no expiry.</param>
/// <param name="CriticalOptions">The names of the critical options. A verifier must reject a certificate with an unknown critical
/// option.</param>
/// <param name="Blob">The complete certificate in wire format.</param>
internal sealed record SshCertificate(
    string Type,
    SshHostKey Key,
    ulong Serial,
    SshCertificateKind Kind,
    string KeyId,
    IReadOnlyList<string> Principals,
    ulong ValidAfter,
    ulong ValidBefore,
    IReadOnlyList<string> CriticalOptions,
    SshHostKey Ca,
    string SignatureAlgorithm,
    ReadOnlyMemory<byte> Blob)
{
    // A certificate must fit in one SSH packet. The limit on principals is OpenSSH's SSHKEY_CERT_MAX_PRINCIPALS.
    private const int MaximumLength = 1 << 18;
    private const int MaximumPrincipals = 256;

    public static bool IsCertificate(string type) => type.EndsWith(SshAlgorithms.CertificateSuffix, StringComparison.Ordinal);

    /// <summary>Null if the bytes are not exactly one complete certificate in wire format.</summary>
    public static SshCertificate? FromBlob(ReadOnlySpan<byte> blob)
    {
        SshWireReader reader = new(blob);
        return blob.Length > MaximumLength
            || !reader.TryReadText(out string type) || !IsCertificate(type)
            || !reader.TryReadString(out _)
            || ReadKey(ref reader, blob, type[..^SshAlgorithms.CertificateSuffix.Length]) is not { } key
            || !reader.TryReadUInt64(out ulong serial)
            || !reader.TryReadUInt32(out uint kind) || kind is not (1 or 2)
            || !reader.TryReadText(out string keyId)
            || !reader.TryReadString(out ReadOnlySpan<byte> principals)
            || ReadNames(principals, withValues: false) is not { Count: <= MaximumPrincipals } names
            || !reader.TryReadUInt64(out ulong validAfter)
            || !reader.TryReadUInt64(out ulong validBefore)
            || !reader.TryReadString(out ReadOnlySpan<byte> critical) || ReadNames(critical, withValues: true) is not { } options
            || !reader.TryReadString(out ReadOnlySpan<byte> extensions) || ReadNames(extensions, withValues: true) is null
            || !reader.TryReadString(out _)
            || !reader.TryReadString(out ReadOnlySpan<byte> ca) || !SshKeyFormat.IsPlainKey(ca)
            || !reader.TryReadString(out ReadOnlySpan<byte> signature) || !new SshWireReader(signature).TryReadText(out string algorithm)
            || !reader.AtEnd
                ? null
                : new SshCertificate(
                    type, key, serial, (SshCertificateKind)kind, keyId, names, validAfter, validBefore, options,
                    SshHostKey.FromBlob(ca)!, algorithm, blob.ToArray());
    }

    /// <summary>Negative if the certificate is not yet valid, zero if it is valid, and positive if it has expired.</summary>
    public int CompareTo(DateTimeOffset now)
    {
        ulong seconds = (ulong)Math.Max(0, now.ToUnixTimeSeconds());
        return seconds < ValidAfter ? -1 : seconds >= ValidBefore ? 1 : 0;
    }

    /// <summary>Converts a Unix time; null if it exceeds the range of <see cref="DateTimeOffset"/>.</summary>
    public static DateTimeOffset? DateOf(ulong seconds) =>
        seconds <= (ulong)DateTimeOffset.MaxValue.ToUnixTimeSeconds() ? DateTimeOffset.FromUnixTimeSeconds((long)seconds) : null;

    public static string Time(ulong seconds) =>
        DateOf(seconds)?.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture) ?? "forever";

    private static SshHostKey? ReadKey(ref SshWireReader reader, ReadOnlySpan<byte> blob, string plainType)
    {
        int start = reader.Position;
        byte[] type = SshWireReader.EncodeString(Encoding.ASCII.GetBytes(plainType));
        return SshKeyFormat.ReadFields(ref reader, plainType) ? SshHostKey.FromBlob([.. type, .. blob[start..reader.Position]]) : null;
    }

    // With withValues, each name is followed by a value, which is skipped.
    private static List<string>? ReadNames(ReadOnlySpan<byte> list, bool withValues)
    {
        SshWireReader reader = new(list);
        List<string> names = [];
        while (!reader.AtEnd)
        {
            if (!reader.TryReadText(out string name) || (withValues && !reader.TryReadString(out _)))
            {
                return null;
            }

            names.Add(name);
        }

        return names;
    }
}
