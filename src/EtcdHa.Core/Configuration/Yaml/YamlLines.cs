using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace EtcdHa.Core.Configuration.Yaml;

/// <summary>
/// Writes block-style YAML line by line. <see cref="YamlText"/> formats the scalar values. A field whose value is null is omitted. The dash
/// of a list item is in the same column as the list's key, so the item's fields are indented by two columns.
/// </summary>
internal sealed class YamlLines
{
    private static readonly JsonSerializerOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly StringBuilder _text = new();

    public void Line(int column, string line) => _text.Append(' ', column).Append(line).Append('\n');

    public void Text(int column, string key, string? value)
    {
        if (value is not null)
        {
            Line(column, $"{key}: {YamlText.Scalar(value)}");
        }
    }

    public void Number(int column, string key, int? value)
    {
        if (value is not null)
        {
            Line(column, $"{key}: {value.Value.ToString(CultureInfo.InvariantCulture)}");
        }
    }

    public void Flag(int column, string key, bool? value)
    {
        if (value is not null)
        {
            Line(column, $"{key}: {(value.Value ? "true" : "false")}");
        }
    }

    public void Duration(int column, string key, TimeSpan? value)
        => Text(column, key, value is null ? null : GoDuration.Format(value.Value));

    /// <summary>Writes nothing if the list is null.</summary>
    /// <param name="items">Already formatted as YAML scalars.</param>
    public void List(int column, string key, IReadOnlyCollection<string>? items)
    {
        if (items is not null)
        {
            Line(column, items.Count == 0 ? key + ": []" : key + ":");
            foreach (string item in items)
            {
                Line(column, "- " + item);
            }
        }
    }

    /// <summary>
    /// Writes a JSON object as a YAML block mapping. Lists, numbers and Booleans are written in JSON syntax, which is also valid YAML.
    /// </summary>
    public void Fields(int column, JsonObject fields)
    {
        foreach ((string name, JsonNode? value) in fields)
        {
            string key = YamlText.Scalar(name);
            if (value is JsonObject { Count: > 0 } inner)
            {
                Line(column, key + ":");
                Fields(column + 2, inner);
            }
            else if (value?.GetValueKind() == JsonValueKind.String)
            {
                Text(column, key, value.GetValue<string>());
            }
            else
            {
                Line(column, $"{key}: {value?.ToJsonString(Readable) ?? "null"}");
            }
        }
    }

    public override string ToString() => _text.ToString();
}
