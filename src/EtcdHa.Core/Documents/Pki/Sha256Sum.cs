using System.Security.Cryptography;
using System.Text;

namespace EtcdHa.Core.Documents.Pki;

/// <summary>SHA-256 in lower-case hex, as <c>sha256sum</c> prints it.</summary>
internal static class Sha256Sum
{
    public static string Of(ReadOnlySpan<byte> content) => Convert.ToHexString(SHA256.HashData(content)).ToLowerInvariant();

    public static string Of(string text) => Of(Encoding.UTF8.GetBytes(text));
}
