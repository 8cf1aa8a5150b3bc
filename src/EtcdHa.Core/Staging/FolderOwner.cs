using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace EtcdHa.Core.Staging;

/// <summary>
/// Reads the owner and group of a folder, which .NET does not expose. Uses statx, whose result has the same layout on every Linux.
/// </summary>
[SupportedOSPlatform("linux")]
internal static class FolderOwner
{
    private const int CurrentFolder = -100; // AT_FDCWD
    private const int NoFollow = 0x100; // AT_SYMLINK_NOFOLLOW
    private const uint UserAndGroup = 0x18; // STATX_UID | STATX_GID

    /// <summary>Returns null if statx fails, or if the C library is too old to provide it.</summary>
    public static (uint User, uint Group)? Of(string folder)
    {
        byte[] answer = new byte[256];
        try
        {
            return StatX(CurrentFolder, HardLink.ToCString(folder), NoFollow, UserAndGroup, answer) == 0
                ? (BitConverter.ToUInt32(answer, 20), BitConverter.ToUInt32(answer, 24))
                : null;
        }
        catch (EntryPointNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Whether a user is root, the effective user of this process, or the user who started this process with sudo.</summary>
    public static bool IsOwnUser(uint user) => user == 0 || user == EffectiveUser() || IsCallerOfSudo("SUDO_UID", user);

    /// <summary>
    /// Whether a group is root's group, the effective group of this process, or the group of the user who started this process with sudo.
    /// </summary>
    public static bool IsOwnGroup(uint group) => group == 0 || group == EffectiveGroup() || IsCallerOfSudo("SUDO_GID", group);

    private static bool IsCallerOfSudo(string variable, uint id)
        => EffectiveUser() == 0 && uint.TryParse(Environment.GetEnvironmentVariable(variable), out uint caller) && caller == id;

    [DllImport("libc", EntryPoint = "statx")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int StatX(int directory, byte[] path, int flags, uint mask, byte[] answer);

    [DllImport("libc", EntryPoint = "geteuid")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern uint EffectiveUser();

    [DllImport("libc", EntryPoint = "getegid")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern uint EffectiveGroup();
}
