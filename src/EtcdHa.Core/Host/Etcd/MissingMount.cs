using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Etcd;

/// <summary>
/// A file system that should hold a member's data directory, but is not mounted. While it is unmounted, the data directory may look empty
/// even though the member's data still exists.
/// </summary>
/// <param name="Source">The file that configures the mount: /etc/fstab or a systemd mount unit.</param>
internal sealed record MissingMount(string MountPoint, string Source)
{
    /// <c>missing_mounts DATA WAL</c> prints each unmounted file system that should hold the data directory or the write-ahead log
    /// directory. One with the noauto option is printed only if the write-ahead log is missing.
    public static string Function => ShellScript.Load("missing-mounts.sh");

    /// <summary>The shell command that mounts the file system, without sudo. mount finds only the entries of /etc/fstab.</summary>
    public string MountCommand => Source.EndsWith(".mount", StringComparison.Ordinal)
        ? $"systemctl start {PosixShell.Word(Source.Split('/')[^1])}"
        : $"mount -- {PosixShell.Word(MountPoint)}";

    /// <summary>The first file system that <c>missing_mounts</c> printed, or null.</summary>
    public static MissingMount? Read(RemoteAnswer answer)
        => answer.Rows("not-mounted", 2).Select(row => new MissingMount(row[0], row[1])).FirstOrDefault();

    public EtcdHostException Refusal(string hostName, EtcdMember member)
        => new(EtcdError.DataDirectoryNotMounted, hostName, Source, MountPoint, MountCommand) { Subject = member };
}
