using System.Globalization;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>
/// Adds a timestamp annotation to a static pod manifest, so that the kubelet restarts the pod. <c>kubectl rollout restart</c> uses the same
/// annotation.
/// </summary>
internal static class RestartedPod
{
    public const string Annotation = "kubectl.kubernetes.io/restartedAt";

    /// <summary>Sets the annotation, and leaves all other lines unchanged.</summary>
    /// <returns>Null if the manifest's metadata is not in YAML block style.</returns>
    public static string? Annotate(string manifest, DateTimeOffset now)
    {
        List<string> lines = [.. manifest.Split('\n')];
        int metadata = lines.FindIndex(line => IsKey(line, "", "metadata"));
        if (metadata < 0 || Children(lines, metadata) is not [var first, ..] fields)
        {
            return null;
        }

        string end = lines[metadata].EndsWith('\r') ? "\r" : "";
        string indent = IndentOf(lines[first]);
        int annotations = fields.FirstOrDefault(i => IsKey(lines[i], indent, "annotations"), -1);
        if (annotations < 0)
        {
            annotations = metadata + 1;
            lines.Insert(annotations, $"{indent}annotations:{end}");
        }
        else if (lines[annotations].TrimEnd().EndsWith(": {}", StringComparison.Ordinal))
        {
            lines[annotations] = $"{indent}annotations:{end}";
        }

        int[] entries = Children(lines, annotations);
        indent = entries.Length > 0 ? IndentOf(lines[entries[0]]) : indent + "  ";
        foreach (int earlier in entries.Where(i => IsKey(lines[i], indent, Annotation)).OrderDescending())
        {
            lines.RemoveAt(earlier);
        }

        string time = now.UtcDateTime.ToString("O", CultureInfo.InvariantCulture);
        lines.Insert(annotations + 1, $"{indent}{Annotation}: \"{time}\"{end}");
        string text = string.Join('\n', lines);
        return ValueIn(text) == time ? text : null;
    }

    private static string? ValueIn(string manifest)
    {
        try
        {
            YamlTree? annotations = ManifestDifference.Field(ManifestDifference.Field(YamlTree.Parse(manifest), "metadata"), "annotations");
            return (ManifestDifference.Field(annotations, Annotation) as YamlScalar)?.Value;
        }
        catch (YamlTreeException)
        {
            return null;
        }
    }

    // Returns the indexes of the lines nested under the parent line, without blank lines and comments.
    private static int[] Children(List<string> lines, int parent) =>
    [
        .. Enumerable.Range(parent + 1, lines.Count - parent - 1)
            .Where(i => lines[i].Trim() is not ("" or ['#', ..]))
            .TakeWhile(i => IndentOf(lines[i]).Length > IndentOf(lines[parent]).Length),
    ];

    private static bool IsKey(string line, string indent, string key) => line.StartsWith($"{indent}{key}:", StringComparison.Ordinal);

    private static string IndentOf(string line) => line[..^line.TrimStart(' ').Length];
}
