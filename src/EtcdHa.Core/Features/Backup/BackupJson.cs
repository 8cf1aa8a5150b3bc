using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace EtcdHa.Core.Features.Backup;

/// <summary>The format of <c>backup.json</c>, the description of a backup.</summary>
internal static class BackupJson
{
    public static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        IgnoreReadOnlyProperties = true,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new JsonStringEnumConverter(), new UntrustedText() },
    };

    // The serializer accepts null for every property and every item.
    public static bool HasAllValues([NotNullWhen(true)] EtcdBackup? backup)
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
