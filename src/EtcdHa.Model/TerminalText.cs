using System.Globalization;
using System.Text.RegularExpressions;

namespace EtcdHa;

/// <summary>Prepares text for the operator's terminal. Text from a host is shown with <c>Line</c> or <c>SetOff</c>.</summary>
internal static partial class TerminalText
{
    /// <summary>The longest name, URL or other single value from a host, in characters.</summary>
    public const int MaxValue = 300;

    /// <summary>The longest part of a message, in characters. It can have several values.</summary>
    public const int MaxSentence = 2000;

    private const int MinWindowWidth = 40;

    // Longer lines are hard to read.
    private const int MaxWidth = 99;

    /// <summary>
    /// The longest line that the terminal does not wrap; null if the output is redirected or the window is too narrow to adapt to.
    /// </summary>
    public static int? ConsoleWidth => Console.IsOutputRedirected || Console.IsErrorRedirected ? null : LineWidth(Console.WindowWidth);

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

    /// <summary>Puts each sentence on one indented line.</summary>
    public static Message IndentedLines(IEnumerable<string> sentences)
        => string.Join('\n', sentences.Select(sentence => $"  {Line(sentence, MaxSentence)}"));

    /// <summary>Joins names, and counts those that do not fit.</summary>
    public static string List(IEnumerable<object> names, int maxNames)
    {
        object[] all = [.. names];
        return string.Join(", ", all.Take(maxNames)) + (all.Length > maxNames ? $" and {all.Length - maxNames} more" : "");
    }

    /// <summary>Marks each line of a log or a diff, so that no line can pass for EtcdHa's own.</summary>
    public static string SetOff(string text)
        => string.Join('\n', text.TrimEnd('\n').Split('\n').Select(line => "  | " + Sanitize(Cut(line.TrimEnd('\r'), MaxSentence))));

    public static string Cut(string text, int maxLength) => text.Length <= maxLength ? text : text[..maxLength] + "…";

    /// <summary>Returns a text without control characters as a PowerShell string literal.</summary>
    public static string SingleQuoted(string text) => $"'{SingleQuote().Replace(text, "$0$0")}'";

    /// <summary>Returns a path as <c>./name</c> if it is inside a folder other than the root.</summary>
    public static string RelativePath(string path, string folder)
        => folder.Length > 1 && path.StartsWith(folder + Path.DirectorySeparatorChar, StringComparison.Ordinal)
            ? "." + path[folder.Length..]
            : path;

    /// <summary>Breaks a line of prose at spaces, and keeps its indentation. The terminal would break it inside words and paths.</summary>
    /// <param name="text">The line.</param>
    /// <param name="width">The longest line, in characters.</param>
    /// <param name="firstColumn">The length of a label that is printed before the text.</param>
    public static IEnumerable<string> Wrap(string text, int width, int firstColumn = 0)
    {
        string prefix = ListPrefix().Match(text).Value;
        return Wrap(prefix, text[prefix.Length..], width, firstColumn);
    }

    /// <summary>Like the other overload, and indents the continuation lines by the length of a prefix.</summary>
    public static IEnumerable<string> Wrap(string prefix, string text, int width, int firstColumn = 0)
    {
        string line = prefix;
        foreach (string word in Word().Matches(Sanitize(text)).Select(match => match.Value))
        {
            if (firstColumn + line.Length + word.Length <= width)
            {
                line += word;
                continue;
            }

            if (firstColumn + line.Trim().Length > 0)
            {
                yield return line;
            }

            // Indent a long path less, because PowerShell would break a line that is too long inside the path.
            firstColumn = 0;
            line = word.TrimStart();
            line = line.PadLeft(Math.Min(prefix.Length + line.Length, width));
        }

        yield return line;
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

    [GeneratedRegex(@"^([A-Z][a-z]+  |\[(ok|[!xi])\])? *(([!-]|\d+\.) +)?")]
    private static partial Regex ListPrefix();

    // A word with its leading spaces. A quoted path or a <placeholder> is one word, even if it contains spaces.
    [GeneratedRegex(" *(('[^']*')+[^ ]*|\"(`.|[^\"`])*\"[^ ]*|<[^<>]*>[^ ]*|[^ ]+)")]
    private static partial Regex Word();
}
