using System.Security.Cryptography;
using System.Text;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>Computes SHA-256 hashes in lower-case hex, as <c>sha256sum</c> prints them.</summary>
internal static class Sha256Sum
{
    public static string Of(ReadOnlySpan<byte> content) => Convert.ToHexStringLower(SHA256.HashData(content));

    public static string Of(string text) => Of(Encoding.UTF8.GetBytes(text));
}
