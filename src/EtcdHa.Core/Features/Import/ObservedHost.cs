using System.Buffers.Text;
using System.Text;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Import;

/// <summary>The information that was read from an etcd member's host while a running cluster is being imported into a topology.</summary>
/// <param name="Manifest">The text of the etcd manifest.</param>
/// <param name="Settings">The settings that etcd runs with, or would start with. Paths in the settings refer to the host's file system, not
/// the container's.</param>
/// <param name="KubeadmConfig">The kubeadm configuration in the SSH user's home directory, or null if there is none.</param>
/// <param name="KubeletVersion">The version from <c>kubelet --version</c>, or null if it is unknown.</param>
internal sealed record ObservedHost(
    string HostName, string Manifest, EtcdCommandLine Settings, string? KubeadmConfig, string? KubeletVersion)
{
    private static readonly EtcdTopology Unknown = new() { Members = [], KubernetesVersion = "" };

    // The shell script that detects two kinds of etcd that cannot be imported. The first kind runs as its own systemd unit instead of as a
    // static pod. The second kind is the stacked etcd of a control plane node. An etcd counts as stacked if the host's API server connects
    // to it through a loopback address.
    private const string Script = """
        for process in /proc/[0-9]*; do
            { read -r comm < "$process/comm"; } 2>/dev/null && [ "$comm" = etcd ] || continue
            printf 'unit|%s|%s\n' "${process#/proc/}" \
                "$(sed -n 's,^.*/\([^/]*\.service\)$,\1,p' "$process/cgroup" 2>/dev/null | head -n 1)"
        done
        if [ -e /etc/kubernetes/manifests/kube-apiserver.yaml ] && [ -e /etc/kubernetes/kubelet.conf ]; then
            echo 'control-plane|/etc/kubernetes/kubelet.conf'
        fi
        sed -n "s/^ *- *[\"']*--etcd-servers=\([^\"' ]*\).*/etcd-servers|\1/p" \
            /etc/kubernetes/manifests/kube-apiserver.yaml 2>/dev/null || :

        """;

    // A shell function that prints a certificate file. If the file also contains a private key, the function omits the key, so that the key
    // never leaves the host.
    private const string CertificateFunction = """
        certificate_text() {
            printf 'certificate|%s\n' "$({
                if grep -q 'PRIVATE KEY' "$1"; then sed '/PRIVATE KEY/,/PRIVATE KEY/d' "$1"; else cat "$1"; fi
            } 2>/dev/null | base64 -w0)"
        }

        """;

    /// <summary>
    /// The custom settings in the host's KubeletConfiguration file, as JSON; null if there are none. The file is looked for only at the
    /// path where EtcdHa writes it by default.
    /// </summary>
    public string? KubeletSetting { get; init; }

    /// <summary>Whether the member's etcd is configured with the <c>--force-new-cluster</c> flag.</summary>
    public bool ForcesNewCluster { get; init; }

    /// <summary>The paths of the member's certificates and keys, as configured in the member's etcd settings, such as
    /// trusted-ca-file.</summary>
    public IReadOnlyList<CertificateFile> CertificateFiles => CertificateFile.OfMember(
        EtcdCommandLine.CertificatesDirectoryOf(Settings["trusted-ca-file"]) ?? EtcdTopology.DefaultCertificatesDirectory, Settings);

    /// <summary>The URL at which a client that runs on the member's host can connect to the member.</summary>
    /// <exception cref="EtcdHostException"><c>EtcdTlsDisabled</c>: etcd has no https client URL.</exception>
    public MemberUrl ClientUrl
    {
        get
        {
            string urls = Settings["listen-client-urls"] ?? "http://localhost:2379";
            MemberUrl url = urls.Split(',').Select(u => MemberUrl.Parse(u.Trim())).FirstOrDefault(u => u?.Scheme == "https")
                ?? throw new EtcdHostException(EtcdError.EtcdTlsDisabled, HostName, urls) { Subject = HostName };
            return url with { Host = url.Host switch { "0.0.0.0" or "localhost" => "127.0.0.1", "::" => "::1", var host => host } };
        }
    }

    /// <exception cref="EtcdHostException"><c>EtcdNotRunning</c>, <c>EtcdNotStaticPod</c>, <c>EtcdStacked</c>: the host has no etcd, or
    /// another tool manages its etcd.</exception>
    public static async Task<ObservedHost> InspectAsync(HostSession session, CancellationToken cancellationToken)
    {
        HostQuery<IReadOnlyList<EtcdProcess>> processes = EtcdProcess.Query(Unknown);
        HostQuery<IReadOnlyDictionary<string, string>> texts =
            MemberFacts.TextsOf([MemberSteps.ManifestPath, MemberSteps.KubeadmConfigPath, KubeletOptions.DefaultConfigPath]);
        HostAnswer answer = await session.QueryAsync([processes, texts, KubeletFacts.Query, new HostQuery(Script)], cancellationToken);
        IReadOnlyList<EtcdProcess> running = answer.Of(processes);
        if (!answer.Of(texts).TryGetValue(MemberSteps.ManifestPath, out string? manifest))
        {
            throw running is [{ } other, ..]
                ? Refused(EtcdError.EtcdNotStaticPod, other, UnitOf(other), MemberSteps.ManifestPath)
                : Refused(EtcdError.EtcdNotRunning, MemberSteps.ManifestPath);
        }

        string? evidence = answer.Value("etcd-servers") is { } servers && servers.Split(',').Any(IsLoopback)
            ? "--etcd-servers=" + servers
            : answer.Of(KubeletFacts.Query).Kubeconfig ?? answer.Value("control-plane");
        if (evidence is not null)
        {
            throw Refused(EtcdError.EtcdStacked, evidence);
        }

        ObservedPod? pod = ObservedPod.Read(manifest);
        EtcdProcess own = running.FirstOrDefault(p => p.Settings["name"] == pod?.Settings([])["name"])
            ?? (running is [{ } any, ..] ? any : throw Refused(EtcdError.EtcdNotRunning, MemberSteps.ManifestPath));
        return new(
            session.HostName, manifest, pod is null ? own.Settings : own.Settings.OnHost(pod.Volumes),
            answer.Of(texts).GetValueOrDefault(MemberSteps.KubeadmConfigPath), answer.Of(KubeletFacts.Query).Version)
        {
            ForcesNewCluster = pod?.ForcesNewCluster == true || own.Settings.ForcesNewCluster,
            KubeletSetting = answer.Of(texts).TryGetValue(KubeletOptions.DefaultConfigPath, out string? kubelet)
                ? KubeletFields.SettingsIn(kubelet) : null,
        };

        string UnitOf(EtcdProcess process)
            => answer.Rows("unit", 2).FirstOrDefault(u => u[0] == $"{process.Id}") is [_, { Length: > 0 } unit] ? unit : "another program";

        EtcdHostException Refused(EtcdError id, params object[] what)
            => new(id, [session.HostName, .. what]) { Subject = session.HostName };
    }

    /// <summary>
    /// Returns the host's certificates in PEM format, including the CA certificate. The dictionary key is kubeadm's name for the
    /// certificate, such as <c>etcd/server</c>. A certificate whose file is missing is omitted.
    /// </summary>
    public async Task<IReadOnlyDictionary<string, string>> CertificatesAsync(HostSession session, CancellationToken cancellationToken)
    {
        IReadOnlyList<CertificateFile> files = CertificateFiles;
        var query = new HostQuery<string[]>(
            CertificateFunction + string.Concat(files.Select(f => $"certificate_text {PosixShell.Quote(f.Path)}\n")),
            answer => answer.Values("certificate") is { } encoded && encoded.Length == files.Count && encoded.All(t => Base64.IsValid(t))
                ? encoded : throw answer.Unreadable());
        return files.Zip(await session.QueryAsync(query, cancellationToken)).Where(f => f.Second.Length > 0).DistinctBy(f => f.First.Name)
            .ToDictionary(f => f.First.Name, f => Encoding.UTF8.GetString(Convert.FromBase64String(f.Second)));
    }

    private static bool IsLoopback(string url) => MemberUrl.Parse(url)?.Host is "127.0.0.1" or "::1" or "localhost";
}
