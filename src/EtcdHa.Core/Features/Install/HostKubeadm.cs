using System.Text;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// Queries kubeadm on a host without changing the host. This also works for Kubernetes versions that EtcdHa's built-in tables do not cover.
/// </summary>
internal static class HostKubeadm
{
    private const int KubeadmMissing = 71;
    private const int ConfigMissing = 72;
    private const int UnshareMissing = 73;

    private static readonly string VersionScript = $$"""
        command -v kubeadm >/dev/null || exit {{KubeadmMissing}}
        version=$(kubeadm version -o short)
        printf 'version|%s\n' "$version"

        """;

    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Returns the manifest that <c>kubeadm init phase etcd local</c> generates from the host's kubeadmcfg.yaml. kubeadm writes it in a
    /// private mount namespace, so the kubelet never sees it.
    /// </summary>
    /// <exception cref="EtcdHostException"><c>KubeadmNotFound</c>, <c>KubeadmConfigMissing</c>, <c>KubeadmFailed</c>.</exception>
    public static async Task<(string Version, string Manifest)> ManifestAsync(
        HostSession session, MemberTarget target, CancellationToken cancellationToken)
    {
        string script = StatScript.Identity + VersionScript + $$"""
            [ -f "$home/kubeadmcfg.yaml" ] || exit {{ConfigMissing}}
            command -v unshare >/dev/null || exit {{UnshareMissing}}
            # Folders that kubeadm creates or needs are removed afterwards, unless they already existed.
            set --
            for folder in /etc/kubernetes {{EtcdTopology.DefaultManifestDirectory}} {{PosixShell.Quote(target.Topology.DataDir)}}; do
                [ -d "$folder" ] || set -- "$folder" "$@"
            done
            mkdir -p {{EtcdTopology.DefaultManifestDirectory}}
            status=0
            written=$(as_user cat -- "$home/kubeadmcfg.yaml" | unshare --mount sh -c '
                mount -t tmpfs tmpfs {{EtcdTopology.DefaultManifestDirectory}} &&
                kubeadm init phase etcd local --config=/dev/stdin >&2 && base64 -w0 {{MemberItems.ManifestPath}}') || status=$?
            rmdir -- "$@" 2>/dev/null || :
            printf 'manifest|%s\n' "$written"
            exit $status
            """;
        RemoteOutput output = await session.RunAsync("generate the manifest with kubeadm", script, CommandTimeout, cancellationToken);
        string version = output.Answer.Value("version") ?? "";
        return output.ExitCode switch
        {
            0 => (version, Encoding.UTF8.GetString(Convert.FromBase64String(output.Answer.Value("manifest") ?? ""))),
            KubeadmMissing => throw Error(EtcdError.KubeadmNotFound),
            ConfigMissing => throw Error(EtcdError.KubeadmConfigMissing, MemberItems.KubeadmConfigPath),
            UnshareMissing => throw Error(EtcdError.RemoteToolNotFound, "unshare (package util-linux)"),
            _ => throw Error(
                EtcdError.KubeadmFailed, version, target.Topology.KubernetesVersion, RemoteText.LastLines(output.ErrorOutput.Span)),
        };

        EtcdHostException Error(EtcdError id, params object?[] arguments)
            => new(id, [target.HostName, .. arguments]) { Subject = target.Member };
    }

    /// <summary>Returns the images that <c>kubeadm config images list</c> prints on a host.</summary>
    /// <param name="version">The Kubernetes version; null to use kubeadm's own version.</param>
    /// <exception cref="EtcdHostException"><c>KubeadmNotFound</c>, <c>KubeadmImagesFailed</c>.</exception>
    /// <exception cref="EtcdSshException">The host cannot be reached.</exception>
    public static async Task<IReadOnlyList<EtcdImageReference>> ImagesAsync(
        ISshConnector connector, ResolvedSshTarget target, KubernetesVersion? version, CancellationToken cancellationToken)
    {
        string host = target.ToString();
        await using var link = new HostLink(connector, target);
        RemoteShell shell = await link.ConnectAsync(null, cancellationToken);
        string script = VersionScript + $"""
            version={version?.ToString() ?? "$version"}
            images=$(kubeadm config images list --kubernetes-version "$version")
            printf 'kubernetes|%s\n' "$version"
            printf 'image|%s\n' $images
            """;
        RemoteOutput output =
            await shell.RunAsync(new RemoteScript("list kubeadm's images", script) { Timeout = CommandTimeout }, cancellationToken);
        return output.ExitCode switch
        {
            0 => [.. output.Answer.Values("image").Select(image => Read(image, output.Answer.Value("kubernetes") ?? ""))],
            KubeadmMissing => throw new EtcdHostException(EtcdError.KubeadmNotFound, host) { Subject = host },
            _ => throw new EtcdHostException(EtcdError.KubeadmImagesFailed, host, RemoteText.LastLines(output.ErrorOutput.Span))
            {
                Subject = host,
            },
        };
    }

    private static EtcdImageReference Read(string image, string version)
    {
        int tag = image.LastIndexOf(':');
        EtcdImageReference read = new() { Repository = image[..tag], Tag = image[(tag + 1)..], KubernetesVersion = version };
        return KubeadmImages.IsEtcd(read) ? read with { EtcdVersion = EtcdImage.VersionIn(image)?.ToString() } : read;
    }
}
