using System.Text;
using EtcdHa.Core.Configuration.Text;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>Selects the part of a host's output that a message shows.</summary>
internal static class RemoteText
{
    private const int MaximumLines = 5;
    private const int MaximumCharacters = 800;
    private const int MaximumLineLength = 8192;

    public static string Decode(ReadOnlySpan<byte> bytes) => TerminalText.Sanitize(Encoding.UTF8.GetString(bytes));

    /// <summary>Returns the last non-empty lines of a remote command's output, joined by <c>"; "</c>.</summary>
    /// <returns>At most 5 lines and 800 characters, without control characters and secrets; "no message" if there are no lines.</returns>
    public static string LastLines(ReadOnlySpan<byte> bytes)
    {
        IEnumerable<string> lines = Encoding.UTF8.GetString(bytes).Split('\n').Where(line => !string.IsNullOrWhiteSpace(line));
        string text = string.Join("; ", lines.TakeLast(MaximumLines).Select(Shown));
        return text.Length == 0 ? "no message" : text.Length <= MaximumCharacters ? text : "…" + text[^MaximumCharacters..];
    }

    /// <summary>Returns the last distinct lines, joined by semicolons; empty if there are none.</summary>
    public static string LastDistinct(IEnumerable<string> lines, int most)
    {
        string[] last = [.. lines.Reverse().Distinct(StringComparer.Ordinal).Take(most).Reverse()];
        return last.Length == 0 ? "" : LastLines(Encoding.UTF8.GetBytes(string.Join('\n', last)));
    }

    private static string Shown(string line)
        => TerminalText.Cut(Redaction.Line(TerminalText.Line(line, MaximumLineLength).Trim()), MaximumCharacters - 1);
}
