using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Configuration.Yaml;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Features.Import;

/// <summary>An etcd that runs as a service, and not as a static pod.</summary>
/// <param name="Settings">All its settings.</param>
internal sealed record SurveyedService(ServiceSettings Settings, string WorkingDirectory)
{
    /// <summary>The host's path of the data directory; null if the path could not be determined.</summary>
    public string? DataDirectory { get; init; }

    /// <summary>The etcd version; null if it is unknown. It is not read while the service runs, because etcd then reports it.</summary>
    public string? Version { get; init; }
}

/// <summary>
/// A host for which no current topology is known. It may run a member of the cluster, a member of another cluster, or no member at all.
/// </summary>
/// <param name="Via">The member whose SSH settings reach the host.</param>
/// <param name="Manifest">The text of the etcd manifest, also of a stopped member; empty if the host has none.</param>
/// <param name="Settings">The settings that etcd runs with, or would start with. Paths in the settings refer to the host's file system, not
/// the container's. A path that no host folder is mounted at is marked: see <see cref="PodVolumes.IsOnHost"/>.</param>
internal sealed partial record SurveyedHost(EtcdMember Via, string HostName, string Manifest, EtcdCommandLine Settings)
{
    private static readonly EtcdTopology DefaultTopology = new() { Members = [], KubernetesVersion = "" };

    public string? Name => Settings["name"];

    /// <summary>The name, or etcd's default.</summary>
    public string EffectiveName => Name ?? "default";

    public PeerSettings Peers => new(Settings);

    public string? PeerUrl => Peers.Url?.ToString() ?? Settings["initial-advertise-peer-urls"]?.Split(',')[0];

    public bool IsEtcdRunning { get; init; }

    public bool IsDataUnreadable { get; init; }

    /// <summary>Whether the host has the manifest of an API server. The API server may be down.</summary>
    public bool HasApiServer { get; init; }

    /// <summary>Null if the host has no readable etcd data.</summary>
    public string? ClusterId { get; init; }

    /// <summary>Null if the host has no readable etcd data.</summary>
    public string? MemberId { get; init; }

    public IReadOnlyList<ClusterRecord> Records { get; init; } = [];

    public IReadOnlyList<OperationRecord> Operations { get; init; } = [];

    public AppliedSettings AppliedSettings { get; init; } = AppliedSettings.None;

    /// <summary>The certificates in PEM format, by kubeadm's name, such as <c>etcd/server</c>. Missing files are omitted.</summary>
    public IReadOnlyDictionary<string, string> Certificates { get; init; } = new Dictionary<string, string>();

    public string? Ca => Certificates.GetValueOrDefault(KubeadmCertificates.CaName);

    public string CaKeyPath => CertificatePaths.KeyBeside(CaPath);

    public string CaPath => CertificateFiles.First(file => file.Name == KubeadmCertificates.CaName).Path;

    public ClusterIdentity Identity => ClusterIdentity.FromHost(
        ClusterId, Records, PlacedCertificateOf(KubeadmCertificates.CaName), PlacedCertificateOf(KubeadmCertificates.PeerName));

    /// <summary>The text of kubeadmcfg.yaml; null if there is none, or if the topology lists it as unmanaged.</summary>
    public string? KubeadmConfig { get; init; }

    /// <summary>Null if <see cref="KubeadmConfig"/> is null or invalid.</summary>
    public KubeadmEtcdConfig? Config { get; init; }

    /// <summary>The value of initial-cluster in kubeadmcfg.yaml, which EtcdHa keeps up to date; null if there is none.</summary>
    public string? ConfiguredCluster => Config?.ExtraArgs.LastOrDefault(argument => argument.Name == "initial-cluster")?.Value;

    /// <summary>The version from <c>kubelet --version</c>; null if it is unknown.</summary>
    public string? KubeletVersion { get; init; }

    /// <summary>
    /// The custom settings in the host's KubeletConfiguration file, as JSON; null if there are none. The file is looked for only at the
    /// path where EtcdHa writes it by default.
    /// </summary>
    public string? KubeletSetting { get; init; }

    public bool ForcesNewCluster { get; init; }

    /// <summary>The paths of the certificates and keys, according to etcd's settings.</summary>
    public IReadOnlyList<CertificateFile> CertificateFiles => CertificateFile.ListForMember(
        EtcdCommandLine.CertificatesDirectoryOf(Settings["trusted-ca-file"]) ?? EtcdTopology.DefaultCertificatesDirectory, Settings);

    public string DatabasePath => HostDatabase.PathOf(TopologyForQueries);

    public string DataDirectory
    {
        get
        {
            // etcd's default is NAME.etcd. Like any relative path, it starts at the working directory (server/etcdmain/etcd.go).
            string directory = Settings["data-dir"] ?? $"{EffectiveName}.etcd";
            bool isOnlyInContainer = !PodVolumes.IsOnHost(directory);
            if (isOnlyInContainer)
            {
                return ObservedPod.Read(Manifest)?.Volumes.DataVolume?.HostPath ?? EtcdTopology.DefaultDataDirectory;
            }

            if (directory.StartsWith('/'))
            {
                return directory;
            }

            return Service is null ? EtcdTopology.DefaultDataDirectory : $"{Service.WorkingDirectory}/{directory}";
        }
    }

    /// <summary>
    /// The members in --initial-cluster. etcd reads the flag only at its first start, so it does not prove a member list.
    /// </summary>
    public IReadOnlyList<EtcdClusterMember> InitialMembers => InitialClusterFlag.MembersOf(Settings);

    /// <summary>The query for the last errors in etcd's log.</summary>
    public HostQuery<string> LogQuery => EtcdLog.Query(TopologyForQueries, Via);

    // The queries for a host take the data directory from a topology.
    private EtcdTopology TopologyForQueries => DefaultTopology with { DataDir = DataDirectory };

    public EtcdManager ManagedBy { get; init; }

    /// <summary>Why <see cref="Settings"/> must not become the desired state; null if they may.</summary>
    public string? Doubt { get; init; }

    /// <summary>The configuration that kubeadm was probably given for this member; null if none was found.</summary>
    public KubeadmFile? KubeadmFile { get; init; }

    /// <summary>What shows that another tool manages etcd, such as the name of its systemd unit; null if none does.</summary>
    public string? Evidence { get; init; }

    /// <summary>Null for a static pod.</summary>
    public SurveyedService? Service { get; init; }

    /// <summary>The URLs at which the member may be reachable: those that it advertises, and then those that it listens on.</summary>
    /// <exception cref="EtcdHostException"><c>EtcdTlsDisabled</c>: etcd has no https client URL.</exception>
    public IReadOnlyList<MemberUrl> ClientUrls
    {
        get
        {
            string listened = Settings[EtcdUrls.ListenClientFlag] ?? "http://localhost:2379";
            if (!listened.Contains("https:", StringComparison.Ordinal))
            {
                throw new EtcdHostException(EtcdError.EtcdTlsDisabled, HostName, listened) { Subject = HostName };
            }

            IEnumerable<MemberUrl> urls = EtcdUrls.Parse($"{Settings[EtcdUrls.AdvertiseClientFlag]},{listened}");
            return [.. urls.Where(url => url.Scheme == "https").Select(WithLoopback).Distinct()];

            static MemberUrl WithLoopback(MemberUrl url) => url.Host switch
            {
                "0.0.0.0" or "localhost" => url with { Host = "127.0.0.1" },
                "::" => url with { Host = "::1" },
                _ => url,
            };
        }
    }

    /// <summary>Checks whether the host's CA file contains at least one of the given PEM-encoded CA certificates.</summary>
    public bool Trusts(string? cas)
        => Pem.Certificates(Ca ?? "").Any(own => Pem.Certificates(cas ?? "").Any(other => own.SequenceEqual(other)));

    public CertificateDocument? Certificate(string name)
        => Certificates.TryGetValue(name, out string? pem) ? CertificateDocument.TryRead(pem, out _) : null;

    public string[] SansOf(string name)
    {
        CertificateDocument? certificate = Certificate(name);
        if (certificate is null)
        {
            return [];
        }

        return [.. certificate.Extensions.AlternativeNames
            .Where(san => san.Kind is AlternativeName.Dns or AlternativeName.IP)
            .Select(san => san.Value)];
    }

    /// <summary>Returns a manifest with some of the settings. It stands for a service, or for a manifest that cannot be imported.</summary>
    /// <param name="dataDirectory">Replaces the member's data directory, because a topology has one for all members.</param>
    public string EquivalentManifest(IEnumerable<string> names, string image, string dataDirectory)
    {
        List<EtcdNameValue> flags = [];
        foreach (string name in names.Where(name => name != "data-dir"))
        {
            if (Settings[name] is { } value)
            {
                flags.Add(new(name, value));
            }
        }

        flags.Add(new("data-dir", dataDirectory));
        if (Service is not null)
        {
            flags.AddRange(Service.Settings.Partition(image).Portable);
        }

        string quotedImage = YamlText.Quoted(image);
        string command = string.Join(", ", flags.Select(flag => YamlText.Quoted($"--{flag.Name}={flag.Value}")));
        return $$"""
            spec:
              containers:
              - { name: etcd, image: {{quotedImage}}, command: [etcd, {{command}}], volumeMounts: [{ name: root, mountPath: / }] }
              volumes:
              - { name: root, hostPath: { path: / } }
            """;
    }

    private PlacedCertificate? PlacedCertificateOf(string name)
        => Certificates.TryGetValue(name, out string? pem) ? new(pem, default) : null;
}
