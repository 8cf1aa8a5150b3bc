using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// Reads and writes a plan as JSON. The JSON is deterministic, with a fixed field order and LF line endings. The topology is embedded as
/// YAML text, and members are referred to by name. The JSON contains no secrets. When a plan is read, an unknown or missing field causes an
/// error.
/// </summary>
internal static class PlanDocument
{
    public const string ApiVersion = "etcdha/v1";
    public const string Kind = "EtcdPlan";

    private static readonly JsonSerializerOptions WriteOptions = Options(null);

    public static string Write(EtcdPlan plan) => JsonSerializer.Serialize(plan, WriteOptions).ReplaceLineEndings("\n") + "\n";

    /// <summary>Returns the SHA-256 of a plan's JSON text, in lower-case hex. The hash identifies the plan in locks and journals.</summary>
    public static string Sha256(EtcdPlan plan) => Sha256Sum.Of(Write(plan));

    /// <summary>Parses the JSON text of a plan file.</summary>
    /// <exception cref="EtcdPlanException"><c>PlanFileInvalid</c>: the text is not a plan, has a different format version, or is
    /// inconsistent.</exception>
    /// <exception cref="EtcdTopologyException">The plan's topology cannot be read.</exception>
    public static EtcdPlan Read(string json, string fileName)
    {
        try
        {
            EtcdTopology topology = TopologyRules.Validate(TopologyFile.Read(TopologyOf(json, fileName), fileName)).Topology;
            EtcdPlan plan = JsonSerializer.Deserialize<EtcdPlan>(json, Options(topology))!;
            bool isNumbered = plan.Steps.Select(s => s.Number).SequenceEqual(Enumerable.Range(1, plan.Steps.Count));
            return !isNumbered ? throw Invalid(fileName, "the plan's steps are not numbered consecutively from 1.")
                : !Path.IsPathFullyQualified(plan.StagingPath) ? throw Invalid(fileName, "the field 'stagingPath' is not an absolute path.")
                : plan;
        }
        catch (JsonException e)
        {
            throw Invalid(fileName, e.Message, e);
        }
    }

    // Checks the format version of a plan file, and returns the topology that the file contains. Both are needed before the plan is
    // deserialized. A file with another format version may have different fields, and the topology is needed to look up members by name.
    private static string TopologyOf(string json, string fileName)
    {
        using JsonDocument document = JsonDocument.Parse(json);
        JsonElement root = document.RootElement;
        bool isObject = root.ValueKind == JsonValueKind.Object;
        string? Text(string name)
            => isObject && root.TryGetProperty(name, out JsonElement value) && value.ValueKind == JsonValueKind.String
                ? value.GetString()
                : null;
        (string? version, string? kind) = (Text("apiVersion"), Text("kind"));
        return (version, kind) != (ApiVersion, Kind)
                ? throw Invalid(fileName, $"the file has apiVersion '{version}' and kind '{kind}'; expected '{ApiVersion}' and '{Kind}'.")
            : HasNull(root) ? throw Invalid(fileName, "a field is null.")
            : Text("topology") ?? throw Invalid(fileName, "it has no topology.");
    }

    private static bool HasNull(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Null => true,
        JsonValueKind.Object => element.EnumerateObject().Any(p => HasNull(p.Value)),
        JsonValueKind.Array => element.EnumerateArray().Any(HasNull),
        _ => false,
    };

    private static EtcdPlanException Invalid(string fileName, string why, Exception? cause = null)
        => new(cause, EtcdError.PlanFileInvalid, fileName, why);

    // Returns the JSON serializer options for a plan file. Reading a plan needs the topology, to look up members by name. For writing, the
    // topology may be null.
    private static JsonSerializerOptions Options(EtcdTopology? topology) => new()
    {
        WriteIndented = true,
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { Fields } },
        Converters =
        {
            new JsonStringEnumConverter(allowIntegerValues: false),
            new AsText<EtcdTopology>(TopologyFile.Write, _ => topology!),
            new AsText<EtcdMember>(
                m => m.Name,
                name => topology!.Members.FirstOrDefault(m => m.Name == name)
                    ?? throw new JsonException($"the plan's topology has no member '{name}'.")),
        },
    };

    // Adjusts how a type is stored in a plan file: computed properties are omitted, and every non-nullable property is required.
    private static void Fields(JsonTypeInfo type)
    {
        var nullability = new NullabilityInfoContext();
        foreach (JsonPropertyInfo field in type.Properties.ToArray())
        {
            if (field.Set is null)
            {
                type.Properties.Remove(field);
                continue;
            }

            field.IsRequired = nullability.Create((PropertyInfo)field.AttributeProvider!).WriteState == NullabilityState.NotNull;
        }

        if (type.Type == typeof(EtcdPlan))
        {
            type.Properties.Insert(0, Constant("apiVersion", ApiVersion));
            type.Properties.Insert(1, Constant("kind", Kind));
        }

        JsonPropertyInfo Constant(string name, string value)
        {
            JsonPropertyInfo field = type.CreateJsonPropertyInfo(typeof(string), name);
            field.Get = _ => value;
            return field;
        }
    }

    private sealed class AsText<T>(Func<T, string> write, Func<string, T> read) : JsonConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
            => read((reader.TokenType == JsonTokenType.String ? reader.GetString() : null)
                ?? throw new JsonException($"a value of type {typeof(T).Name} must be written as a JSON string."));

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => writer.WriteStringValue(write(value));
    }
}
