using System.Text.Json;
using System.Text.Json.Serialization;

namespace EtcdHa.Core.Features.Status;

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
    /// Returns a report as JSON text, with LF line endings and a final newline. Characters that are special in HTML are escaped, so that
    /// the JSON can be embedded in an HTML page.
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
