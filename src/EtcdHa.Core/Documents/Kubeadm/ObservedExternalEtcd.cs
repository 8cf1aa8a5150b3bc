using EtcdHa.Core.Spec.Yaml;

namespace EtcdHa.Core.Documents.Kubeadm;

/// <summary>What a ClusterConfiguration says of the etcd that its control plane uses, <c>etcd.external</c>.</summary>
/// <param name="Endpoints">The endpoints; none where its etcd is kubeadm's own.</param>
internal sealed record ObservedExternalEtcd(IReadOnlyList<string> Endpoints)
{
    // Since 1.35 kubeadm has those for requests over HTTP, too; the same unless somebody made them others.
    private static readonly string[] Lists = ["endpoints", "httpEndpoints"];

    /// <param name="source">What the text is called in errors.</param>
    /// <exception cref="EtcdTopologyException"><c>TopologyFile…</c>, <c>KubeadmConfig…</c>: it is none of kubeadm's.</exception>
    public static ObservedExternalEtcd Read(string text, string source)
        => new([.. ListsOf(text, source).Take(1).SelectMany(Values)]);

    /// <summary>The same text with other endpoints; everything else stays as it is, byte for byte.</summary>
    /// <returns>Null when it has none, or not one a line.</returns>
    public static string? With(string text, string source, IReadOnlyList<string> endpoints)
    {
        List<string> lines = [.. text.Split('\n')];
        YamlList[] lists = [.. ListsOf(text, source)];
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

    private static IEnumerable<YamlList> ListsOf(string text, string source)
    {
        YamlTree? external = Field(Field(KubeadmDocuments.Read(text, source).ClusterConfiguration, "etcd"), "external");
        return Lists.Select(name => Field(external, name)).OfType<YamlList>().Where(list => list.Items.Count > 0);
    }

    private static IEnumerable<string> Values(YamlList list) => list.Items.OfType<YamlScalar>().Select(i => i.Value);

    private static YamlTree? Field(YamlTree? tree, string name)
        => (tree as YamlMap)?.Entries.FirstOrDefault(e => e.Key.Value == name).Value;
}
