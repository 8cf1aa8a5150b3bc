using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>
/// A file system that should hold a member's data directory, but is not mounted. While it is unmounted, the data directory may look empty
/// even though the member's data still exists.
/// </summary>
/// <param name="MountPoint">The configured mount point.</param>
/// <param name="Source">The file that configures the mount: /etc/fstab or a systemd mount unit.</param>
internal sealed record MissingMount(string MountPoint, string Source)
{
    /// <summary>
    /// The source code of the shell function <c>missing_mounts DATA WAL</c>. DATA is etcd's data directory, and WAL is its write-ahead log
    /// directory. The function prints each unmounted file system that should hold one of these directories. If a file system has the noauto
    /// mount option, the function prints it only if etcd's write-ahead log is missing.
    /// </summary>
    public static string Function => ShellScript.Load("missing-mounts.sh");

    /// <summary>
    /// Parses the output of the <c>missing_mounts</c> shell function, which lists the unmounted file systems that should hold etcd's data.
    /// Returns the first file system in the list, or null if the list is empty.
    /// </summary>
    public static MissingMount? Read(RemoteAnswer answer)
        => answer.Rows("not-mounted", 2).Select(row => new MissingMount(row[0], row[1])).FirstOrDefault();

    /// <summary>Returns the error that refuses a command because the file system for the member's data is not mounted.</summary>
    public EtcdHostException Refusal(string hostName, EtcdMember member)
        => new(EtcdError.DataDirectoryNotMounted, hostName, Source, MountPoint) { Subject = member };
}
