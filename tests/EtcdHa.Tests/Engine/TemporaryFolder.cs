using System.Security.Cryptography;

namespace EtcdHa.Tests.Engine;

/// <summary>A folder for one test, deleted on disposal.</summary>
internal sealed class TemporaryFolder : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("etcdha-").FullName;

    public string this[string relative] => System.IO.Path.Combine(Path, relative.Replace('/', System.IO.Path.DirectorySeparatorChar));

    /// <summary>Lists every folder, and every file with its hash. Compare two lists to check that nothing was written.</summary>
    public IReadOnlyList<string> Tree() =>
    [
        .. Directory.EnumerateFileSystemEntries(Path, "*", SearchOption.AllDirectories)
            .Select(
                entry => System.IO.Path.GetRelativePath(Path, entry)
                    + (Directory.Exists(entry) ? "/" : " " + Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(entry)))))
            .Order(StringComparer.Ordinal),
    ];

    public string Write(string relative, string text)
    {
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(this[relative])!);
        File.WriteAllText(this[relative], text);
        return this[relative];
    }

    /// <summary>Writes a private key that only its owner can read, as SSH requires.</summary>
    public void WriteIdentity(string relative)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        Write(relative, key.ExportECPrivateKeyPem());
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(this[relative], UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
    }

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
