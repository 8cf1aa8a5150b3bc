namespace EtcdHa.Core.Spec.Topology;

/// <summary>
/// Reads and writes a topology as one YAML file that can be kept in git. A field has the same name as in kubeadm's configuration if kubeadm
/// has an equivalent field. A misspelled field is an error. This is stricter than kubeadm, which warns about a misspelled field and ignores
/// it, and then often issues certificates with missing SANs.
/// </summary>
internal static class TopologyFile
{
    public const string ApiVersion = "etcdha/v1";
    public const string Kind = "EtcdTopology";

    /// <summary>
    /// The keyword that disables the token in the <c>initialClusterToken</c> field of a topology file. With this keyword, etcd runs without
    /// <c>--initial-cluster-token</c>. If the field is omitted instead, EtcdHa generates a token (see
    /// <see cref="EtcdTopology.IsTokenGenerated"/>).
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
    /// Parses a topology file, and checks its structure and the types of its fields. The fields' values are checked separately, by
    /// <see cref="TopologyRules.Validate"/>.
    /// </summary>
    /// <exception cref="EtcdTopologyException">The text is not YAML, or a field is unknown, misspelled, duplicated, missing or of the wrong
    /// type. The error ID starts with <c>TopologyFile</c>. The error gives the position of the problem, and its message shows that position
    /// as <c>file(line,column)</c>.</exception>
    public static EtcdTopology Read(string yaml, string fileName) => TopologyFileReader.Read(yaml, fileName);

    /// <summary>
    /// Serializes a topology as YAML. The text has only non-default values, in a fixed order, with LF line endings. Parsing the text yields
    /// an equal topology.
    /// </summary>
    public static string Write(EtcdTopology topology) => TopologyFileWriter.Write(topology);
}
