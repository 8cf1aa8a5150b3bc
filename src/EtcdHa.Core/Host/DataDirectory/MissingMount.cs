using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>A file system that is configured to hold a member's data and is not mounted. etcd then runs on the empty mount point, so the
/// contents of the data directory say nothing about the member's data.</summary>
/// <param name="MountPoint">The configured mount point.</param>
/// <param name="Source">The file that configures it: /etc/fstab or a systemd mount unit.</param>
internal sealed record MissingMount(string MountPoint, string Source)
{
    /// <summary>
    /// The shell function <c>missing_mounts DATA WAL</c>. It prints each file system that should hold etcd's data directory or write-ahead
    /// log directory but is not mounted. A file system with the noauto option is printed only if the write-ahead log is also missing.
    /// </summary>
    public static string Function => ShellScript.Load("missing-mounts.sh");

    /// <summary>Parses the output of <see cref="Function"/>; null if no mount is missing.</summary>
    public static MissingMount? Read(RemoteAnswer answer)
        => answer.Rows("not-mounted", 2).Select(row => new MissingMount(row[0], row[1])).FirstOrDefault();

    /// <summary>Returns the error that refuses a command because the file system for the member's data is not mounted.</summary>
    public EtcdHostException Refusal(string hostName, EtcdMember member)
        => new(EtcdError.DataDirectoryNotMounted, hostName, Source, MountPoint) { Subject = member };
}
