using System.Globalization;

namespace EtcdHa;

/// <summary>Keeps text from hosts and files from controlling the operator's terminal.</summary>
internal static class TerminalText
{
    /// <summary>
    /// Replaces control and format characters, which a terminal would interpret, with U+FFFD. Keeps line breaks, tabs and field separators.
    /// </summary>
    public static string Sanitize(string text)
        => text.Any(IsTerminalControl)
            ? new string(
                [.. text.Select((c, i) => IsTerminalControl(c) && !(c == '\r' && text.AsSpan(i + 1).StartsWith("\n")) ? '\uFFFD' : c)])
            : text;

    // EtcdHa's scripts use 0x1E and 0x1F as field separators. U+FEFF is the byte order mark.
    private static bool IsTerminalControl(char c)
        => c is not ('\n' or '\t' or '\x1e' or '\x1f' or '\uFEFF')
            && char.GetUnicodeCategory(c) is UnicodeCategory.Control or UnicodeCategory.Format;
}
