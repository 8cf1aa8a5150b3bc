using System.Security.Cryptography;
using System.Text;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>The forms in which a leaked secret could appear.</summary>
internal static class Secrets
{
    /// <summary>The password in plain text and in Base64.</summary>
    public static IEnumerable<string> OfPassword(string password)
        => [password, Convert.ToBase64String(Encoding.UTF8.GetBytes(password + "\n"))[..12]];

    /// <summary>
    /// The ECDSA private keys in a folder: the private number, the DER encoding, the PEM lines, and the Base64 form of an upload.
    /// </summary>
    public static IReadOnlyList<string> OfKeys(string folder)
        => [.. Directory.EnumerateFiles(folder, "*.key", SearchOption.AllDirectories).SelectMany(OfKey), "PRIVATE KEY-----"];

    /// <summary>The Base64 lines of a key file.</summary>
    public static IEnumerable<string> OfFile(string file)
        => File.ReadAllLines(file).Where(line => line.Length > 30 && !line.StartsWith("-----", StringComparison.Ordinal));

    public static void RequireAbsent(string where, string text, IEnumerable<string> secrets)
        => Assert.All(secrets, secret => Assert.False(
            text.Contains(secret, StringComparison.OrdinalIgnoreCase), $"{where} holds a secret that begins with {secret[..4]}"));

    private static IEnumerable<string> OfKey(string file)
    {
        using var key = ECDsa.Create();
        key.ImportFromPem(File.ReadAllText(file));
        byte[] number = key.ExportParameters(includePrivateParameters: true).D!;
        return
        [
            Convert.ToHexString(number),
            Convert.ToBase64String(number).TrimEnd('='),
            Convert.ToBase64String(key.ExportECPrivateKey())[..40],
            Convert.ToBase64String(File.ReadAllBytes(file))[80..120],
            .. OfFile(file),
        ];
    }
}
