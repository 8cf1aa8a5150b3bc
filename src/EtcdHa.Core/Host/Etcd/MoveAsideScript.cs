using System.Globalization;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Etcd;

/// <summary>
/// Shell functions that rename files instead of deleting them, and that check whether etcd still uses a data directory. A renamed file
/// stays on the same file system, and its new name contains a UTC timestamp. Each rename is synced to disk and reported as
/// <c>moved|OLD PATH|NEW PATH</c>.
/// </summary>
internal static class MoveAsideScript
{
    /// <summary>The exit code if the data cannot be moved because etcd still uses it.</summary>
    public const int InUse = 78;

    /// <summary>The exit code if etcd is still running at the timeout.</summary>
    public const int StillRunning = 79;

    /// <c>aside FROM TO</c> renames a file or directory. It does nothing if FROM does not exist, and fails if TO exists.
    public const string Aside = """
        aside() {
            [ -e "$1" ] || [ -L "$1" ] || return 0
            [ ! -e "$2" ] || { echo "$2 already exists" >&2; exit 77; }
            mv -T -- "$1" "$2"
            sync -- "${1%/*}/" "${2%/*}/"
            printf 'moved|%s|%s\n' "$1" "$2"
        }

        """;

    /// <summary>
    /// Appends a timestamp to a leftover etcd.yaml.stopped, because stopping etcd needs that name. Requires <see cref="Functions"/>.
    /// </summary>
    public static string ArchiveStoppedManifest { get; }
        = $"aside {PosixShell.Quote(MemberItems.StoppedManifestPath)} {PosixShell.Quote(MemberItems.StoppedManifestPath)}.$stamp\n";

    /// <summary>The shell functions that move etcd's data aside, and check whether processes are still running.</summary>
    public static string Functions { get; } = ProcessScan.Functions + Aside + ShellScript.Load("data-aside.sh");

    /// <summary>The shell functions that stop a static pod on a Kubernetes node. Requires <see cref="Functions"/>.</summary>
    public static string EndProcesses { get; } = ShellScript.Load("end-processes.sh") + "\n";

    /// <summary>Names the process after <see cref="InUse"/> or <see cref="StillRunning"/>.</summary>
    public static string DataUser(RemoteOutput output) => output.Answer.Value("data-user") ?? "process unknown";

    /// <summary>
    /// Returns a script that stops etcd by moving its manifest away, and waits until the member's processes have exited and the data is not
    /// in use. After a timeout or an interruption it moves the manifest back. Appended commands can do the same with <c>back</c>.
    /// </summary>
    /// <param name="isForGood">Whether to also wait for some time without any etcd. The kubelet may start a crash-looping etcd once more
    /// before it notices that the manifest is gone.</param>
    /// <param name="keptAs">Where the manifest goes; null for a timestamped name in the parent of the static pod folder.</param>
    /// <param name="idlePort">The client port of an etcd that has nothing left to save; null to give etcd its whole grace period.</param>
    public static string Stop(
        string manifest, HostEtcd host, string data, TimeSpan wait, bool isForGood, string? keptAs = null, int? idlePort = null)
    {
        string[] etcds = [.. host.Own.Select(etcd => string.Create(CultureInfo.InvariantCulture, $"{etcd.Id}:{etcd.StartedAt}"))];
        bool isNode = host.Kubeconfig is not null;

        // A restarted kubelet has forgotten the pod, so only a start that the container runtime has already begun can follow.
        int calmSeconds = isNode ? 1 : 3;
        string folder = UnixPath.Parent(manifest);
        string aside = UnixPath.Join(UnixPath.Parent(folder), manifest[(folder.Length + 1)..]);
        string to = keptAs is null ? PosixShell.Quote(aside) + ".$stamp" : PosixShell.Quote(keptAs);
        return EndProcesses
            + $"manifest={PosixShell.Quote(manifest)} out={to} is_node={(isNode ? "yes" : "")}\n"
            + $"stopped_data={PosixShell.Quote(data)} stopped_etcds={PosixShell.Quote(string.Join(' ', etcds))}\n"
            + $"wait_seconds={(int)Math.Ceiling(wait.TotalSeconds)} calm_polls={(isForGood ? 4 * calmSeconds : 1)}\n"
            + $"idle_port={idlePort?.ToString("X4", CultureInfo.InvariantCulture)}\n"
            + ShellScript.Load("stop-etcd.sh");
    }
}
