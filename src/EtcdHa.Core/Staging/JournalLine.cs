using System.Text.Json;
using System.Text.Json.Serialization;

namespace EtcdHa.Core.Staging;

/// <summary>One JSON line of the workstation journal. Fields that do not apply to the line's kind are omitted.</summary>
internal sealed record JournalLine
{
    private static readonly JsonSerializerOptions Options =
        new(JsonSerializerDefaults.Web) { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    /// <c>run</c> (a cmdlet started), <c>step</c> (a phase started), <c>done</c> (a phase finished), <c>end</c> (a cmdlet finished),
    /// <c>turn</c> and <c>turn-done</c> (one host's part of a rolling change started and finished) or <c>noted</c> (the operator was
    /// warned about an interrupted cmdlet). A reader skips the kinds that it does not know.
    public required string Kind { get; init; }

    public required string RunId { get; init; }

    /// <summary>In UTC, by the workstation's clock.</summary>
    public required DateTimeOffset At { get; init; }

    public string? Owner { get; init; }
    public int? ProcessId { get; init; }
    public string? Command { get; init; }
    public string? Cluster { get; init; }

    /// <summary>The number of the phase; null if the line is not about a phase.</summary>
    public int? Number { get; init; }

    /// <summary>The host that the phase changes; null for the workstation.</summary>
    public string? Host { get; init; }

    public string? Action { get; init; }

    /// <summary>Set only at the end of a turn, a phase or a cmdlet.</summary>
    public string? Outcome { get; init; }

    public string Write() => JsonSerializer.Serialize(this, Options);

    /// <summary>Returns null if the line is truncated or invalid.</summary>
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
