using System.Globalization;
using EtcdHa.Core.Documents.Steps;

namespace EtcdHa.Core.Host;

/// <summary>
/// Queries the start times of processes on a host. etcd and API servers read their CA file only at startup, so the start time shows whether
/// a process has loaded the current CA file.
/// </summary>
internal static class ProcessStart
{
    public const string ApiServer = "kube-apiserver";
    public const string Etcd = "etcd";

    // Start times are rounded up to a whole second. Processes outside the host's network namespace belong to unrelated pods.
    private const string Function = """
        started() {
            boot=$(sed -n 's/^btime //p' /proc/stat)
            for process in /proc/[0-9]*; do
                { read -r comm < "$process/comm"; } 2>/dev/null || continue
                [ "$comm" = "$1" ] || continue
                [ "$(readlink "$process/ns/net")" = "$(readlink /proc/self/ns/net)" ] || continue
                stat=$(cat "$process/stat" 2>/dev/null) || continue
                set -- "$1" ${stat##*) }
                [ "$2" = Z ] || printf 'started|%s\n' "$((boot + ${21} / 100 + 1))"
            done
        }

        """;

    public static HostQuery<bool> IsRunning(string program)
        => new($"{Function}started {program}", answer => answer.Values("started").Length > 0);

    /// <summary>Whether the program has been running since before the file was last modified.</summary>
    public static HostQuery<bool> IsBeforeChangeOf(string program, string path) => new(
        $"{Function}started {program}",
        answer => answer.Values("started").Any(s => long.Parse(s, CultureInfo.InvariantCulture) < answer.State.Paths[path].ModifiedAt))
    {
        Steps = [new PendingFileStep(path, "", 0)],
    };
}
