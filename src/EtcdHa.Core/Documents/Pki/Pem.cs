using System.Buffers.Text;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>Reads and writes PEM. The output matches Go's encoding/pem: 64 columns, LF line endings and a final LF.</summary>
internal static class Pem
{
    public const string Certificate = "CERTIFICATE";
    public const string CertificateRequest = "CERTIFICATE REQUEST";
    public const string RsaPrivateKey = "RSA PRIVATE KEY";
    public const string EcPrivateKey = "EC PRIVATE KEY";
    public const string Pkcs8PrivateKey = "PRIVATE KEY";

    public static string Write(string label, ReadOnlySpan<byte> der) => PemEncoding.WriteString(label, der) + "\n";

    /// <summary>Encodes a secret as one PEM block in ASCII bytes, and zeroes the intermediate buffer.</summary>
    public static byte[] WriteSecret(string label, ReadOnlySpan<byte> der)
    {
        char[] text = PemEncoding.Write(label, der);
        try
        {
            byte[] bytes = new byte[text.Length + 1];
            Encoding.ASCII.GetBytes(text, bytes);
            bytes[^1] = (byte)'\n';
            return bytes;
        }
        finally
        {
            CryptographicOperations.ZeroMemory(MemoryMarshal.AsBytes(text.AsSpan()));
        }
    }

    /// <summary>Passes the label and the bytes of the first block to a function, and then zeroes the bytes.</summary>
    /// <returns>Null if there is no block.</returns>
    public static T? ReadSecret<T>(ReadOnlySpan<byte> pem, Func<string, byte[], T?> read)
        where T : class
    {
        if (!PemEncoding.TryFindUtf8(pem, out PemFields block))
        {
            return null;
        }

        byte[] der = new byte[block.DecodedDataLength];
        try
        {
            Base64.DecodeFromUtf8(pem[block.Base64Data], der, out _, out _);
            return read(Encoding.ASCII.GetString(pem[block.Label]), der);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(der);
        }
    }

    /// <summary>Decodes every CERTIFICATE block, in order. Other blocks are ignored.</summary>
    public static IReadOnlyList<byte[]> Certificates(string text) => Blocks(text, Certificate);

    /// <summary>
    /// Removes the blocks that <see cref="Certificates"/> ignores. etcd trusts a block in its CA file whatever its label is, so such a
    /// block could hide a CA. A text without one is returned unchanged.
    /// </summary>
    public static string OnlyCertificates(string text) => Certificates(text) is var found && found.Count != text.AsSpan().Count("-BEGIN")
        ? string.Concat(found.Select(der => Write(Certificate, der)))
        : text;

    /// <summary>Decodes every CERTIFICATE REQUEST block. Other blocks are ignored.</summary>
    public static IReadOnlyList<byte[]> CertificateRequests(string text) => Blocks(text, CertificateRequest);

    private static List<byte[]> Blocks(string text, string label)
    {
        List<byte[]> found = [];
        ReadOnlySpan<char> rest = text;
        while (PemEncoding.TryFind(rest, out PemFields block))
        {
            if (rest[block.Label].SequenceEqual(label))
            {
                found.Add(Convert.FromBase64String(rest[block.Base64Data].ToString()));
            }

            rest = rest[block.Location.End..];
        }

        return found;
    }
}
