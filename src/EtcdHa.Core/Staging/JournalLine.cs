using System.Text.Json;
using System.Text.Json.Serialization;

namespace EtcdHa.Core.Staging;

/// <summary>One JSON line of the workstation journal. Fields that do not apply to the line's kind are omitted.</summary>
internal sealed record JournalLine
{
    private static readonly JsonSerializerOptions Options =
        new(JsonSerializerDefaults.Web) { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    /// <summary>
    /// The event that this journal line records. The values are <c>run</c> (a cmdlet started), <c>step</c> (a phase started),
    /// <c>done</c> (a phase finished), <c>end</c> (a cmdlet finished) and <c>noted</c> (a warning reported that a cmdlet had been
    /// interrupted).
    /// </summary>
    public required string Kind { get; init; }

    public required string RunId { get; init; }

    /// <summary>The time of the event that this journal line records, in UTC, from the workstation's clock.</summary>
    public required DateTimeOffset At { get; init; }

    public string? Owner { get; init; }
    public int? ProcessId { get; init; }
    public string? Command { get; init; }
    public string? Cluster { get; init; }

    /// <summary>The number of the phase that this journal line records; null if the line is not about a phase.</summary>
    public int? Number { get; init; }

    /// <summary>The host that the phase changes; null for the workstation.</summary>
    public string? Host { get; init; }

    public string? Action { get; init; }

    /// <summary>How the phase or the cmdlet execution ended. Set only on journal lines that record such an end.</summary>
    public string? Outcome { get; init; }

    public string Write() => JsonSerializer.Serialize(this, Options);

    /// <summary>Parses a journal line. Returns null if the line is truncated or invalid.</summary>
    public static JournalLine? Read(string line)
    {
        try
        {
            return line.Length == 0 ? null : JsonSerializer.Deserialize<JournalLine>(line, Options);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
