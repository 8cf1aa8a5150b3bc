using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace EtcdHa.Core.Staging;

/// <summary>
/// Creates folders and key files on Windows that only the current user, Administrators and SYSTEM can open. This is the Windows equivalent
/// of the Unix modes 0700 and 0600. Without these explicit permissions, a folder outside the user's profile would inherit the drive's
/// permissions, which usually let everyone read the folder.
/// </summary>
[SupportedOSPlatform("windows")]
internal static class WindowsAccess
{
    /// <summary>Creates a private folder. New files and subfolders inherit its permissions.</summary>
    public static void CreateFolder(string folder)
        => new DirectoryInfo(folder).Create(
            Private(new DirectorySecurity(), InheritanceFlags.ContainerInherit | InheritanceFlags.ObjectInherit));

    public static FileStream CreateFile(string path) => new FileInfo(path).Create(
        FileMode.CreateNew, FileSystemRights.Write, FileShare.None, 1, FileOptions.None, PrivateFile());

    /// <summary>Restricts a file to the user, Administrators and SYSTEM.</summary>
    public static void Protect(string path) => new FileInfo(path).SetAccessControl(PrivateFile());

    private static FileSecurity PrivateFile() => Private(new FileSecurity(), InheritanceFlags.None);

    private static T Private<T>(T security, InheritanceFlags inheritance)
        where T : FileSystemSecurity
    {
        security.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        using WindowsIdentity user = WindowsIdentity.GetCurrent();
        SecurityIdentifier[] all =
            [user.User!, new(WellKnownSidType.BuiltinAdministratorsSid, null), new(WellKnownSidType.LocalSystemSid, null)];
        foreach (SecurityIdentifier who in all)
        {
            security.AddAccessRule(
                new FileSystemAccessRule(who, FileSystemRights.FullControl, inheritance, PropagationFlags.None, AccessControlType.Allow));
        }

        return security;
    }
}
