using System.Text.RegularExpressions;

namespace EtcdHa.Lab.Tests.Runbooks;

/// <summary>Compares the output that a runbook shows with the output of a real run. Every recorded line must still be printed, apart from
/// numbers, IDs, roles and line breaks. The run may print more messages, because some warnings depend on timing.</summary>
internal static partial class RecordedOutput
{
    /// <summary>The last line of an output that was trimmed.</summary>
    public const string Ellipsis = "...";

    /// <summary>Describes the difference; null if the recorded output is current.</summary>
    public static string? Difference(string recorded, string printed, bool isTrimmed)
    {
        // A warning can move a table across the limit of a trimmed block, so only the beginning is compared.
        bool hasSameShape = isTrimmed
            ? Shape(printed).StartsWith(Shape(recorded), StringComparison.Ordinal)
            : Shape(printed) == Shape(recorded);
        if (!hasSameShape)
        {
            return $"The table headers or the Booleans differ. Recorded:\n{recorded}";
        }

        string words = Words(LogAge().Replace(printed, ""));
        string[] lines = LogAge().Replace(recorded, "").Split('\n');
        string[] stale = [.. lines.Where(line => line != Ellipsis && !words.Contains(Words(line), StringComparison.Ordinal))];
        return stale.Length == 0 ? null : $"No longer printed:\n{string.Join('\n', stale)}";
    }

    private static string Shape(string output) => output.Length == 0
        ? "(no output)"
        : string.Join('\n', HeaderOrBoolean().Matches(output).Select(line => Spaces().Replace(line.Value.Trim(), " ")).Distinct());

    private static string Words(string text) => Spaces().Replace(Varying().Replace(SilentHost().Replace(text, "(silent)"), ""), "");

    [GeneratedRegex(@"^.+(?=\n *-{2,}( +-+)*$)|^(True|False)$", RegexOptions.Multiline)]
    private static partial Regex HeaderOrBoolean();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();

    // The view can break a line anywhere in these words.
    [GeneratedRegex(@",\s+logged\s[\w\s]+?\sago(\s+by\s+an\s+earlier\s+container)?")]
    private static partial Regex LogAge();

    // Timing decides whether a command stops waiting for a dead host before or after the SSH client does.
    [GeneratedRegex(@"\S+@\S+:\s+no\s+answer\s+within\s+\d+\s+s|\S+\s+did\s+not\s+complete\s+the\s+SSH\s[\w\s]+?seconds")]
    private static partial Regex SilentHost();

    // A fingerprint, a hexadecimal ID, a number with its unit, a role, or the line under a table header.
    [GeneratedRegex(
        @"SHA256:\S+|\b[0-9a-f]{6,}\b|\d[\d.,]*( ?(ms|s|m|min|h|B|kB|MB|GB)(?![A-Za-z]))?|\b([Ll]eader|[Ff]ollower)\b|-{2,}(?=\s|$)")]
    private static partial Regex Varying();
}
