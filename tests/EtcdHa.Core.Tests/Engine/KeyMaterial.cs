using System.Globalization;
using System.Security.Cryptography;

namespace EtcdHa.Core.Tests.Engine;

/// <summary>The strings that would reveal a private key in a report or a response.</summary>
internal static class KeyMaterial
{
    /// <summary>Returns the secret lines of the PEM, and the DER encoding and the private number in hex and base64.</summary>
    public static IEnumerable<string> Of(string pem)
    {
        string[] lines =
            [.. pem.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(l => !l.StartsWith("-----", StringComparison.Ordinal))];
        byte[] der = Convert.FromBase64String(string.Concat(lines));
        byte[] number = Number(pem);

        // A key file also has the public key: after the private number of an EC key, and before those of an RSA key.
        string[] secret = pem.Contains("RSA PRIVATE KEY", StringComparison.Ordinal) ? lines[(lines.Length / 2)..^1] : lines[..1];
        return ["PRIVATE KEY-----", .. secret, .. Texts(der), .. Texts(number)];
    }

    private static string[] Texts(byte[] bytes) =>
    [
        Convert.ToHexString(bytes),
        Convert.ToBase64String(bytes).TrimEnd('='),
        string.Join(':', bytes.Select(b => b.ToString("x2", CultureInfo.InvariantCulture))),
    ];

    private static byte[] Number(string pem)
    {
        if (pem.Contains("RSA PRIVATE KEY", StringComparison.Ordinal))
        {
            using var rsa = RSA.Create();
            rsa.ImportFromPem(pem);
            return rsa.ExportParameters(includePrivateParameters: true).P!;
        }

        using var key = ECDsa.Create();
        key.ImportFromPem(pem);
        return key.ExportParameters(includePrivateParameters: true).D!;
    }
}
