namespace EtcdHa.Core.Spec.Topology;

/// <summary>
/// Reads and writes a topology as one YAML file that can be kept in git. Fields use kubeadm's names where kubeadm has an equivalent.
/// Reading is strict. kubeadm only warns about a misspelled field and ignores it, which often results in certificates with missing SANs.
/// </summary>
internal static class TopologyFile
{
    public const string ApiVersion = "etcdha/v1";
    public const string Kind = "EtcdTopology";

    /// <summary>
    /// The value of <c>initialClusterToken</c> in a topology file that makes etcd run without <c>--initial-cluster-token</c>. Omitting the
    /// field has a different effect: EtcdHa then generates a token (<see cref="EtcdTopology.IsTokenGenerated"/>).
    /// </summary>
    public const string NoToken = "none";

    /// <summary>The name of the JSON Schema file that is written next to a topology file.</summary>
    public const string SchemaFileName = "etcd-topology.schema.json";

    private const string SchemaResource = "etcd-topology.schema.json";

    /// <summary>The JSON Schema (draft 2020-12) of the topology file, for editors.</summary>
    public static string Schema
    {
        get
        {
            using Stream stream = typeof(TopologyFile).Assembly.GetManifestResourceStream(SchemaResource)!;
            using var reader = new StreamReader(stream);
            return reader.ReadToEnd();
        }
    }

    /// <summary>
    /// Parses a topology file and checks its structure and types. <see cref="TopologyRules.Validate"/> validates the values.
    /// </summary>
    /// <exception cref="EtcdTopologyException"><c>TopologyFile…</c>: the text is not YAML, or a field is unknown, misspelled, duplicated,
    /// missing or of the wrong type. The error has the line and column, and its message shows them as <c>file(line,column)</c>.</exception>
    public static EtcdTopology Read(string yaml, string fileName) => TopologyFileReader.Read(yaml, fileName);

    /// <summary>
    /// Serializes a topology as YAML. The text has only non-default values, in a fixed order, with LF line endings. Parsing the text yields
    /// an equal topology.
    /// </summary>
    public static string Write(EtcdTopology topology) => TopologyFileWriter.Write(topology);
}
