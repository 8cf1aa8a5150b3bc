using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace EtcdHa.Core.Configuration.Yaml;

/// <summary>Converts between YAML and JSON values, as Kubernetes does with manifests and patches.</summary>
internal static class YamlJson
{
    /// <summary>Converts a YAML node to JSON. If a key is repeated, its last value counts.</summary>
    public static JsonNode? Read(YamlTree node)
    {
        switch (node)
        {
            case YamlList list:
                return new JsonArray([.. list.Items.Select(Read)]);
            case YamlMap map:
                JsonObject fields = [];
                foreach ((YamlScalar key, YamlTree value) in map.Entries)
                {
                    fields[key.Value] = Read(value);
                }

                return fields;
            default:
                var scalar = (YamlScalar)node;
                return scalar.IsPlain ? Plain(scalar.Value) : JsonValue.Create(scalar.Value);
        }
    }

    /// <summary>Writes a mapping or a list in block style, as kubeadm does: with sorted keys, and without indenting list items.</summary>
    public static string Write(JsonNode value, int column = 0)
    {
        var text = new StringBuilder();
        WriteBlock(text, value, column, new string(' ', column));
        return text.ToString();
    }

    private static JsonValue? Plain(string text) => text switch
    {
        "" or "~" or "null" or "Null" or "NULL" => null,
        "true" or "True" or "TRUE" => JsonValue.Create(true),
        "false" or "False" or "FALSE" => JsonValue.Create(false),

        // Kubernetes reads YAML 1.1, in which a leading zero marks an octal number, such as the file mode 0440.
        ['0', _, ..] when text.Length < 12 && text.All(c => c is >= '0' and <= '7') => JsonValue.Create(Convert.ToInt64(text, 8)),
        _ when long.TryParse(text, CultureInfo.InvariantCulture, out long whole) => JsonValue.Create(whole),
        _ => JsonValue.Create(text),
    };

    // "first" is the text before the first child. It differs from the indentation if the child follows the dash of a list item.
    private static void WriteBlock(StringBuilder text, JsonNode value, int column, string first)
    {
        IEnumerable<(string? Key, JsonNode? Value)> children = value is JsonObject fields
            ? fields.OrderBy(f => f.Key, StringComparer.Ordinal).Select(f => ((string?)YamlText.Scalar(f.Key), f.Value))
            : value.AsArray().Select(item => ((string?)null, item));
        foreach ((string? key, JsonNode? child) in children)
        {
            string head = first + (key is null ? "- " : key + ": ");
            first = new string(' ', column);
            if (child is not (JsonObject { Count: > 0 } or JsonArray { Count: > 0 }))
            {
                string scalar = child?.GetValueKind() == JsonValueKind.String
                    ? GoYamlScalar.Format(child.GetValue<string>(), head.Length, column + 2)
                    : child?.ToJsonString() ?? "null";
                text.Append(head).Append(scalar).Append('\n');
            }
            else if (key is null)
            {
                WriteBlock(text, child, column + 2, head);
            }
            else
            {
                int inner = child is JsonObject ? column + 2 : column;
                text.Append(head.TrimEnd()).Append('\n');
                WriteBlock(text, child, inner, new string(' ', inner));
            }
        }
    }
}
