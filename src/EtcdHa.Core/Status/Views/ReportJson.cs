using System.Text.Json;
using System.Text.Json.Serialization;

namespace EtcdHa.Core.Status.Views;

/// <summary>Writes a status as deterministic JSON.</summary>
internal static class ReportJson
{
    private static readonly JsonSerializerOptions Options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        WriteIndented = true,
        Converters = { new JsonStringEnumConverter(), new UtcSeconds() },
    };

    /// <summary>
    /// Has LF line endings and a final newline. HTML's special characters are escaped, so that a page can embed the JSON.
    /// </summary>
    public static string Write<T>(T report) => JsonSerializer.Serialize(report, Options).ReplaceLineEndings("\n") + "\n";

    private sealed class UtcSeconds : JsonConverter<DateTimeOffset>
    {
        public override DateTimeOffset Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
            => reader.GetDateTimeOffset();

        public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options)
            => writer.WriteStringValue(ReportText.Time(value));
    }
}
