using System.Globalization;
using System.Text;
using System.Text.Json;

namespace EtcdHa.Core.Host.Logs;

/// <summary>
/// Unwraps the records of a container's log file, which are in the CRI format or in Docker's JSON format. The runtime splits a long line,
/// and a line that was written in pieces, into partial records. They are joined again.
/// </summary>
internal sealed class ContainerLines
{
    private const int MaximumLength = 8 << 20;

    private readonly StringBuilder _partial = new();
    private RawLine? _first;

    /// <summary>A text that is not a record is returned as a line without a time.</summary>
    public static IEnumerable<string> Join(IEnumerable<string> records) => Read(records).Select(line => line.Text);

    /// <inheritdoc cref="Join"/>
    public static IEnumerable<RawLine> Read(IEnumerable<string> records)
    {
        var joiner = new ContainerLines();
        RawLine?[] lines = [.. records.Select(record => joiner.Add(record, "")), joiner.Flush()];
        return lines.OfType<RawLine>();
    }

    /// <summary>Null if the text is not a record.</summary>
    public static DateTimeOffset? TimeOf(string record) => Unwrap(record).Time;

    public static DateTimeOffset? ParseTime(ReadOnlySpan<char> text)
        => DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time)
            ? time.ToUniversalTime()
            : null;

    /// <summary>Returns the line that the record completes; null after a partial record.</summary>
    public RawLine? Add(string record, string container)
    {
        (DateTimeOffset? time, string text, bool isPartial) = Unwrap(record);
        _first ??= new(time, "", container);
        if (_partial.Length < MaximumLength)
        {
            _partial.Append(text);
        }

        return isPartial ? null : Flush();
    }

    /// <summary>Returns the line that has only partial records so far; null if there is none.</summary>
    public RawLine? Flush()
    {
        RawLine? line = _first is null ? null : _first with { Text = _partial.ToString() };
        _first = null;
        _partial.Clear();
        return line;
    }

    // A CRI record looks like "2026-11-26T15:14:42.123456789Z stderr F text". F is a full line, and P a partial line.
    private static (DateTimeOffset? Time, string Text, bool IsPartial) Unwrap(string record)
    {
        if (record.StartsWith("{\"log\":", StringComparison.Ordinal))
        {
            return UnwrapDocker(record);
        }

        return record.Split(' ', 4) is [var time, "stdout" or "stderr", ("F" or "P") and var tag, var text]
            ? (ParseTime(time), text, tag == "P")
            : (null, record, false);
    }

    private static (DateTimeOffset? Time, string Text, bool IsPartial) UnwrapDocker(string record)
    {
        try
        {
            using var document = JsonDocument.Parse(record);
            string text = document.RootElement.GetProperty("log").ToString();
            return (ParseTime(document.RootElement.GetProperty("time").ToString()), text.TrimEnd('\n'), !text.EndsWith('\n'));
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            return (null, record, false);
        }
    }
}
