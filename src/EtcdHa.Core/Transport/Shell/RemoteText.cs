using System.Globalization;
using System.Text;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>Sanitizes output from a host for display.</summary>
internal static class RemoteText
{
    private const int MaximumLines = 5;
    private const int MaximumCharacters = 800;

    public static string Decode(ReadOnlySpan<byte> bytes) => TerminalText.Sanitize(Encoding.UTF8.GetString(bytes));

    /// <summary>Returns the last non-empty lines of a remote command's output, joined by <c>"; "</c>.</summary>
    /// <returns>At most 5 lines and 800 characters, without control characters; "no message" if there are no lines.</returns>
    public static string LastLines(ReadOnlySpan<byte> bytes)
    {
        IEnumerable<string> lines = Encoding.UTF8.GetString(bytes).Split('\n').Select(Clean).Where(line => line.Length > 0);
        string text = string.Join("; ", lines.TakeLast(MaximumLines));
        return text.Length == 0 ? "no message" : text.Length <= MaximumCharacters ? text : "…" + text[^MaximumCharacters..];
    }

    /// <summary>Returns the last distinct lines, joined by semicolons; empty if there are none.</summary>
    public static string LastDistinct(IEnumerable<string> lines, int most)
    {
        string[] last = [.. lines.Reverse().Distinct(StringComparer.Ordinal).Take(most).Reverse()];
        return last.Length == 0 ? "" : LastLines(Encoding.UTF8.GetBytes(string.Join('\n', last)));
    }

    /// <summary>Removes control and format characters from a line, and trims the result.</summary>
    public static string Clean(string line) => new string(
        [
            .. line.Replace('\t', ' ')
                .Where(c => char.GetUnicodeCategory(c) is not (UnicodeCategory.Control or UnicodeCategory.Format)),
        ]).Trim();
}
