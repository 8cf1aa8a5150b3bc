using System.Globalization;
using System.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.ControlPlane;

/// <summary>The state of the API server on a control plane host.</summary>
/// <param name="Manifest">The etcd settings in the API server's manifest; null if there is no manifest or it has none.</param>
/// <param name="Text">The manifest's text.</param>
/// <param name="Processes">Only the host's own, not those of ordinary Pods and users.</param>
/// <param name="IsKubeletRunning">Without a running kubelet, a change to the manifest has no effect.</param>
internal sealed record ApiServerFacts(
    ApiServerManifest? Manifest, string Text, PathState File, IReadOnlyList<ApiServerProcess> Processes, bool IsKubeletRunning)
{
    private static readonly string Script = $"kubernetes={ProcessScan.KubernetesFolder}\n" + ShellScript.Load("api-server.sh");

    public static string Path { get; } = UnixPath.Join(EtcdTopology.DefaultManifestDirectory, "kube-apiserver.yaml");

    public static HostQuery<ApiServerFacts> Query { get; } = new(ProcessScan.Functions + ProcessStart.TimeFunction + Script, Read)
    {
        Items = [new PendingFileItem(Path, "", 0), new UnitItem(MemberItems.KubeletUnit, [], "")],
    };

    /// <summary>Whether the host has the manifest of an API server, also one that a restore has stopped.</summary>
    public static HostQuery<bool> IsInstalledQuery { get; } = new(
        $"if [ -e {Path} ] || [ -e {StoppedControlPlane.RestoreFolder}/kube-apiserver.yaml ]; then echo 'has-api-server|yes'; fi",
        answer => answer.Value("has-api-server") is not null);

    /// <summary>Another file that defines the same pod, such as a backup of the manifest; null if there is none.</summary>
    public string? OtherManifest { get; init; }

    /// <summary>False if the host has neither a manifest nor a running API server, for example before <c>kubeadm init</c>.</summary>
    public bool Exists => Text.Length > 0 || Processes.Count > 0;

    /// <summary>The etcd endpoints of the running API server, or else those of its manifest.</summary>
    public IReadOnlyList<string> Servers => Processes is [{ Servers: [_, ..] running }, ..] ? running : Manifest?.Servers ?? [];

    private static ApiServerFacts Read(HostAnswer answer)
    {
        string text = Encoding.UTF8.GetString(Convert.FromBase64String(answer.Value("apiserver-manifest") ?? ""));
        return new(
            ApiServerManifest.Read(text),
            text,
            answer.State.Paths[Path],
            [.. answer.Rows("server", 3).Select(row => ReadProcess(answer, row))],
            answer.State.Units[MemberItems.KubeletUnit].IsRunning)
        {
            OtherManifest = answer.Value("apiserver-copy"),
        };
    }

    private static ApiServerProcess ReadProcess(HostAnswer answer, string[] row)
    {
        IEnumerable<string> arguments = row[2].Split('\x1f', StringSplitOptions.RemoveEmptyEntries).Select(TerminalText.Sanitize);
        return new(
            int.Parse(row[0], CultureInfo.InvariantCulture), long.Parse(row[1], CultureInfo.InvariantCulture),
            ApiServerManifest.ServersOf(arguments))
        {
            NewerEncryptionFile = answer.Value($"newer-encryption-{row[0]}"),
        };
    }
}

/// <summary>A running API server process on a control plane host.</summary>
/// <param name="StartedAt">Clock ticks since boot. Together with the ID, it identifies the process.</param>
/// <param name="Servers">The etcd endpoints on the process's command line.</param>
internal sealed record ApiServerProcess(int Id, long StartedAt, IReadOnlyList<string> Servers)
{
    /// <summary>The EncryptionConfiguration, if it was changed after the process had read it; otherwise null.</summary>
    public string? NewerEncryptionFile { get; init; }
}
