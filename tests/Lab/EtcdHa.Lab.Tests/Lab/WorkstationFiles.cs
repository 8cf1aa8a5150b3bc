using System.Security.Cryptography;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>Compares and copies folders on this machine.</summary>
internal static class WorkstationFiles
{
    /// <summary>
    /// Every file and folder below a folder, with mode, time and hash, as text to compare. Set <paramref name="mayRead"/> to false for a
    /// folder that the test does not own, which may hold gigabytes, sockets and broken links.
    /// </summary>
    public static string Fingerprint(string folder, bool mayRead = true) => string.Join('\n', new DirectoryInfo(folder)
        .EnumerateFileSystemInfos("*", SearchOption.AllDirectories)
        .OrderBy(f => f.FullName, StringComparer.Ordinal)
        .Select(f => $"{f.FullName} {f.UnixFileMode} {f.LastWriteTimeUtc:o} "
            + (mayRead && f is FileInfo ? Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(f.FullName))) : "")));

    /// <summary>Copies a folder recursively, with its modes.</summary>
    public static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to, File.GetUnixFileMode(from));
        foreach (string directory in Directory.EnumerateDirectories(from))
        {
            Copy(directory, Path.Combine(to, Path.GetFileName(directory)));
        }

        foreach (string file in Directory.EnumerateFiles(from))
        {
            File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        }
    }
}
