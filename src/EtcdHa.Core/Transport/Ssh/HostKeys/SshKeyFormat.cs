using System.Numerics;

namespace EtcdHa.Core.Transport.Ssh.HostKeys;

/// <summary>
/// Checks whether an SSH public key is well formed and has a known type. OpenSSH ignores a known_hosts line whose key fails this check
/// (sshkey.c, sshkey_read). Such a line therefore does not make a host trusted, and does not cause a "host key changed" error.
/// </summary>
internal static class SshKeyFormat
{
    private const int Ed25519Length = 32;

    // OpenSSH's minimum (SSH_RSA_MINIMUM_MODULUS_SIZE) and maximum (SSHBUF_MAX_BIGNUM) size of an RSA modulus.
    private const int MinimumRsaBits = 1024;
    private const int MaximumRsaBits = 16384;

    private delegate bool Fields(ref SshWireReader reader);

    // "sk-" keys are on hardware tokens; a CA may have one, but a host does not. DSA is missing because OpenSSH 10 removed it.
    private static readonly Dictionary<string, Fields> Types = new(StringComparer.Ordinal)
    {
        ["ssh-ed25519"] = Ed25519,
        ["ssh-rsa"] = Rsa,
        ["ecdsa-sha2-nistp256"] = (ref SshWireReader reader) => Ecdsa(ref reader, "nistp256", 32),
        ["ecdsa-sha2-nistp384"] = (ref SshWireReader reader) => Ecdsa(ref reader, "nistp384", 48),
        ["ecdsa-sha2-nistp521"] = (ref SshWireReader reader) => Ecdsa(ref reader, "nistp521", 66),
        ["sk-ssh-ed25519@openssh.com"] = (ref SshWireReader reader) => Ed25519(ref reader) && reader.TryReadString(out _),
        ["sk-ecdsa-sha2-nistp256@openssh.com"] =
            (ref SshWireReader reader) => Ecdsa(ref reader, "nistp256", 32) && reader.TryReadString(out _),
    };

    /// <summary>False for a certificate, an unknown key type, a missing or invalid field, or extra bytes after the key.</summary>
    public static bool IsPlainKey(ReadOnlySpan<byte> blob)
    {
        SshWireReader reader = new(blob);
        return reader.TryReadText(out string type) && ReadFields(ref reader, type) && reader.AtEnd;
    }

    /// <summary>The reader must be positioned after the key type or, in a certificate, after the nonce.</summary>
    /// <returns>False if the type is unknown, or a field is missing or invalid.</returns>
    public static bool ReadFields(ref SshWireReader reader, string type) =>
        Types.TryGetValue(type, out Fields? read) && read(ref reader);

    private static bool Ed25519(ref SshWireReader reader) =>
        reader.TryReadString(out ReadOnlySpan<byte> key) && key.Length == Ed25519Length;

    private static bool Rsa(ref SshWireReader reader) =>
        reader.TryReadString(out ReadOnlySpan<byte> exponent) && Bits(exponent) is > 0 and <= MaximumRsaBits
        && reader.TryReadString(out ReadOnlySpan<byte> modulus) && Bits(modulus) is >= MinimumRsaBits and <= MaximumRsaBits;

    // The point must be uncompressed: the byte 4, followed by x and y (RFC 5656, 3.1).
    private static bool Ecdsa(ref SshWireReader reader, string curve, int coordinateLength) =>
        reader.TryReadText(out string name) && name == curve
        && reader.TryReadString(out ReadOnlySpan<byte> point) && point.Length == 1 + (2 * coordinateLength) && point[0] == 4;

    // Returns the bit length of a positive mpint (RFC 4251, 5), or 0 for a negative number, whose highest bit is set.
    private static int Bits(ReadOnlySpan<byte> number)
    {
        if (!number.IsEmpty && number[0] >= 0x80)
        {
            return 0;
        }

        ReadOnlySpan<byte> digits = number.TrimStart((byte)0);
        return digits.IsEmpty ? 0 : (digits.Length * 8) - BitOperations.LeadingZeroCount((uint)digits[0]) + 24;
    }
}
