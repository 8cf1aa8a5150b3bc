using System.Buffers.Text;
using System.Text;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Spec.Yaml;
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

    // The shell script that detects two kinds of etcd that are imported read-only. The first kind runs as its own systemd unit instead of
    // as a static pod. The second kind is the stacked etcd of a control plane node. An etcd counts as stacked if the host's API server
    // connects to it through a loopback address.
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

    public string DatabasePath => HostDatabase.PathOf(WithDataDirectory);

    private EtcdTopology WithDataDirectory => Unknown with
    {
        // etcd's default is NAME.etcd. Like any relative path, it starts at the working directory (server/etcdmain/etcd.go).
        DataDirectory = (Settings["data-dir"] ?? $"{Settings["name"] ?? "default"}.etcd") switch
        {
            ['/', ..] and var absolute => absolute,
            var relative => WorkingDirectory is null ? Unknown.DataDirectory : $"{WorkingDirectory}/{relative}",
        },
    };

    /// <summary>The working directory of an etcd that runs as a service; null for a static pod.</summary>
    private string? WorkingDirectory { get; init; }

    /// <summary>The tool that manages etcd on this host.</summary>
    public EtcdManager ManagedBy { get; init; }

    /// <summary>What shows that another tool manages etcd, such as the name of its systemd unit; null if none does.</summary>
    public string? Evidence { get; init; }

    /// <summary>All settings of an etcd that runs as a service; null for a static pod.</summary>
    public ServiceSettings? Service { get; init; }

    /// <summary>The URLs at which the member may be reachable: those that it advertises, and then those that it listens on.</summary>
    /// <exception cref="EtcdHostException"><c>EtcdTlsDisabled</c>: etcd has no https client URL.</exception>
    public IReadOnlyList<MemberUrl> ClientUrls
    {
        get
        {
            string listened = Settings[EtcdUrls.ListenClientFlag] ?? "http://localhost:2379";
            return !listened.Contains("https:", StringComparison.Ordinal)
                ? throw new EtcdHostException(EtcdError.EtcdTlsDisabled, HostName, listened) { Subject = HostName }
                :
                [
                    .. EtcdUrls.Parse($"{Settings[EtcdUrls.AdvertiseClientFlag]},{listened}").Where(url => url.Scheme == "https")
                        .Select(url => url.Host is "0.0.0.0" or "localhost" ? url with { Host = "127.0.0.1" }
                            : url.Host == "::" ? url with { Host = "::1" } : url)
                        .Distinct(),
                ];
        }
    }

    /// <summary>Inspects the etcd on a host, whether or not it is running.</summary>
    /// <exception cref="EtcdHostException"><c>EtcdNotRunning</c>: the host has neither an etcd process nor a manifest.</exception>
    public static async Task<ObservedHost> InspectAsync(HostSession session, CancellationToken cancellationToken)
    {
        HostQuery<IReadOnlyList<EtcdProcess>> processes = EtcdProcess.Query(Unknown);
        HostQuery<IReadOnlyDictionary<string, string>> texts =
            MemberFacts.TextsOf([MemberSteps.KubeadmConfigPath, KubeletOptions.DefaultConfigPath]);
        HostAnswer answer = await session.QueryAsync(
            [processes, texts, HostEtcd.ManifestQuery, KubeletFacts.Query, OperationRecord.Query, new HostQuery(Script)],
            cancellationToken);
        IReadOnlyList<EtcdProcess> running = answer.Of(processes);
        if ((answer.Of(HostEtcd.ManifestQuery) ?? answer.Of(HostEtcd.StoppedQuery)) is not { } manifest)
        {
            return await OfServiceAsync(session, running, [.. answer.Rows("unit", 2)], cancellationToken);
        }

        string? evidence = answer.Value("etcd-servers") is { } servers && servers.Split(',').Any(IsLoopback)
            ? "--etcd-servers=" + servers
            : answer.Of(KubeletFacts.Query).Kubeconfig ?? answer.Value("control-plane");
        ObservedPod? pod = ObservedPod.Read(manifest);
        EtcdProcess? own = running.OrderBy(p => p.Settings["name"] != pod?.Settings([])["name"]).FirstOrDefault();
        EtcdCommandLine settings = (pod is null ? own?.Settings : own?.Settings.OnHost(pod.Volumes) ?? pod.Settings([]))
            ?? throw NotRunning(session);

        // A migration points the API server at the new members, but the old member beside it is still stacked.
        bool isOldMember = answer.Value("etcd-servers") is not null
            && answer.Of(OperationRecord.Query).OfType<MigrationRecord>().FirstOrDefault() is { } migration
            && migration.NewMembers.All(member => new EtcdMember(member).Name != settings["name"]);
        evidence ??= isOldMember ? "its migration is unfinished" : null;
        return new(
            session.HostName, manifest, settings,
            answer.Of(texts).GetValueOrDefault(MemberSteps.KubeadmConfigPath), answer.Of(KubeletFacts.Query).Version)
        {
            ManagedBy = evidence is null ? EtcdManager.EtcdHa : EtcdManager.Kubeadm,
            Evidence = evidence,
            ForcesNewCluster = pod?.ForcesNewCluster == true || settings.ForcesNewCluster,
            KubeletSetting = answer.Of(texts).TryGetValue(KubeletOptions.DefaultConfigPath, out string? kubelet)
                ? KubeletFields.SettingsIn(kubelet) : null,
        };
    }

    /// <summary>Returns the host's manifest. For a service, returns a manifest that would run etcd with the same settings.</summary>
    /// <param name="image">The image that stands for the etcd program of a service.</param>
    public string ManifestOrEquivalent(string image)
    {
        if (Service is null)
        {
            return Manifest;
        }

        IEnumerable<EtcdNameValue> flags = ServiceSettings.MemberFlags.Where(flag => Settings[flag] is not null)
            .Select(flag => new EtcdNameValue(flag, Settings[flag]!)).Concat(Service.For(image).Portable);
        string command = string.Join(", ", flags.Select(flag => YamlText.Quoted($"--{flag.Name}={flag.Value}")));
        return $$"""
            spec:
              containers:
              - { name: etcd, image: "{{image}}", command: [etcd, {{command}}], volumeMounts: [{ name: root, mountPath: / }] }
              volumes:
              - { name: root, hostPath: { path: / } }
            """;
    }

    /// <summary>Reads the cluster ID and the member ID from the data on the host. Returns null if the host has no readable data.</summary>
    public async Task<WalMetadata?> DataIdsAsync(HostSession session, CancellationToken cancellationToken)
    {
        var member = new EtcdMember("", "") { ExtraArgs = Settings[WalVolume.Flag] is { } log ? [new(WalVolume.Flag, log)] : [] };
        return (await session.QueryAsync(DataDirectoryState.Query(WithDataDirectory, member), cancellationToken)).Metadata;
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

    // The process query ignores an etcd that runs neither as root nor as the owner of the given directory. A system service is trusted
    // whatever its user, so it is queried again with its own /proc directory, which belongs to that user.
    private static async Task<ObservedHost> OfServiceAsync(
        HostSession session, IReadOnlyList<EtcdProcess> running, string[][] units, CancellationToken cancellationToken)
    {
        if (running.Count == 0
            && Array.Find(units, u => u[1].Length > 0 && !u[1].StartsWith("user@", StringComparison.Ordinal)) is [var id, _])
        {
            running = await session.QueryAsync(EtcdProcess.Query(Unknown with { DataDirectory = "/proc/" + id }), cancellationToken);
        }

        return running is not [{ } etcd, ..] ? throw NotRunning(session) : new(session.HostName, "", etcd.Settings, null, null)
        {
            ManagedBy = EtcdManager.Systemd,
            WorkingDirectory = $"/proc/{etcd.Id}/cwd",
            Service = await session.QueryAsync(ServiceSettings.Query(etcd), cancellationToken),
            Evidence = Array.Find(units, u => u[0] == $"{etcd.Id}") is [_, { Length: > 0 } unit] ? unit
                : $"etcd runs, but {MemberSteps.ManifestPath} does not exist",
            ForcesNewCluster = etcd.Settings.ForcesNewCluster,
        };
    }

    private static EtcdHostException NotRunning(HostSession session)
        => new(EtcdError.EtcdNotRunning, session.HostName, MemberSteps.ManifestPath) { Subject = session.HostName };

    private static bool IsLoopback(string url) => MemberUrl.Parse(url)?.Host is "127.0.0.1" or "::1" or "localhost";
}
