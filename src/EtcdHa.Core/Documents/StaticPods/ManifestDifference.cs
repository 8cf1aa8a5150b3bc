using EtcdHa.Core.Spec.Yaml;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>How a flag or the image differs; null: it is not there.</summary>
internal sealed record ManifestDifference(string Name, string? Expected, string? Actual)
{
    public const string Image = "image";

    /// <summary>In what two manifests differ that can be named; other differences of theirs are not told.</summary>
    /// <returns>The differences; null when the found one is no manifest of a pod with a command.</returns>
    public static IReadOnlyList<ManifestDifference>? Between(string expected, string actual)
        => Read(actual) is { } found && Read(expected) is { } desired
            ?
            [
                .. desired.Image == found.Image ? [] : new[] { new ManifestDifference(Image, desired.Image, found.Image) },
                .. OfFlags(desired.Command, found.Command),
            ]
            : null;

    /// <summary>In what the flags of two commands differ. Of a flag that stands several times all values count.</summary>
    public static IReadOnlyList<ManifestDifference> OfFlags(IEnumerable<string> expected, IEnumerable<string> actual)
    {
        Dictionary<string, string> desired = Flags(expected);
        Dictionary<string, string> found = Flags(actual);
        return
        [
            .. desired.Keys.Union(found.Keys).Order(StringComparer.Ordinal)
                .Select(name => new ManifestDifference(name, desired.GetValueOrDefault(name), found.GetValueOrDefault(name)))
                .Where(d => d.Expected != d.Actual),
        ];
    }

    /// <summary>Whether two manifests make the same pod. The kubelet compares pods, not texts: a comment, quotes or another order restart
    /// nothing (kubelet <c>pkg/kubelet/config/common.go</c>, <c>applyDefaults</c>).</summary>
    public static bool IsSamePod(string one, string other)
    {
        try
        {
            return Content(YamlTree.Parse(one)) == Content(YamlTree.Parse(other));
        }
        catch (YamlTreeException)
        {
            return false;
        }
    }

    /// <summary>The program and arguments that a manifest starts; null when it is none.</summary>
    public static IReadOnlyList<string>? CommandOf(string manifest) => Read(manifest)?.Command;

    /// <summary>The image that a manifest starts; null when it names none.</summary>
    public static string? ImageOf(string manifest) => Read(manifest)?.Image;

    private static string Content(YamlTree tree) => tree switch
    {
        YamlMap map =>
            $"{{{string.Join(',', map.Entries.Select(e => Content(e.Key) + Content(e.Value)).Order(StringComparer.Ordinal))}}}",
        YamlList list => $"[{string.Join(',', list.Items.Select(Content))}]",
        _ => $"'{((YamlScalar)tree).Value.Replace("'", "''", StringComparison.Ordinal)}'",
    };

    private static Dictionary<string, string> Flags(IEnumerable<string> command)
        => command.Where(a => a.StartsWith('-')).Select(a => a.TrimStart('-').Split('=', 2))
            .GroupBy(a => "--" + a[0], StringComparer.Ordinal)
            .ToDictionary(g => g.Key, g => string.Join(" and ", g.Select(a => a.Length > 1 ? a[1] : "true")), StringComparer.Ordinal);

    private static (string? Image, IReadOnlyList<string> Command)? Read(string manifest)
    {
        try
        {
            var containers = Field(Field(YamlTree.Parse(manifest), "spec"), "containers") as YamlList;
            YamlTree? container = containers is { Items: [{ } first, ..] } ? first : null;
            string[] Words(string name)
                => Field(container, name) is YamlList list ? [.. list.Items.OfType<YamlScalar>().Select(i => i.Value)] : [];
            string[] command = [.. Words("command"), .. Words("args")];
            return command.Length == 0 ? null : ((Field(container, "image") as YamlScalar)?.Value, command);
        }
        catch (YamlTreeException)
        {
            return null;
        }
    }

    internal static IReadOnlyList<YamlTree> Items(YamlTree? map, string name) => (Field(map, name) as YamlList)?.Items ?? [];

    internal static string? Text(YamlTree? map, string name) => (Field(map, name) as YamlScalar)?.Value;

    internal static YamlTree? Field(YamlTree? tree, string name)
        => (tree as YamlMap)?.Entries.FirstOrDefault(e => e.Key.Value == name).Value;
}
