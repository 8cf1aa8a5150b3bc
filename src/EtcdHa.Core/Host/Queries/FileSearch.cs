using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Queries;

/// <summary>Searches the folders in which people leave files, and skips what another user could have written. See file-search.sh.</summary>
internal static class FileSearch
{
    public const string Folders = "/etc/kubernetes /root /home /tmp";

    public static string Function => ShellScript.Load("file-search.sh");

    /// <summary>Returns the same search as a command for the operator, whose shell inserts the user ID before sudo runs.</summary>
    public static string Command(string namePattern)
        => $"find {Folders} -mindepth 1 -maxdepth 3 ! -uid 0 ! -uid $(id -u) -prune -o -perm /022 -prune "
            + $"-o -type f -links 1 -name {PosixShell.Quote(namePattern)} -print";
}
