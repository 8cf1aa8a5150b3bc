using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>Reads, writes and validates the <c>patches</c> field of a topology or a member.</summary>
internal static partial class PatchFields
{
    public static readonly string[] Names = ["type", "patch"];

    private static readonly Dictionary<string, EtcdPatchType> Types = Enum.GetValues<EtcdPatchType>().ToDictionary(NameOf);

    /// <summary>Creates a patch. The keys are sorted, so that equal patches have the same text.</summary>
    public static EtcdPatch Of(EtcdPatchType type, JsonNode? content) => new(type, Sorted(content)?.ToJsonString() ?? "null");

    public static IEnumerable<EtcdPatch> Read(YamlMapReader parent) =>
        from map in parent.Maps("patches", "patch", Names)
        let type = map.Choice<EtcdPatchType>("type", name => Types.TryGetValue(name, out EtcdPatchType found) ? found : null, Types.Keys)
        let patch = map.Find("patch") ?? throw map.Error(map.Node, EtcdError.TopologyFileFieldMissing, "patch", "patch")
        select Of(type ?? EtcdPatchType.Strategic, YamlJson.Read(patch));

    /// <summary>
    /// Reads the etcd patches among the files of a kubeadm patches folder. The files are named <c>etcd[suffix][+type].yaml</c> or
    /// <c>.json</c>, are applied in the order of their names, and may have several documents (kubeadm: util/patches).
    /// </summary>
    /// <param name="read">Returns the text of a file.</param>
    /// <exception cref="EtcdTopologyException"><c>TopologyFileSyntaxInvalid</c>, <c>PatchInvalid</c>.</exception>
    public static IEnumerable<EtcdPatch> FromFiles(IEnumerable<string> paths, Func<string, string> read) =>
        from path in paths.Order(StringComparer.Ordinal)
        let name = FileName().Match(Path.GetFileName(path))
        where name.Success
        let type = TypeOf(path, name.Groups["type"])
        from content in YamlMapReader.Parsed(path, () => YamlTree.ParseAll(read(path))).Select(YamlJson.Read)
        where content is not null
        select Of(type, content);

    public static void Write(YamlLines yaml, int column, IReadOnlyList<EtcdPatch> patches)
    {
        if (patches.Count > 0)
        {
            yaml.Line(column, "patches:");
        }

        foreach (EtcdPatch patch in patches)
        {
            yaml.Text(column, "- type", NameOf(patch.Type));
            yaml.Line(0, YamlJson.Write(new JsonObject { ["patch"] = Parse(patch) }, column + 2)[..^1]);
        }
    }

    /// <exception cref="EtcdTopologyException"><c>PatchInvalid</c>: the content is not what the patch's type requires.</exception>
    public static JsonNode Parse(EtcdPatch patch)
    {
        bool isList = patch.Type == EtcdPatchType.Json;
        try
        {
            JsonNode? content = JsonNode.Parse(patch.Patch);
            bool hasExpectedType = isList ? content is JsonArray : content is JsonObject;
            if (content is null || !hasExpectedType)
            {
                throw new EtcdTopologyException(
                    EtcdError.PatchInvalid, patch.Patch, $"a {NameOf(patch.Type)} patch must be a {(isList ? "list" : "mapping")}");
            }

            return content;
        }
        catch (JsonException e)
        {
            throw new EtcdTopologyException(e, EtcdError.PatchInvalid, patch.Patch, e.Message.TrimEnd('.'));
        }
    }

    /// <summary>Returns the paths in the container at which patches mount volumes.</summary>
    public static IEnumerable<string> MountPaths(IEnumerable<EtcdPatch> patches) => patches.Select(Parse).SelectMany(MountPaths);

    private static IEnumerable<string> MountPaths(JsonNode? node) => node switch
    {
        JsonObject fields => fields.SelectMany(f => f.Key == "mountPath" ? [$"{f.Value}"] : MountPaths(f.Value)),
        JsonArray items => items.SelectMany(MountPaths),
        _ => [],
    };

    private static JsonNode? Sorted(JsonNode? node) => node switch
    {
        JsonObject fields => new JsonObject(
            fields.OrderBy(f => f.Key, StringComparer.Ordinal).Select(f => KeyValuePair.Create(f.Key, Sorted(f.Value)))),
        JsonArray items => new JsonArray([.. items.Select(Sorted)]),
        _ => node?.DeepClone(),
    };

    private static EtcdPatchType TypeOf(string path, Group suffix)
    {
        if (!suffix.Success)
        {
            return EtcdPatchType.Strategic;
        }

        return Types.TryGetValue(suffix.Value, out EtcdPatchType type)
            ? type
            : throw new EtcdTopologyException(EtcdError.PatchInvalid, path, $"'{suffix.Value}' is not strategic, merge or json");
    }

    private static string NameOf(EtcdPatchType type) => type.ToString().ToLowerInvariant();

    [GeneratedRegex(@"\Aetcd[^.+]*(\+(?<type>[^.]*))?\.(yaml|json)\z", RegexOptions.CultureInvariant)]
    private static partial Regex FileName();
}
