using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace EtcdHa;

/// <summary>Prepares text for the operator's terminal. Text from a host is shown with <c>Line</c> or <c>SetOff</c>.</summary>
internal static partial class TerminalText
{
    /// <summary>Continues a command on the next line, so that the operator can copy and run a wrapped command.</summary>
    public const string Backtick = " `";

    /// <summary>The longest name, URL or other single value from a host, in characters.</summary>
    public const int MaxValue = 300;

    /// <summary>The longest part of a message, in characters. It can have several values, or a command.</summary>
    public const int MaxSentence = 2000;

    private const int MinWindowWidth = 60;

    // Longer lines are hard to read.
    private const int MaxWidth = 99;

    /// <summary>
    /// The longest line that the terminal does not wrap; null if the output is redirected or the window is too narrow to adapt to.
    /// </summary>
    private static int? ConsoleWidth => Console.IsOutputRedirected || Console.IsErrorRedirected ? null : LineWidth(Console.WindowWidth);

    /// <summary>The longest line that fits a window; null if the window is too narrow to adapt to.</summary>
    public static int? LineWidth(int columns) => columns >= MinWindowWidth ? columns - 1 : null;

    /// <summary>Limits the result of <see cref="LineWidth"/> to a width that is easy to read.</summary>
    public static int TextWidth(int? lineWidth) => Math.Min(lineWidth ?? MaxWidth, MaxWidth);

    /// <summary>
    /// Replaces control and format characters, which a terminal would interpret, with U+FFFD. Keeps line breaks, tabs and field separators.
    /// </summary>
    public static string Sanitize(string text)
    {
        if (!text.Any(IsTerminalControl))
        {
            return text;
        }

        return new string([.. text.Select((c, i) => IsTerminalControl(c) && !StartsCrLf(i) ? '\uFFFD' : c)]);

        bool StartsCrLf(int index) => text.AsSpan(index).StartsWith("\r\n");
    }

    /// <summary>Returns a value from a host as one line of at most <see cref="MaxValue"/> characters.</summary>
    public static string Line(string text) => Line(text, MaxValue).Trim();

    /// <summary>Returns a text as one line, and cuts its end. Padding is removed, because it could push a text to the next line.</summary>
    public static string Line(string text, int maxLength) => Sanitize(BreakOrPadding().Replace(Cut(text, maxLength), " "));

    /// <summary>Marks each line of a log or a diff, so that no line can pass for EtcdHa's own.</summary>
    public static string SetOff(string text)
        => string.Join('\n', text.TrimEnd('\n').Split('\n').Select(line => "  | " + Sanitize(Cut(line.TrimEnd('\r'), MaxSentence))));

    public static string Cut(string text, int maxLength) => text.Length <= maxLength ? text : text[..maxLength] + "…";

    /// <summary>Returns a text without control characters as a PowerShell string literal.</summary>
    public static string SingleQuoted(string text) => $"'{SingleQuote().Replace(text, "$0$0")}'";

    /// <summary>Wraps a line of a message for the terminal.</summary>
    public static IEnumerable<string> Wrap(string line) => WrapAt(line, TextWidth(ConsoleWidth));

    /// <summary>Breaks a line at spaces, and keeps its indentation. An indented cmdlet is continued with backticks.</summary>
    public static IEnumerable<string> WrapAt(string line, int width)
    {
        if (ShellCommand().IsMatch(line))
        {
            return [Sanitize(line)];
        }

        string prefix = ListPrefix().Match(line).Value;
        return Wrap(prefix, line[prefix.Length..], IndentedCommand().IsMatch(line) ? Backtick : "", width);
    }

    /// <summary>Breaks a text at spaces, and indents the continuation lines by the length of the prefix.</summary>
    public static IEnumerable<string> Wrap(string prefix, string text, string lineEnd, int maxWidth)
    {
        int width = maxWidth - lineEnd.Length;
        string line = prefix;
        foreach (string word in Word().Matches(Sanitize(text)).Select(match => match.Value))
        {
            if (line.Length + word.Length <= width)
            {
                line += word;
                continue;
            }

            if (line.Length > 0)
            {
                yield return line + lineEnd;
            }

            // Indent a long path less, because PowerShell would break a line that is too long inside the path.
            line = word.TrimStart();
            line = line.PadLeft(Math.Min(prefix.Length + line.Length, width));
        }

        yield return line;
    }

    /// <summary>
    /// Wraps a message for the terminal, which would break long lines inside words and paths. Logs and hosts without a terminal get the
    /// text as it is.
    /// </summary>
    /// <param name="text">The message.</param>
    /// <param name="firstColumn">The length of the label that PowerShell prints before the message.</param>
    public static string ForConsole(string text, int firstColumn = 0) => WrapProse(text, ConsoleWidth, firstColumn);

    /// <summary>Breaks the lines of a text at spaces, unless the width is null. A command stays on one line, for pasting.</summary>
    public static string WrapProse(string text, int? width, int firstColumn)
    {
        if (width is null)
        {
            return text;
        }

        var wrapped = new StringBuilder();
        int column = firstColumn;
        foreach (string line in text.Split('\n'))
        {
            int indent = ListPrefix().Match(line).Length;
            int command = Command().Match(line) is { Success: true } match ? match.Index : line.Length;
            foreach (string word in Word().Matches(line[..command]).Select(found => found.Value).Append(line[command..]))
            {
                bool fits = column == 0 || word.Length == 0 || column + word.Length <= width;
                string placed = word;
                if (!fits)
                {
                    wrapped.Append('\n');
                    column = 0;
                    placed = new string(' ', indent) + word.TrimStart();
                }

                wrapped.Append(placed);
                column += placed.Length;
            }

            wrapped.Append('\n');
            column = 0;
        }

        return wrapped.ToString(0, wrapped.Length - 1);
    }

    // EtcdHa's scripts use 0x1E and 0x1F as field separators. U+FEFF is the byte order mark.
    private static bool IsTerminalControl(char c)
        => c is not ('\n' or '\t' or '\x1e' or '\x1f' or '\uFEFF')
            && char.GetUnicodeCategory(c) is UnicodeCategory.Control or UnicodeCategory.Format
                or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator;

    [GeneratedRegex(@"[\s\x1e\x1f]{3,}|\r\n|[^\S ]|[\x1e\x1f]")]
    private static partial Regex BreakOrPadding();

    // PowerShell also treats typographic quotation marks as quotes (language specification, 2.3.5.2).
    [GeneratedRegex(@"['\u2018-\u201B]")]
    private static partial Regex SingleQuote();

    [GeneratedRegex(@"^ *(([!-]|\d+\.) +)?")]
    private static partial Regex ListPrefix();

    [GeneratedRegex(@"^ +(\$\w+ |[A-Z][a-z]+-Etcd)")]
    private static partial Regex IndentedCommand();

    [GeneratedRegex("^ +sudo ")]
    private static partial Regex ShellCommand();

    // The start of a command with arguments, and the spaces before it.
    [GeneratedRegex(@"^ +sudo | *(\$\w+ [=|]|\b[A-Z][a-z]+-[A-Z]\w+ (['""]|-LiteralPath ))")]
    private static partial Regex Command();

    // A word with its leading spaces. A quoted path or a <placeholder> is one word, even if it contains spaces.
    [GeneratedRegex(" *(('[^']*')+[^ ]*|\"(`.|[^\"`])*\"[^ ]*|<[^<>]*>[^ ]*|[^ ]+)")]
    private static partial Regex Word();
}
