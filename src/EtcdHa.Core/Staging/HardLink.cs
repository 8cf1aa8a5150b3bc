using System.Runtime.InteropServices;
using System.Text;

namespace EtcdHa.Core.Staging;

/// <summary>
/// Creates hard links, the only method on Unix to give a finished file its name without overwriting another file. <c>File.Move</c> checks
/// and renames in two steps, so one of two concurrent runs could overwrite the other's file.
/// </summary>
internal static class HardLink
{
    private const int Exists = 17; // EEXIST, on Linux and macOS

    /// <summary>Creates a hard link to an existing file.</summary>
    /// <returns>False on file systems without hard links, and on Windows, where a rename does not overwrite.</returns>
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
