using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Queries;

/// <summary>
/// Runs one of etcd's programs without the host's root rights, because the container or the owner of the data can replace that program.
/// </summary>
/// <remarks>
/// The program runs as a user without an account. It sees the network, a read-only /usr, one folder as /work, and copies of the files in
/// ETCDCTL_CACERT, ETCDCTL_CERT and ETCDCTL_KEY. This needs only util-linux and coreutils, and so works with every container runtime.
/// </remarks>
internal static class Confinement
{
    /// <summary>The user ID and the group ID. Neither systemd ("Users, Groups, UIDs and GIDs") nor a distribution allocates it.</summary>
    public const string User = "65530";

    /// <summary>The start of a shell command. The folder or an empty word, the program and its arguments follow.</summary>
    public const string Command = "unshare --mount --pid --ipc --fork sh -ec \"$confine\" sh";

    /// <summary>Sets the variable that <see cref="Command"/> needs.</summary>
    public static string Definition { get; }
        = $"confine={PosixShell.Quote($"user={User}\n{SELinux.Functions}{ShellScript.Load("confine.sh")}")}\n";
}
