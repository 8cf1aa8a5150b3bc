using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Features.Backup;

/// <summary>
/// The format of <c>backup.json</c>, the description of a backup. Unknown fields are ignored. A later format that must not be read that way
/// has an <c>apiVersion</c>, as a topology has.
/// </summary>
internal static class BackupJson
{
    private const string IfNewer = "If a newer version of EtcdHa wrote it, update the module";

    // No cluster reaches this revision in centuries. A restore starts above every backup's revision, so a larger one could overflow.
    private const long MaxRevision = 1L << 56;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        IgnoreReadOnlyProperties = true,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new JsonStringEnumConverter(allowIntegerValues: false), new UntrustedText() },
    };

    public static string Write(EtcdBackup backup) => JsonSerializer.Serialize(backup, Json) + "\n";

    /// <summary>Sets <see cref="EtcdBackup.EncryptedSha256"/>, and keeps the fields that this version does not know.</summary>
    public static string WithEncryptedSha256(string json, string sha256)
    {
        OrderedDictionary<string, object?> fields = JsonSerializer.Deserialize<OrderedDictionary<string, object?>>(json)!;
        fields["encryptedSha256"] = sha256;
        return JsonSerializer.Serialize(fields, Json) + "\n";
    }

    /// <param name="problem">If the result is null, the reason. It continues a sentence that starts with the file's name.</param>
    public static EtcdBackup? TryRead(string json, out string? problem)
    {
        JsonElement root;
        string? version;
        try
        {
            root = JsonElement.Parse(json);
            if (root.ValueKind != JsonValueKind.Object)
            {
                problem = "has no JSON object";
                return null;
            }

            version = root.TryGetProperty("apiVersion", out JsonElement field) ? field.ToString() : null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // The second exception is for a text that is not valid Unicode.
            problem = "is not valid JSON";
            return null;
        }

        if (version is not (null or TopologyFile.ApiVersion))
        {
            problem = TopologyFile.IsNewer(version)
                ? $"has the format {version} of a newer version of EtcdHa. To use it, update the module"
                : Unknown("apiVersion");
            return null;
        }

        try
        {
            EtcdBackup? backup = root.Deserialize<EtcdBackup>(Json);
            problem = ProblemOf(backup);
            return problem is null ? backup : null;
        }
        catch (JsonException e)
        {
            problem = Unknown(e.Path?.TrimStart('$', '.'));
            return null;
        }
    }

    private static string? ProblemOf(EtcdBackup? backup)
    {
        if (!HasAllValues(backup))
        {
            return Unknown(field: null);
        }

        if (DataPosition.Of(backup.Snapshot).Revision > MaxRevision)
        {
            return "has an impossible revision";
        }

        // Retention would count the backup for another timeline.
        return backup.Timeline is { Length: > 0 } timeline && Timeline.TryParse(timeline) is null ? Unknown("timeline") : null;
    }

    private static string Unknown(string? field) => string.IsNullOrEmpty(field)
        ? $"lacks a required value. {IfNewer}"
        : $"has an unknown or incomplete value for {TerminalText.Line(field)}. {IfNewer}";

    // The serializer accepts null for every property and every item.
    private static bool HasAllValues([NotNullWhen(true)] EtcdBackup? backup)
    {
        if (backup is not { Cluster: not null, Source: not null, Snapshot: { Sha256: not null } snapshot })
        {
            return false;
        }

        IEnumerable<object?>?[] lists = [backup.Images, snapshot.Findings, snapshot.Members, snapshot.RemovedMembers, snapshot.Alarms];
        return lists.All(HasAllItems) && snapshot.Members.All(
            member => member is { Id: not null, Name: not null } && HasAllItems(member.PeerUrls) && HasAllItems(member.ClientUrls));

        static bool HasAllItems(IEnumerable<object?>? list) => list is not null && list.All(item => item is not null);
    }

    private sealed class UntrustedText : JsonConverter<string>
    {
        public override string Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
            => TerminalText.Line(reader.GetString()!, maxLength: int.MaxValue);

        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WriteStringValue(value);
    }
}
