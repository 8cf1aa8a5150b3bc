using System.Runtime.InteropServices;
using System.Text;

namespace EtcdHa.Core.Staging;

/// <summary>
/// Creates hard links. On Unix, a hard link is the only way to give a finished file its name without overwriting an existing file.
/// <c>File.Move</c> checks and renames in two steps, so two concurrent cmdlets could overwrite each other's file.
/// </summary>
internal static class HardLink
{
    private const int Exists = 17; // EEXIST, on Linux and macOS

    /// <summary>Creates a hard link to an existing file.</summary>
    /// <returns>False if no link was created: the file system has no hard links, or the platform is Windows. Windows needs no link, because
    /// a rename there never overwrites a file.</returns>
    /// <exception cref="IOException">A file with that name already exists.</exception>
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
