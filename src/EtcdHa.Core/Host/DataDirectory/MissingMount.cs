using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>A file system that is configured to hold a member's data and is not mounted. etcd then runs on the empty mount point, so the
/// contents of the data directory say nothing about the member's data.</summary>
/// <param name="MountPoint">The configured mount point.</param>
/// <param name="Source">The file that configures it: /etc/fstab or a systemd mount unit.</param>
internal sealed record MissingMount(string MountPoint, string Source)
{
    /// <summary>
    /// The shell function <c>missing_mounts DATA WAL</c>, whose arguments are etcd's data directory and write-ahead log directory. The
    /// function prints each file system that should hold one of these directories but is not mounted. A file system with the noauto mount
    /// option is printed only if etcd's write-ahead log cannot be found.
    /// </summary>
    public static string Function => ShellScript.Load("missing-mounts.sh");

    /// <summary>
    /// Returns the first unmounted file system that the <c>missing_mounts</c> shell function (<see cref="Function"/>) printed; null if it
    /// printed none.
    /// </summary>
    public static MissingMount? Read(RemoteAnswer answer)
        => answer.Rows("not-mounted", 2).Select(row => new MissingMount(row[0], row[1])).FirstOrDefault();

    /// <summary>Returns the error that refuses a command because the file system for the member's data is not mounted.</summary>
    public EtcdHostException Refusal(string hostName, EtcdMember member)
        => new(EtcdError.DataDirectoryNotMounted, hostName, Source, MountPoint) { Subject = member };
}
