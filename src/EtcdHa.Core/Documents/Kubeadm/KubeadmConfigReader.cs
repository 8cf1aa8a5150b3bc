using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Documents.Kubeadm;

/// <summary>A parsed kubeadm configuration file, with warnings about the parts that are ignored.</summary>
internal sealed record KubeadmConfigFile(string Source, KubeadmEtcdConfig Config, IReadOnlyList<string> Warnings)
{
    /// <summary>Whether the file names a folder with patches, which <see cref="Config"/> lacks.</summary>
    public bool HasPatches { get; init; }
}

/// <summary>
/// Reads a kubeadm configuration file (v1beta1 to v1beta4) without applying defaults. An unknown or duplicate field is an error. kubeadm
/// only warns about such a field, so a misspelled SAN field would produce certificates without those SANs.
/// </summary>
internal sealed class KubeadmConfigReader
{
    private readonly string _source;
    private readonly KubeadmFields _fields;
    private readonly List<string> _warnings = [];
    private readonly List<string> _unused = [];

    private KubeadmConfigReader(string source, string apiVersion)
    {
        _source = source;
        _fields = new KubeadmFields(apiVersion);
    }

    /// <exception cref="EtcdTopologyException"><c>TopologyFile…</c>: the file is malformed (with line and column). <c>KubeadmConfig…</c>:
    /// it has settings that a topology cannot express.</exception>
    public static KubeadmConfigFile Read(string text, string source)
    {
        KubeadmDocuments documents = KubeadmDocuments.Read(text, source);
        var reader = new KubeadmConfigReader(source, documents.ApiVersion);
        KubeadmEtcdConfig config = reader.Init(documents.InitConfiguration, new() { ApiVersion = documents.ApiVersion });
        config = reader.Cluster(documents.ClusterConfiguration, config);
        bool hasPatches = reader._unused.Remove("patches");
        return new(source, config, reader.Warnings(documents)) { HasPatches = hasPatches };
    }

    private KubeadmEtcdConfig Init(YamlMap? document, KubeadmEtcdConfig config)
    {
        if (document is null)
        {
            return config;
        }

        YamlMapReader init = Open(document, "InitConfiguration", _fields.InitConfiguration);
        NoteUnused(init, "", _fields.InitConfiguration, "nodeRegistration", "localAPIEndpoint", "timeouts");
        YamlMapReader? node = Open(init, "nodeRegistration", _fields.NodeRegistration, "name");
        YamlMapReader? endpoint = Open(init, "localAPIEndpoint", _fields.LocalApiEndpoint, "advertiseAddress");
        YamlMapReader? timeouts = _fields.InitConfiguration.Contains("timeouts")
            ? Open(init, "timeouts", _fields.Timeouts, "controlPlaneComponentHealthCheck")
            : null;
        return config with
        {
            NodeName = NodeName(node is null ? null : NonEmptyText(node, "name")),

            // kubeadm treats 0.0.0.0 and :: like a missing address and uses the machine's own address.
            AdvertiseAddress = endpoint is not null && NonEmptyText(endpoint, "advertiseAddress") is { } address and not ("0.0.0.0" or "::")
                ? address : null,
            HealthCheckTimeout = timeouts?.Duration("controlPlaneComponentHealthCheck"),
        };
    }

    private KubeadmEtcdConfig Cluster(YamlMap? document, KubeadmEtcdConfig config)
    {
        if (document is null)
        {
            return config;
        }

        YamlMapReader cluster = Open(document, "ClusterConfiguration", _fields.ClusterConfiguration);
        NoteUnused(
            cluster,
            "",
            _fields.ClusterConfiguration,
            "etcd", "kubernetesVersion", "apiServer", "certificatesDir", "imageRepository", "encryptionAlgorithm",
            "certificateValidityPeriod", "caCertificateValidityPeriod");
        bool isV1Beta4 = config.ApiVersion == KubeadmApiVersions.WithLists;
        YamlMapReader? apiServer = Open(cluster, "apiServer", _fields.ApiServer, isV1Beta4 ? "" : "timeoutForControlPlane");
        return Local(cluster, config with
        {
            KubernetesVersion = NonEmptyText(cluster, "kubernetesVersion"),
            CertificatesDirectory = NonEmptyText(cluster, "certificatesDir"),
            ClusterImageRepository = NonEmptyText(cluster, "imageRepository"),
            EncryptionAlgorithm = isV1Beta4 ? NonEmptyText(cluster, "encryptionAlgorithm") : null,
            CertificateValidityPeriod = isV1Beta4 ? cluster.Duration("certificateValidityPeriod") : null,
            CaCertificateValidityPeriod = isV1Beta4 ? cluster.Duration("caCertificateValidityPeriod") : null,
            HealthCheckTimeout = isV1Beta4 ? config.HealthCheckTimeout : apiServer?.Duration("timeoutForControlPlane"),
        });
    }

    private KubeadmEtcdConfig Local(YamlMapReader cluster, KubeadmEtcdConfig config)
    {
        YamlMapReader? etcd = cluster.Map("etcd", "etcd", _fields.Etcd);
        if (etcd?.Find("external") is YamlTree external)
        {
            throw etcd.Error(external, EtcdError.KubeadmConfigExternalEtcd);
        }

        if (etcd?.Map("local", "etcd.local", _fields.LocalEtcd) is not YamlMapReader local)
        {
            return config;
        }

        return config with
        {
            ImageRepository = NonEmptyText(local, "imageRepository"),
            ImageTag = NonEmptyText(local, "imageTag"),
            DataDirectory = NonEmptyText(local, "dataDir"),
            ServerCertSans = local.Texts("serverCertSANs") ?? [],
            PeerCertSans = local.Texts("peerCertSANs") ?? [],
            ExtraArgs = ExtraArgs(local),
            ExtraEnvs = config.ApiVersion == KubeadmApiVersions.WithLists ? [.. ExtraEnvs(local)] : [],
        };
    }

    // If several variables have the same name, the last one wins, as in kubeadm.
    private IEnumerable<EtcdEnvironmentVariable> ExtraEnvs(YamlMapReader local)
    {
        foreach (IGrouping<string, EtcdEnvironmentVariable> variable in local
            .Maps("extraEnvs", "environment variable", EnvironmentFields.Variable)
            .Select(v => EnvironmentFields.Read(v, valueIsOptional: true)).GroupBy(v => v.Name, StringComparer.Ordinal))
        {
            if (variable.Distinct().Count() > 1)
            {
                _warnings.Add($"{_source}: environment variable {variable.Key} is set more than once. kubeadm uses the last value.");
            }

            yield return variable.Last();
        }
    }

    // Before v1beta4, extraArgs is a map, which kubeadm sorts by name. In v1beta4, it is a list that keeps its order.
    private EtcdNameValue[] ExtraArgs(YamlMapReader local) => _fields.ApiVersion == KubeadmApiVersions.WithLists
        ? [.. local.Maps("extraArgs", "extra argument", ArgumentFields.Names)
            .Select(a => new EtcdNameValue(a.RequiredText("name"), a.Text("value") ?? ""))]
        : [.. local.Pairs("extraArgs", "extraArgs of etcd.local").OrderBy(a => a.Name, StringComparer.Ordinal)
            .Select(a => new EtcdNameValue(a.Name, a.Value))];

    private string? NodeName(string? given)
    {
        string? name = given?.Trim().ToLowerInvariant();
        if (name != given)
        {
            _warnings.Add($"{_source}: the node name '{given}' was normalized to '{name}', the form that kubeadm uses.");
        }

        return name;
    }

    private YamlMapReader Open(YamlMap document, string what, IReadOnlyList<string> known)
        => new(_source, what, document, known, goYaml: true);

    private YamlMapReader? Open(YamlMapReader parent, string name, IReadOnlyList<string> known, string used)
    {
        YamlMapReader? map = parent.Map(name, name, known);
        if (map is not null)
        {
            NoteUnused(map, name + ".", known, used);
        }

        return map;
    }

    private void NoteUnused(YamlMapReader map, string prefix, IReadOnlyList<string> known, params string[] used) =>
        _unused.AddRange(known.Except(["apiVersion", "kind", .. used]).Where(f => map.Find(f) is not null).Select(f => prefix + f));

    // kubeadm treats an empty string as not set.
    private static string? NonEmptyText(YamlMapReader map, string name) => map.Text(name) is { Length: > 0 } text ? text : null;

    private List<string> Warnings(KubeadmDocuments documents)
    {
        if (documents.IgnoredKinds.Count > 0)
        {
            _warnings.Add(
                $"{_source}: ignored document kinds that do not affect etcd: {string.Join(", ", documents.IgnoredKinds)}.");
        }

        if (_unused.Count > 0)
        {
            _warnings.Add($"{_source}: ignored fields that do not affect etcd: {string.Join(", ", _unused)}.");
        }

        return _warnings;
    }
}
