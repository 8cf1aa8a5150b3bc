using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Spec.Yaml;

namespace EtcdHa.Core.Documents.Kubeadm;

/// <summary>The documents of one kubeadm configuration file that concern etcd, and what else lies in it.</summary>
internal sealed record KubeadmDocuments
{
    private const string Init = "InitConfiguration";
    private const string Cluster = "ClusterConfiguration";

    private static readonly string[] TypeMeta = ["apiVersion", "kind"];

    /// <summary>Kinds of kubeadm's group that no <c>kubeadm init phase</c> of etcd reads.</summary>
    private static readonly string[] OtherKinds = ["JoinConfiguration", "ResetConfiguration", "UpgradeConfiguration", "ClusterStatus"];

    /// <summary>The kubeadm that could still convert an API version (K: util/config/common.go).</summary>
    private static readonly Dictionary<string, string> LastReader = new(StringComparer.Ordinal)
    {
        ["v1alpha1"] = "v1.11",
        ["v1alpha2"] = "v1.12",
        ["v1alpha3"] = "v1.14",
    };

    public required string ApiVersion { get; init; }
    public YamlMap? InitConfiguration { get; private init; }
    public YamlMap? ClusterConfiguration { get; private init; }

    /// <summary>Kinds of documents that say nothing about etcd.</summary>
    public required IReadOnlyList<string> LeftOut { get; init; }

    /// <summary>Reads a file's documents and tells them apart.</summary>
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
            LeftOut = leftOut,
        };
    }

    // A document's fields depend on its kind: only the two that name it are looked at here.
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
            string known = $"{KubeadmApiVersions.Group}/ and one of {string.Join(", ", KubeadmApiVersions.All)}";
            throw Invalid("apiVersion", $"{KubeadmApiVersions.Group}/{version}", known);
        }

        if (kind is not (Init or Cluster))
        {
            string[] kinds = [Init, Cluster, .. OtherKinds];
            throw Invalid("kind", kind, FieldNames.Nearest(kind, kinds) ?? "one of " + string.Join(", ", kinds));
        }

        EtcdTopologyException Invalid(string field, string value, string desired)
            => head.Error(head.Find(field)!, EtcdError.TopologyFileValueInvalid, field, value, desired);
    }
}
