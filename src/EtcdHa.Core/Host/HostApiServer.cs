using System.Globalization;
using System.Text;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host;

/// <summary>The API server of a control plane's host.</summary>
/// <param name="Manifest">What its static pod says of etcd; null: there is none, or it names no etcd.</param>
/// <param name="Text">The manifest's text.</param>
/// <param name="Processes">Those that run in the host's network, with the endpoints they were started with. Others are tenants', in
/// pods.</param>
/// <param name="IsKubeletRunning">True when the kubelet's unit runs: only then a manifest has an effect.</param>
internal sealed record HostApiServer(
    ApiServerManifest? Manifest, string Text, PathState File, IReadOnlyList<ApiServerProcess> Processes, bool IsKubeletRunning)
{
    // Of the command line only what names etcd leaves the host.
    private const string Script = """
        ! [ -f /etc/kubernetes/manifests/kube-apiserver.yaml ] ||
            printf 'manifest|%s\n' "$(head -c 262144 /etc/kubernetes/manifests/kube-apiserver.yaml | base64 -w0)"
        for process in /proc/[0-9]*; do
            { read -r comm < "$process/comm"; } 2>/dev/null || continue
            [ "$comm" = kube-apiserver ] || continue
            [ "$(readlink "$process/ns/net")" = "$(readlink /proc/self/ns/net)" ] || continue
            { read -r stat < "$process/stat"; } 2>/dev/null || continue
            set -- ${stat##*) }
            [ "$1" != Z ] || continue
            servers=$({ tr '\000\n' '\n ' < "$process/cmdline"; } 2>/dev/null |
                sed -n -e '/^--etcd[-_]servers=/p' -e '/^--etcd[-_]servers$/{' -e p -e n -e p -e '}' | tr '\n' '\037') || continue
            printf 'server|%s|%s|%s\n' "${process#/proc/}" "${20}" "$servers"
        done
        """;

    /// <summary>Where kubeadm has its manifest.</summary>
    public static string Path { get; } = UnixPath.Join(EtcdTopology.DefaultManifestDirectory, "kube-apiserver.yaml");

    public static HostQuery<HostApiServer> Query { get; } = new(Script, Read)
    {
        Steps = [new PendingFileStep(Path, "", 0), new UnitStep(MemberSteps.KubeletUnit, [], "")],
    };

    private static HostApiServer Read(HostAnswer answer)
    {
        string text = Encoding.UTF8.GetString(Convert.FromBase64String(answer.Value("manifest") ?? ""));
        return new(
            ApiServerManifest.Read(text),
            text,
            answer.State.Paths[Path],
            [
                .. answer.Rows("server", 3).Select(f => new ApiServerProcess(
                    int.Parse(f[0], CultureInfo.InvariantCulture),
                    long.Parse(f[1], CultureInfo.InvariantCulture),
                    ApiServerManifest.ServersOf(f[2].Split('\x1f', StringSplitOptions.RemoveEmptyEntries).Select(RemoteText.Visible)))),
            ],
            answer.State.Units[MemberSteps.KubeletUnit].IsRunning);
    }
}

/// <param name="StartedAt">When it started, in clock ticks since the host's own start: with the ID it names one process for ever.</param>
/// <param name="Servers">Its etcd endpoints.</param>
internal sealed record ApiServerProcess(int Id, long StartedAt, IReadOnlyList<string> Servers);
