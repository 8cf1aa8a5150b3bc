using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace EtcdHa.Core.Configuration.Yaml;

/// <summary>
/// Reads the fields of a YAML mapping as typed values. The caller lists the allowed field names. The constructor throws if the mapping has
/// an unknown or duplicate field.
/// </summary>
internal sealed class YamlMapReader
{
    private readonly string _fileName;
    private readonly string _what;
    private readonly bool _goYaml;
    private readonly Dictionary<string, YamlTree> _fields = new(StringComparer.Ordinal);

    /// <param name="goYaml">Whether to read values as kubeadm does. A field without a value is then absent, and a string field rejects text
    /// that YAML 1.1 reads as a Boolean or a number, such as <c>yes</c> or <c>0x10</c>.</param>
    public YamlMapReader(string fileName, string what, YamlTree node, IReadOnlyList<string> known, bool goYaml = false)
    {
        _fileName = fileName;
        _what = what;
        _goYaml = goYaml;
        Node = node;
        if (node is not YamlMap map)
        {
            throw WrongType(node, what, "a mapping of fields");
        }

        foreach ((YamlScalar key, YamlTree value) in map.Entries)
        {
            if (!known.Contains(key.Value))
            {
                string hint = FieldNames.Nearest(key.Value, known) is string nearest ? $" Did you mean '{nearest}'?" : "";
                throw Error(key, EtcdError.TopologyFileFieldUnknown, key.Value, what, hint, string.Join(", ", known));
            }

            if (!_fields.TryAdd(key.Value, value))
            {
                throw Error(key, EtcdError.TopologyFileFieldDuplicate, key.Value, what);
            }
        }
    }

    public YamlTree Node { get; }

    /// <summary>Runs a parse function and converts YAML errors to topology errors with the file name and position.</summary>
    /// <exception cref="EtcdTopologyException"><c>TopologyFileSyntaxInvalid</c>: the text is not valid YAML or uses unsupported YAML
    /// features.</exception>
    public static T Parsed<T>(string fileName, Func<T> parse)
    {
        try
        {
            return parse();
        }
        catch (YamlTreeException e)
        {
            throw ErrorAt(fileName, e.Line, e.Column, e, EtcdError.TopologyFileSyntaxInvalid, e.Message);
        }
    }

    public YamlTree? Find(string name) => _fields.GetValueOrDefault(name) is YamlTree node && !(_goYaml && IsNull(node)) ? node : null;

    /// <summary>Returns null also if the field has no value, as when all items of a list or a mapping are commented out.</summary>
    public YamlTree? FindCollection(string name) => Find(name) is YamlTree node && !IsNull(node) ? node : null;

    public string RequiredText(string name) => Text(name) ?? throw Error(Node, EtcdError.TopologyFileFieldMissing, _what, name);

    /// <summary>Returns the text of a required YAML value. The value may be a string, a number or a Boolean.</summary>
    public string RequiredLiteral(string name)
        => Literal(Find(name) ?? throw Error(Node, EtcdError.TopologyFileFieldMissing, _what, name), FieldName(name));

    /// <inheritdoc cref="RequiredLiteral"/>
    public string Literal(YamlTree node, string what)
        => node is YamlScalar scalar && !IsNull(scalar) ? scalar.Value : throw WrongType(node, what, "a string");

    public string? Text(string name) => Find(name) is YamlTree node ? TextOf(node, FieldName(name)) : null;

    public IReadOnlyList<string>? Texts(string name) => FindCollection(name) switch
    {
        null => null,
        YamlList list => [.. list.Items.Select(i => TextOf(i, "an item of " + FieldName(name)))],
        YamlTree node => throw WrongType(node, FieldName(name), "a list of strings"),
    };

    public int? Number(string name) => Find(name) switch
    {
        null => null,
        YamlScalar { IsPlain: true } scalar
            when int.TryParse(scalar.Value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int number) => number,
        YamlTree node => throw WrongType(node, FieldName(name), "an integer"),
    };

    public bool? Boolean(string name) => Find(name) switch
    {
        null => null,
        YamlScalar { IsPlain: true, Value: "true" or "True" or "TRUE" } => true,
        YamlScalar { IsPlain: true, Value: "false" or "False" or "FALSE" } => false,
        YamlTree node => throw WrongType(node, FieldName(name), "true or false"),
    };

    /// <summary>Reads a duration in Go's syntax. Returns null if the field is absent.</summary>
    public TimeSpan? Duration(string name)
    {
        if (Text(name) is not { } text)
        {
            return null;
        }

        return GoDuration.TryParse(text, out TimeSpan value) ? value : throw Invalid(name, text, "a duration such as 8760h, 1h30m or 30s");
    }

    public T? Choice<T>(string name, Func<string, T?> find, IEnumerable<string> names)
        where T : struct
    {
        string? text = Text(name);
        return text is null ? null
            : find(text) ?? throw Invalid(name, text, "one of " + string.Join(", ", names));
    }

    public YamlMapReader? Map(string name, string what, IReadOnlyList<string> known) =>
        FindCollection(name) is YamlTree node ? Map(node, what, known) : null;

    public YamlMapReader Map(YamlTree node, string what, IReadOnlyList<string> known) => new(_fileName, what, node, known, _goYaml);

    public IReadOnlyList<YamlTree>? Items(string name) => FindCollection(name) switch
    {
        null => null,
        YamlList list => list.Items,
        YamlTree node => throw WrongType(node, FieldName(name), "a list"),
    };

    /// <summary>Reads a mapping with arbitrary keys and string values, in file order.</summary>
    public IReadOnlyList<(string Name, string Value)> Pairs(string name, string what)
    {
        YamlTree? node = Find(name);
        IReadOnlyList<(YamlScalar Key, YamlTree Value)> entries = (node as YamlMap)?.Entries ?? [];
        YamlMapReader? map = Map(name, what, [.. entries.Select(e => e.Key.Value)]);
        return map is null ? [] : [.. entries.Select(e => (e.Key.Value, map.Text(e.Key.Value) ?? ""))];
    }

    /// <summary>Reads a mapping with arbitrary keys as a JSON object, sorted by key. Returns null if the field is absent.</summary>
    public JsonObject? Json(string name) => FindCollection(name) is YamlTree node ? Free(_fileName, node, FieldName(name)) : null;

    /// <summary>Converts a YAML mapping with arbitrary keys to a JSON object whose properties are sorted by name.</summary>
    public static JsonObject Free(string fileName, YamlTree node, string what = "the file")
    {
        var map = new YamlMapReader(fileName, what, node, [.. (node as YamlMap)?.Entries.Select(e => e.Key.Value) ?? []]);
        return new(map._fields.OrderBy(f => f.Key, StringComparer.Ordinal).Select(f => KeyValuePair.Create(f.Key, map.JsonOf(f.Value))));
    }

    /// <summary>Returns a reader for each mapping in a list; none if the list is absent.</summary>
    public IEnumerable<YamlMapReader> Maps(string name, string what, IReadOnlyList<string> known) =>
        (Items(name) ?? []).Select(node => Map(node, what, known));

    /// <summary>The node's file name, line and column fill the first placeholder of the message.</summary>
    public EtcdTopologyException Error(YamlTree node, EtcdError errorId, params object?[] arguments)
        => Error(null, node, errorId, arguments);

    public EtcdTopologyException Error(Exception? cause, YamlTree node, EtcdError errorId, params object?[] arguments)
        => ErrorAt(_fileName, node.Line, node.Column, cause, errorId, arguments);

    private JsonNode? JsonOf(YamlTree node)
    {
        try
        {
            return node switch
            {
                YamlList list => new JsonArray([.. list.Items.Select(JsonOf)]),
                YamlScalar scalar when !scalar.IsPlain || IsText(scalar.Value) => JsonValue.Create(scalar.Value),
                YamlScalar scalar => IsNull(scalar) ? null : JsonNode.Parse(scalar.Value.ToLowerInvariant()),
                _ => Free(_fileName, node, _what),
            };
        }
        catch (JsonException)
        {
            throw WrongType(node, $"a value of {_what}", "a string, a decimal number, true or false");
        }
    }

    private EtcdTopologyException Invalid(string name, string value, string expected)
        => Error(Find(name)!, EtcdError.TopologyFileValueInvalid, FieldName(name), value, expected);

    // Editors and terminals turn file(line,column) into a link.
    public static EtcdTopologyException ErrorAt(
        string fileName, int line, int column, Exception? cause, EtcdError errorId, params object?[] arguments)
        => new(cause, errorId, [string.Create(CultureInfo.InvariantCulture, $"{fileName}({line},{column})"), .. arguments])
        {
            Line = line,
            Column = column,
            Subject = fileName,
        };

    private static bool IsNull(YamlTree node) => node is YamlScalar { IsPlain: true, Value: "" or "~" or "null" or "Null" or "NULL" };

    private string FieldName(string name) => $"{name} of {_what}";

    public string TextOf(YamlTree node, string what)
        => node is YamlScalar scalar && (!scalar.IsPlain || IsText(scalar.Value)) ? scalar.Value : throw WrongType(node, what, "a string");

    private bool IsText(string plain) => _goYaml ? YamlScalarAnalysis.ResolvesToString(plain) : !YamlText.NotText().IsMatch(plain);

    private EtcdTopologyException WrongType(YamlTree node, string what, string expected)
    {
        string found = node switch
        {
            YamlMap => "a mapping",
            YamlList => "a list",
            YamlScalar { Value: "", IsPlain: true } => "an empty value",
            YamlScalar { IsPlain: true } plain => plain.Value,
            YamlScalar quoted => $"the string '{quoted.Value}'",
            _ => "something else",
        };
        return Error(node, EtcdError.TopologyFileTypeMismatch, what, expected, found);
    }
}
