using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Documents.Kubeadm;

/// <summary>The YAML documents in a kubeadm configuration file that affect etcd, and the kinds of the other documents.</summary>
internal sealed record KubeadmDocuments
{
    private const string Init = "InitConfiguration";
    private const string Cluster = "ClusterConfiguration";

    private static readonly string[] TypeMeta = ["apiVersion", "kind"];

    /// <summary>The kinds that kubeadm does not read when it sets up etcd.</summary>
    private static readonly string[] OtherKinds = ["JoinConfiguration", "ResetConfiguration", "UpgradeConfiguration", "ClusterStatus"];

    /// <summary>The last kubeadm release that can migrate each obsolete API version (kubeadm's util/config/common.go).</summary>
    private static readonly Dictionary<string, string> LastReader = new(StringComparer.Ordinal)
    {
        ["v1alpha1"] = "v1.11",
        ["v1alpha2"] = "v1.12",
        ["v1alpha3"] = "v1.14",
    };

    public required string ApiVersion { get; init; }
    public YamlMap? InitConfiguration { get; private init; }
    public YamlMap? ClusterConfiguration { get; private init; }

    public required IReadOnlyList<string> IgnoredKinds { get; init; }

    public static KubeadmDocuments Read(string text, string source)
    {
        Dictionary<string, YamlMap> found = new(StringComparer.Ordinal);
        List<string> leftOut = [];
        string? apiVersion = null;
        IReadOnlyList<YamlTree> all = YamlMapReader.Parsed(source, () => YamlTree.ParseAll(text));
        foreach (YamlTree document in all.Where(d => d is not YamlScalar { Value: "", IsPlain: true }))
        {
            (YamlMapReader head, string group, string version, string kind) = Head(document, source);
            if (group != KubeadmApiVersions.Group || OtherKinds.Contains(kind))
            {
                leftOut.Add(kind);
                continue;
            }

            RequireKnown(head, version, kind);
            if (apiVersion is not null && apiVersion != version)
            {
                throw head.Error(head.Find("apiVersion")!, EtcdError.KubeadmConfigApiVersionsMixed, apiVersion, version);
            }

            apiVersion = version;
            if (!found.TryAdd(kind, (YamlMap)document))
            {
                throw head.Error(document, EtcdError.KubeadmConfigKindDuplicate, kind);
            }
        }

        return new()
        {
            ApiVersion = apiVersion ?? throw new EtcdTopologyException(EtcdError.KubeadmConfigEmpty, source),
            InitConfiguration = found.GetValueOrDefault(Init),
            ClusterConfiguration = found.GetValueOrDefault(Cluster),
            IgnoredKinds = leftOut,
        };
    }

    // Reads only apiVersion and kind. The other fields cannot be validated until the kind is known.
    private static (YamlMapReader Head, string Group, string Version, string Kind) Head(YamlTree document, string source)
    {
        YamlTree fields = document is YamlMap map
            ? map with { Entries = [.. map.Entries.Where(e => TypeMeta.Contains(e.Key.Value))] }
            : document;
        var head = new YamlMapReader(source, "the document", fields, TypeMeta, goYaml: true);
        string[] api = head.RequiredText("apiVersion").Split('/', 2);
        return (head, api.Length == 2 ? api[0] : "", api[^1], head.RequiredText("kind"));
    }

    private static void RequireKnown(YamlMapReader head, string version, string kind)
    {
        if (LastReader.TryGetValue(version, out string? reader))
        {
            throw head.Error(head.Find("apiVersion")!, EtcdError.KubeadmConfigApiVersionTooOld, version, kind, reader);
        }

        if (!KubeadmApiVersions.All.Contains(version))
        {
            string known = $"{KubeadmApiVersions.Group}/ followed by one of {string.Join(", ", KubeadmApiVersions.All)}";
            throw Invalid("apiVersion", $"{KubeadmApiVersions.Group}/{version}", known);
        }

        if (kind is not (Init or Cluster))
        {
            string[] kinds = [Init, Cluster, .. OtherKinds];
            throw Invalid("kind", kind, FieldNames.Nearest(kind, kinds) ?? "one of " + string.Join(", ", kinds));
        }

        EtcdTopologyException Invalid(string field, string value, string expected)
            => head.Error(head.Find(field)!, EtcdError.TopologyFileValueInvalid, field, value, expected);
    }
}
