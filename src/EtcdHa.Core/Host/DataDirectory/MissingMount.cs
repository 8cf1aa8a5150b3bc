using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>A file system that is configured to hold a member's data and is not mounted. etcd then runs on the empty mount point, so the
/// contents of the data directory say nothing about the member's data.</summary>
/// <param name="MountPoint">Where it should be mounted.</param>
/// <param name="Source">The file that configures it: /etc/fstab or a systemd mount unit.</param>
internal sealed record MissingMount(string MountPoint, string Source)
{
    /// <summary><c>missing_mounts DATA WAL</c>. A mount that does not start at boot counts only without a write-ahead log.</summary>
    public static string Function => ShellScript.Load("missing-mounts.sh");

    /// <summary>Reads what <see cref="Function"/> printed; null when nothing is missing.</summary>
    public static MissingMount? Read(RemoteAnswer answer)
        => answer.Rows("not-mounted", 2).Select(row => new MissingMount(row[0], row[1])).FirstOrDefault();

    /// <summary>The error of a command that would use or replace the data.</summary>
    public EtcdHostException Refusal(string hostName, EtcdMember member)
        => new(EtcdError.DataDirectoryNotMounted, hostName, Source, MountPoint) { Subject = member };
}
