using System.Globalization;
using System.Text;
using EtcdHa.Core.Transport.Ssh.SshNet;

namespace EtcdHa.Core.Transport.Ssh.HostKeys;

/// <summary>Whom an OpenSSH certificate is for.</summary>
internal enum SshCertificateKind : uint
{
    User = 1,
    Host = 2,
}

/// <summary>An OpenSSH certificate (PROTOCOL.certkeys), read and not verified. Its texts have a character for each byte.</summary>
/// <param name="Key">The key it certifies, plain.</param>
/// <param name="Principals">User or host names it is valid for.</param>
/// <param name="ValidAfter">The first second it is valid, since 1970.</param>
/// <param name="ValidBefore">The first second it is no longer valid; the largest number: for ever.</param>
/// <param name="CriticalOptions">Names of the options that whoever does not know them must refuse.</param>
/// <param name="Blob">The whole certificate in wire form.</param>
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
    // The longest SSH packet; OpenSSH's limit of principals (SSHKEY_CERT_MAX_PRINCIPALS).
    private const int MaximumLength = 1 << 18;
    private const int MaximumPrincipals = 256;

    public static bool IsCertificate(string type) => type.EndsWith(SshAlgorithms.CertificateSuffix, StringComparison.Ordinal);

    /// <returns>The certificate; null when the bytes are none, whole and with nothing behind it.</returns>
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
            || !reader.TryReadString(out ReadOnlySpan<byte> ca) || !SshKeyForm.IsPlainKey(ca)
            || !reader.TryReadString(out ReadOnlySpan<byte> signature) || !new SshWireReader(signature).TryReadText(out string algorithm)
            || !reader.AtEnd
                ? null
                : new SshCertificate(
                    type, key, serial, (SshCertificateKind)kind, keyId, names, validAfter, validBefore, options,
                    SshHostKey.FromBlob(ca)!, algorithm, blob.ToArray());
    }

    /// <summary>Tells where a time lies.</summary>
    /// <returns>Negative: before it is valid; zero: within; positive: after its end.</returns>
    public int CompareTo(DateTimeOffset now)
    {
        ulong seconds = (ulong)Math.Max(0, now.ToUnixTimeSeconds());
        return seconds < ValidAfter ? -1 : seconds >= ValidBefore ? 1 : 0;
    }

    /// <param name="seconds">Since 1970.</param>
    /// <returns>Null when it is beyond every date.</returns>
    public static DateTimeOffset? DateOf(ulong seconds) =>
        seconds <= (ulong)DateTimeOffset.MaxValue.ToUnixTimeSeconds() ? DateTimeOffset.FromUnixTimeSeconds((long)seconds) : null;

    public static string Time(ulong seconds) =>
        DateOf(seconds)?.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture) ?? "forever";

    private static SshHostKey? ReadKey(ref SshWireReader reader, ReadOnlySpan<byte> blob, string plainType)
    {
        int start = reader.Position;
        byte[] type = SshWireReader.Written(Encoding.ASCII.GetBytes(plainType));
        return SshKeyForm.ReadFields(ref reader, plainType) ? SshHostKey.FromBlob([.. type, .. blob[start..reader.Position]]) : null;
    }

    // Strings one after the other; with values every second one is a value.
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
