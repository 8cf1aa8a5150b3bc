using System.Globalization;
using System.Text;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>Makes what a host wrote fit to be shown.</summary>
internal static class RemoteText
{
    private const int MaximumLines = 5;
    private const int MaximumCharacters = 800;

    /// <summary>UTF-8 of a host as <see cref="Visible"/> text: everything that hosts say comes through here.</summary>
    public static string Decode(ReadOnlySpan<byte> bytes) => Visible(Encoding.UTF8.GetString(bytes));

    /// <summary>U+FFFD stands for what a terminal would obey: control and format characters, but line ends, tabs and separators.</summary>
    public static string Visible(string text)
        => text.Any(IsObeyed)
            ? new string([.. text.Select((c, i) => IsObeyed(c) && !(c == '\r' && text.AsSpan(i + 1).StartsWith("\n")) ? '\uFFFD' : c)])
            : text;

    /// <summary>The last lines that are not empty, joined by <c>"; "</c>.</summary>
    /// <returns>At most 5 lines and 800 characters, none of which a terminal obeys; "no message" when there are none.</returns>
    public static string LastLines(ReadOnlySpan<byte> bytes)
    {
        IEnumerable<string> lines = Encoding.UTF8.GetString(bytes).Split('\n').Select(Clean).Where(line => line.Length > 0);
        string text = string.Join("; ", lines.TakeLast(MaximumLines));
        return text.Length == 0 ? "no message" : text.Length <= MaximumCharacters ? text : "…" + text[^MaximumCharacters..];
    }

    /// <summary>The last of some lines, each once, as <see cref="LastLines"/> joins them; empty when there are none.</summary>
    public static string LastDistinct(IEnumerable<string> lines, int most)
    {
        string[] last = [.. lines.Reverse().Distinct(StringComparer.Ordinal).Take(most).Reverse()];
        return last.Length == 0 ? "" : LastLines(Encoding.UTF8.GetBytes(string.Join('\n', last)));
    }

    /// <summary>A line without control and format characters, trimmed.</summary>
    public static string Clean(string line) => new string(
        [
            .. line.Replace('\t', ' ')
                .Where(c => char.GetUnicodeCategory(c) is not (UnicodeCategory.Control or UnicodeCategory.Format)),
        ]).Trim();

    // Scripts separate fields by 0x1E and 0x1F, and some files begin with U+FEFF.
    private static bool IsObeyed(char c)
        => c is not ('\n' or '\t' or '\x1e' or '\x1f' or '\uFEFF')
            && char.GetUnicodeCategory(c) is UnicodeCategory.Control or UnicodeCategory.Format;
}
