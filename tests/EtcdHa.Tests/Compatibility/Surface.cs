using System.Management.Automation;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace EtcdHa.Tests.Compatibility;

/// <summary>
/// Collects what scripts can rely on. Each promise is one line, <c>kind name</c> or <c>kind name: detail</c>, so that a compatible change
/// only adds lines.
/// </summary>
internal sealed partial class Surface
{
    private readonly HashSet<string> _lines = [];
    private readonly List<(string Owner, string[] Required, string[] Allowed)> _usages = [];

    public IReadOnlySet<string> Lines => _lines;

    /// <summary>The parameters or fields of an "accepts" line; null for any other line.</summary>
    public static string[]? Arguments(string line)
    {
        Match match = AcceptsLine().Match(line);
        return match.Success ? match.Groups[1].Value.Split(' ', StringSplitOptions.RemoveEmptyEntries) : null;
    }

    /// <summary>An earlier "accepts" line holds as long as its arguments are valid together, even if fewer are required by now.</summary>
    public bool Keeps(string line)
    {
        if (Arguments(line) is not { } arguments)
        {
            return _lines.Contains(line);
        }

        string owner = line.Split(':')[0];
        return _usages.Where(usage => usage.Owner == owner)
            .Any(usage => usage.Required.All(arguments.Contains) && arguments.All(usage.Allowed.Contains));
    }

    public void Add(string line) => _lines.Add(line);

    public void AddCmdlet(CmdletInfo cmdlet)
    {
        string owner = $"cmdlet {cmdlet.Name}";
        CmdletAttribute attribute = cmdlet.ImplementingType.GetCustomAttribute<CmdletAttribute>()!;
        Add(owner);
        AddEach($"{owner}: outputs", cmdlet.OutputType.Select(output => NameOf(output.Type)));
        if (attribute.SupportsShouldProcess)
        {
            Add($"{owner}: supports -WhatIf and -Confirm, with impact {attribute.ConfirmImpact}");
        }

        if (attribute.DefaultParameterSetName is { } defaultSet)
        {
            Add($"{owner}: default set {defaultSet}");
        }

        foreach (CommandParameterSetInfo set in cmdlet.ParameterSets)
        {
            CommandParameterInfo[] parameters =
                [.. set.Parameters.ExceptBy([.. Cmdlet.CommonParameters, .. Cmdlet.OptionalCommonParameters], p => p.Name)];
            foreach (CommandParameterInfo parameter in parameters)
            {
                AddParameter($"parameter {cmdlet.Name} -{parameter.Name}", parameter);
            }

            // The shortest call notices a new mandatory parameter. The longest call notices what only one of several sets has lost.
            string[] required = [.. parameters.Where(p => p.IsMandatory).Select(p => $"-{p.Name}")];
            string[] allowed = [.. parameters.SelectMany(p => Bindings(p).Select(binding => $"-{p.Name}@{binding}").Append($"-{p.Name}"))];
            _usages.Add((owner, required, allowed));
            AddAccepts(owner, required);
            AddAccepts(owner, allowed);
        }
    }

    public void AddType(Type type)
    {
        Add($"type {type.Name}");
        if (type.IsEnum)
        {
            foreach (Enum value in Enum.GetValues(type))
            {
                Add($"enum {type.Name}.{value}: {value:D}");
            }

            return;
        }

        // A script that catches a base exception relies on the hierarchy.
        AddEach($"type {type.Name}: is", type.Assembly.GetExportedTypes().Where(type.IsSubclassOf).Select(NameOf));
        foreach (PropertyInfo property in type.GetProperties().Where(p => p.DeclaringType!.Assembly == type.Assembly))
        {
            Add($"property {type.Name}.{property.Name}: {NameOf(property.PropertyType)}");
        }
    }

    public void AddTopologySchema(JsonNode schema) => AddField("field topology", schema, []);

    public void AddJson(string path, JsonNode? node)
    {
        Assert.True(node is not null, $"The sample status has no value for {path}, so its type is unknown. See SampleOutput.");
        JsonValueKind kind = node.GetValueKind();
        Add($"json {path}: {(kind is JsonValueKind.True or JsonValueKind.False ? "Boolean" : kind.ToString())}");
        if (node is JsonArray items)
        {
            AddJson(path + "[]", items.FirstOrDefault());
        }
        else if (node is JsonObject fields)
        {
            foreach ((string name, JsonNode? value) in fields)
            {
                AddJson($"{path}.{name}", value);
            }
        }
    }

    public void AddMetrics(string prometheusText)
    {
        foreach (Match metric in MetricType().Matches(prometheusText))
        {
            string name = metric.Groups["name"].Value;
            string? sample = prometheusText.Split('\n').FirstOrDefault(line => line.StartsWith(name + "{", StringComparison.Ordinal));
            Assert.True(sample is not null, $"The sample status has no value for {name}, so its labels are unknown. See SampleOutput.");
            Add($"metric {name}: {metric.Groups["type"]}");
            AddEach($"metric {name}: label", MetricLabel().Matches(sample).Select(label => label.Groups[1].Value));
        }
    }

    private static IEnumerable<string> Bindings(CommandParameterInfo parameter)
    {
        (bool Applies, string Name)[] bindings =
        [
            (parameter.Position >= 0, $"Position{parameter.Position}"),
            (parameter.ValueFromPipeline, "ByValue"),
            (parameter.ValueFromPipelineByPropertyName, "ByPropertyName"),
            (parameter.ValueFromRemainingArguments, "RemainingArguments"),
        ];
        return bindings.Where(binding => binding.Applies).Select(binding => binding.Name);
    }

    private static string NameOf(Type type)
    {
        if (Nullable.GetUnderlyingType(type) is { } underlying)
        {
            return NameOf(underlying) + "?";
        }

        return type.IsGenericType ? $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GenericTypeArguments.Select(NameOf))}>" : type.Name;
    }

    private static IEnumerable<string> Texts(JsonNode? oneOrMany) => oneOrMany switch
    {
        null => [],
        JsonArray many => many.Select(item => item!.ToString()),
        _ => [oneOrMany.ToString()],
    };

    [GeneratedRegex(@": accepts \((.*)\)$")]
    private static partial Regex AcceptsLine();

    [GeneratedRegex(@"^# TYPE (?<name>\w+) (?<type>\w+)", RegexOptions.Multiline)]
    private static partial Regex MetricType();

    [GeneratedRegex("[{,](\\w+)=\"")]
    private static partial Regex MetricLabel();

    private void AddParameter(string owner, CommandParameterInfo parameter)
    {
        Add($"{owner}: {NameOf(parameter.ParameterType)}");
        AddEach($"{owner}: binds", Bindings(parameter));
        AddEach($"{owner}: alias", parameter.Aliases);
        AddEach($"{owner}: value", parameter.Attributes.OfType<ValidateSetAttribute>().SelectMany(set => set.ValidValues));
        AddEach($"{owner}: range", parameter.Attributes.OfType<ValidateRangeAttribute>().Select(r => $"{r.MinRange}..{r.MaxRange}"));
    }

    // A field is named by its path in the file, because users never see the names of the schema's definitions.
    private void AddField(string owner, JsonNode field, string[] followedReferences)
    {
        AddEach($"{owner}:", Texts(field["type"]));
        AddEach($"{owner}: value", Texts(field["enum"] ?? field["const"]));
        AddEach($"{owner}: default", Texts(field["default"]));

        // A jump host can have jump hosts, so the schema is recursive.
        if (field["$ref"]?.ToString() is { } reference && !followedReferences.Contains(reference))
        {
            JsonNode target = reference.Split('/').Skip(1).Aggregate(field.Root, (node, key) => node[key]!);
            AddField(owner, target, [.. followedReferences, reference]);
        }

        foreach (JsonNode? alternative in field["oneOf"]?.AsArray() ?? [])
        {
            AddField(owner, alternative!, followedReferences);
        }

        if (field["items"] is { } items)
        {
            AddField(owner + "[]", items, followedReferences);
        }

        if (field["properties"] is JsonObject children)
        {
            string[] required = [.. Texts(field["required"])];
            _usages.Add((owner, required, [.. children.Select(child => child.Key)]));
            AddAccepts(owner, required);
            foreach ((string name, JsonNode? child) in children)
            {
                AddField($"{owner}.{name}", child!, followedReferences);
            }
        }
    }

    private void AddAccepts(string owner, string[] arguments)
        => Add($"{owner}: accepts ({string.Join(' ', arguments.Order(StringComparer.Ordinal))})");

    private void AddEach(string start, IEnumerable<string> ends) => _lines.UnionWith(ends.Select(end => $"{start} {end}"));
}
