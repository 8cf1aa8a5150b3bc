using System.Runtime.InteropServices;
using System.Text;

namespace EtcdHa.Core.Staging;

/// <summary>
/// Gives a temporary file its final name on Unix without overwriting another file. Creating a link fails atomically if the name is taken.
/// <c>File.Move</c> checks and renames in two steps, so concurrent cmdlets could overwrite each other's file.
/// </summary>
internal static class HardLink
{
    private const int Exists = 17; // EEXIST, on Linux and macOS

    /// <returns>False on a file system without hard links, and on Windows, where a rename is safe because it never overwrites.</returns>
    /// <exception cref="IOException"><paramref name="name"/> already exists.</exception>
    public static bool TryCreate(string existing, string name)
    {
        if (OperatingSystem.IsWindows())
        {
            return false;
        }

        if (Link(ToCString(existing), ToCString(name)) == 0)
        {
            return true;
        }

        if (Marshal.GetLastPInvokeError() == Exists)
        {
            throw new IOException($"The file '{name}' already exists.");
        }

        return false;
    }

    internal static byte[] ToCString(string path) => Encoding.UTF8.GetBytes(path + '\0');

    [DllImport("libc", EntryPoint = "link", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Link(byte[] existing, byte[] name);
}
