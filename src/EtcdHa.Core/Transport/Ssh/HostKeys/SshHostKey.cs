using System.Security.Cryptography;
using EtcdHa.Core.Transport.Ssh.SshNet;

namespace EtcdHa.Core.Transport.Ssh.HostKeys;

/// <summary>A public host key in SSH wire format (RFC 4253, 6.6). Two keys are equal if their blobs are equal.</summary>
internal sealed class SshHostKey : IEquatable<SshHostKey>
{
    private const string FingerprintPrefix = "SHA256:";

    private readonly byte[] _blob;

    private SshHostKey(string type, byte[] blob)
    {
        Type = type;
        _blob = blob;
    }

    /// <summary>The key type, such as <c>ssh-ed25519</c>. An RSA key is <c>ssh-rsa</c> regardless of the signature hash.</summary>
    public string Type { get; }

    public ReadOnlyMemory<byte> Blob => _blob;

    /// <summary>The fingerprint as <c>ssh-keygen -lf</c> prints it: <c>SHA256:</c> followed by base64 without padding.</summary>
    public string Fingerprint => FingerprintPrefix + Convert.ToBase64String(SHA256.HashData(_blob)).TrimEnd('=');

    /// <summary>Null if the bytes do not begin with the name of a key type.</summary>
    public static SshHostKey? FromBlob(ReadOnlySpan<byte> blob) =>
        new SshWireReader(blob).TryReadText(out string type) && type.Length is > 0 and <= 64
            && !type.AsSpan().ContainsAnyExceptInRange('!', '~')
            ? new SshHostKey(type, blob.ToArray())
            : null;

    /// <summary>Parses a host key from two fields of a known_hosts line: the key type and the base64-encoded key.</summary>
    /// <param name="type">The key type. As in OpenSSH, an RSA signature algorithm such as <c>rsa-sha2-256</c> is treated as
    /// <c>ssh-rsa</c>.</param>
    /// <param name="base64">The key in padded base64. Whitespace, such as a trailing carriage return, is ignored.</param>
    /// <returns>The host key; null if the key is not valid base64, is corrupt, or is not of the given type.</returns>
    public static SshHostKey? FromText(string type, string base64)
    {
        if (BlobOf(base64) is not { } blob || FromBlob(blob) is not { } key)
        {
            return null;
        }

        string keyType = type.StartsWith("rsa-sha2-", StringComparison.Ordinal) ? SshAlgorithms.RsaKey : type;
        return key.Type == keyType && SshKeyFormat.IsPlainKey(blob) ? key : null;
    }

    /// <param name="base64">Padded base64. Whitespace is ignored.</param>
    /// <returns>The decoded bytes; null if the text is not valid base64.</returns>
    public static byte[]? BlobOf(string base64)
    {
        string digits = string.Concat(base64.Where(c => !IsWhiteSpace(c)));
        byte[] blob = new byte[digits.Length];

        // Encoding the bytes again rejects text whose unused trailing bits are not zero, which .NET accepts but OpenSSH does not.
        return Convert.TryFromBase64String(digits, blob, out int length) && Convert.ToBase64String(blob, 0, length) == digits
            ? blob[..length]
            : null;
    }

    /// <summary>Null if the text is not <c>SHA256:</c> and 43 base64 characters, with optional padding. MD5 is not accepted.</summary>
    public static string? NormalizeFingerprint(string? text)
    {
        string trimmed = (text ?? "").Trim();
        if (!trimmed.StartsWith(FingerprintPrefix, StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        string digest = trimmed[FingerprintPrefix.Length..].TrimEnd('=');
        byte[] bytes = new byte[SHA256.HashSizeInBytes + 1];
        return Convert.TryFromBase64String(digest + "=", bytes, out int length) && length == SHA256.HashSizeInBytes
            ? FingerprintPrefix + digest
            : null;
    }

    public byte[] ToArray() => [.. _blob];

    public bool Equals(SshHostKey? other) => other is not null && _blob.AsSpan().SequenceEqual(other._blob);

    public override bool Equals(object? obj) => Equals(obj as SshHostKey);

    public override int GetHashCode()
    {
        HashCode hash = default;
        hash.AddBytes(_blob);
        return hash.ToHashCode();
    }

    public override string ToString() => $"{Type} {Convert.ToBase64String(_blob)}";

    // The same rule as C's isspace.
    private static bool IsWhiteSpace(char c) => c is ' ' or (>= '\t' and <= '\r');
}
