using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>
/// Reads and writes a topology as one YAML file that can be kept in git. Fields have kubeadm's names where kubeadm has an equivalent. A
/// misspelled field is an error. kubeadm only warns about one, and then often issues certificates with missing SANs.
/// </summary>
internal static partial class TopologyFile
{
    public const string ApiVersion = "etcdha/v1";
    public const string Kind = "EtcdTopology";

    /// <summary>
    /// The value of <c>initialClusterToken</c> that runs etcd without a token. If the field is omitted, a token is generated (see
    /// <see cref="EtcdTopology.InitialClusterTokenGenerated"/>).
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

    /// <summary>Checks the structure and the types of the fields. <see cref="TopologyRules.Validate"/> checks their values.</summary>
    /// <exception cref="EtcdTopologyException"><c>TopologyFile…</c>, with the position as <c>file(line,column)</c>: the text is not YAML,
    /// or a field is unknown, duplicated, missing or of the wrong type.</exception>
    public static EtcdTopology Read(string yaml, string fileName)
    {
        YamlTree root = YamlMapReader.Parsed(fileName, () => YamlTree.Parse(yaml));
        RequireKnownFormat(root, fileName);
        var map = new YamlMapReader(fileName, "the topology", root, TopologyFields.Topology.Names);
        if (map.Text("apiVersion") != ApiVersion || map.Text("kind") != Kind)
        {
            throw map.Error(map.Node, EtcdError.TopologyFileKindInvalid, ApiVersion, Kind);
        }

        return TopologyFields.Topology.Read(map);
    }

    /// <summary>
    /// Serializes a topology as YAML. The text has only non-default values, in a fixed order, with LF line endings. Parsing the text yields
    /// an equal topology.
    /// </summary>
    public static string Write(EtcdTopology topology)
    {
        var yaml = new YamlLines();
        yaml.Line(0, $"# yaml-language-server: $schema={SchemaFileName}");
        yaml.Line(0, "# An etcd cluster topology for EtcdHa. Omitted fields use their default values.");
        TopologyFields.Topology.Write(yaml, 0, topology);
        return yaml.ToString();
    }

    /// <summary>Whether an <c>apiVersion</c> names a format after <see cref="ApiVersion"/>, such as <c>etcdha/v2beta1</c>.</summary>
    public static bool IsNewer(string apiVersion) => LaterVersion().IsMatch(apiVersion);

    // This comes before the check of the fields, whose error would tell the operator to remove a new one.
    private static void RequireKnownFormat(YamlTree root, string fileName)
    {
        YamlTree? apiVersion = (root as YamlMap)?.Entries.FirstOrDefault(entry => entry.Key.Value == "apiVersion").Value;
        if (apiVersion is YamlScalar version && IsNewer(version.Value))
        {
            throw YamlMapReader.ErrorAt(fileName, version.Line, version.Column, cause: null, EtcdError.TopologyFileNewer, version.Value);
        }
    }

    [GeneratedRegex(@"\Aetcdha/v([2-9]|[1-9][0-9])[0-9a-z]{0,12}\z")]
    private static partial Regex LaterVersion();
}
