using System.Runtime.InteropServices;
using System.Text;

namespace EtcdHa.Core.Staging;

/// <summary>
/// Creates hard links. On Unix, EtcdHa uses a hard link to give a temporary file its final name, because creating a link fails if the name
/// is taken. <c>File.Move</c> is not safe for this purpose: it checks the name and renames the file in two separate steps, so concurrent
/// cmdlets could overwrite each other's file.
/// </summary>
internal static class HardLink
{
    private const int Exists = 17; // EEXIST, on Linux and macOS

    /// <summary>Creates a hard link to an existing file.</summary>
    /// <returns>True if the link was created. False on Windows, and on a file system that does not support hard links. On Windows, the
    /// caller can safely rename the file instead, because a rename there never overwrites a file.</returns>
    /// <exception cref="IOException">A file already exists at the path <paramref name="name"/>.</exception>
    public static bool TryCreate(string existing, string name)
    {
        if (OperatingSystem.IsWindows())
        {
            return false;
        }

        if (Link(Native(existing), Native(name)) == 0)
        {
            return true;
        }

        return Marshal.GetLastPInvokeError() == Exists ? throw new IOException($"The file '{name}' already exists.") : false;
    }

    internal static byte[] Native(string path) => Encoding.UTF8.GetBytes(path + '\0');

    // link(2)
    [DllImport("libc", EntryPoint = "link", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Link(byte[] existing, byte[] name);
}
