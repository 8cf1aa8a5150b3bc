using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Documents.Kubeadm;

/// <summary>The <c>etcd.external</c> section of a control plane's ClusterConfiguration.</summary>
/// <param name="Endpoints">Empty if the control plane uses kubeadm's local etcd.</param>
internal sealed record ObservedExternalEtcd(IReadOnlyList<string> Endpoints)
{
    // kubeadm 1.35 added httpEndpoints, which defaults to the values of endpoints.
    private static readonly string[] Lists = ["endpoints", "httpEndpoints"];

    /// <summary>What kubeadm would reject in the structure of the <c>etcd</c> section; null if nothing.</summary>
    public string? Mistake { get; init; }

    /// <summary>The endpoints, followed by those that are only in <c>httpEndpoints</c>.</summary>
    public IReadOnlyList<string> AllEndpoints { get; init; } = Endpoints;

    public string? CaFile { get; init; }

    public string? CertFile { get; init; }

    public string? KeyFile { get; init; }

    /// <param name="source">The origin of the text, such as a file path, for error messages.</param>
    /// <exception cref="EtcdTopologyException"><c>TopologyFile…</c>, <c>KubeadmConfig…</c>: the text is not a kubeadm
    /// configuration.</exception>
    public static ObservedExternalEtcd Read(string text, string source)
    {
        YamlTree? etcd = EtcdOf(text, source);
        YamlTree? external = Field(etcd, "external");
        return new([.. ListsOf(external).Take(1).SelectMany(Values)])
        {
            AllEndpoints = [.. ListsOf(external).SelectMany(Values).Distinct()],
            Mistake = FindMistake(etcd),
            CaFile = (Field(external, "caFile") as YamlScalar)?.Value,
            CertFile = (Field(external, "certFile") as YamlScalar)?.Value,
            KeyFile = (Field(external, "keyFile") as YamlScalar)?.Value,
        };
    }

    /// <summary>Compares both lists with the members. <c>httpEndpoints</c> does not need to have every member.</summary>
    /// <param name="addresses">The IP addresses of the host names in <see cref="AllEndpoints"/>.</param>
    public IReadOnlyList<EtcdExternalEndpoint> Compare(EtcdExternalEndpoint row, ILookup<string, string> addresses) =>
    [
        .. ExternalEndpoints.Compare(row, Endpoints, addresses),
        .. AllEndpoints.Except(Endpoints).Select(url => ExternalEndpoints.EvaluateHttp(row with { Endpoint = url }, addresses)),
    ];

    /// <summary>Replaces the endpoints. Everything else is preserved byte for byte.</summary>
    /// <returns>The new text, or null if the text has no endpoints or does not list them one per line.</returns>
    public static string? With(string text, string source, IReadOnlyList<string> endpoints)
    {
        List<string> lines = [.. text.Split('\n')];
        YamlList[] lists = [.. ListsOf(Field(EtcdOf(text, source), "external"))];
        foreach (YamlList list in lists.Where(l => Values(l).SequenceEqual(Values(lists[0]))).OrderByDescending(l => l.Line))
        {
            YamlTree first = list.Items[0];
            string before = lines[first.Line - 1][..(first.Column - 1)];
            if (before.Trim() != "-")
            {
                return null;
            }

            lines.RemoveRange(first.Line - 1, list.Items[^1].Line - first.Line + 1);
            lines.InsertRange(first.Line - 1, endpoints.Select(e => before + YamlText.Scalar(e)));
        }

        return lists.Length == 0 ? null : string.Join('\n', lines);
    }

    private static YamlTree? EtcdOf(string text, string source) => Field(KubeadmDocuments.Read(text, source).ClusterConfiguration, "etcd");

    private static string? FindMistake(YamlTree? etcd)
    {
        if (Field(etcd, "external") is not YamlMap external)
        {
            return null;
        }

        if (Field(etcd, "local") is YamlMap)
        {
            return "remove etcd.local, because kubeadm accepts only one of etcd.local and etcd.external";
        }

        return Field(external, "endpoints") is YamlList { Items.Count: > 0 } ? null : "set etcd.external.endpoints";
    }

    private static IEnumerable<YamlList> ListsOf(YamlTree? external)
        => Lists.Select(name => Field(external, name)).OfType<YamlList>().Where(list => list.Items.Count > 0);

    private static IEnumerable<string> Values(YamlList list) => list.Items.OfType<YamlScalar>().Select(i => i.Value);

    private static YamlTree? Field(YamlTree? tree, string name)
        => (tree as YamlMap)?.Entries.FirstOrDefault(e => e.Key.Value == name).Value;
}
