using System.Globalization;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Queries;

/// <summary>
/// Queries the start times of processes on a host. etcd and API servers read their CA file only at startup, so the start time shows whether
/// a process has loaded the current CA file.
/// </summary>
internal static class ProcessStart
{
    /// <summary>Defines <c>start_time TICKS</c>, which prints a process's start as a Unix time, rounded up to a whole second.</summary>
    public const string TimeFunction = """
        start_time() { echo $(($(sed -n 's/^btime //p' /proc/stat) + $1 / 100 + 1)); }

        """;

    private const string ApiServer = "kube-apiserver";
    private const string Etcd = "etcd";

    private const string Function = TimeFunction + """
        started() {
            for id in $(processes_of "$@"); do
                { read -r stat < "/proc/$id/stat"; } 2>/dev/null || continue
                set -- ${stat##*) }
                printf 'started|%s\n' "$(start_time "${20}")"
            done
        }

        """;

    public static HostQuery<bool> IsApiServerRunning { get; }
        = new(Script(ProcessScan.KubernetesFolder, ApiServer), answer => answer.Values("started").Length > 0);

    /// <summary>By the host's clock. The result is null if the API server is not running.</summary>
    public static HostQuery<DateTimeOffset?> OfApiServer { get; } = new(
        IsApiServerRunning.Script, answer => RemoteAnswer.ParseTime(answer.Value("started")));

    /// <summary>Whether the API server has been running since before the file was last modified.</summary>
    public static HostQuery<bool> IsApiServerOlderThan(string path) => IsOlder(Script(ProcessScan.KubernetesFolder, ApiServer), path);

    /// <summary>Whether etcd has been running since before the file was last modified.</summary>
    public static HostQuery<bool> IsEtcdOlderThan(string path, EtcdTopology topology)
        => IsOlder(Script(topology.DataDir, Etcd), path);

    private static string Script(string directory, string program)
        => $"{ProcessScan.Functions}{Function}started {PosixShell.Join(directory, program)}";

    private static HostQuery<bool> IsOlder(string script, string path) => new(
        script,
        answer => answer.Values("started").Any(s => long.Parse(s, CultureInfo.InvariantCulture) < answer.State.Paths[path].ModifiedAt))
    {
        Items = [new PendingFileItem(path, "", 0)],
    };
}
