using System.Text.RegularExpressions;

namespace EtcdHa;

/// <summary>
/// Fits a message to a window. A long command is continued in the syntax of its shell, so that the copied lines run as one command.
/// </summary>
/// <param name="width">The longest line, in characters.</param>
/// <param name="folder">The current folder; null to keep all paths absolute.</param>
internal sealed partial class MessageRenderer(int width, string? folder)
{
    // Every line must leave two characters for its continuation.
    private int Room => width - 2;

    /// <summary>Renders a warning, an error or a notice. Logs, and hosts without a terminal, get the text as it is.</summary>
    /// <param name="message">The message.</param>
    /// <param name="folder">The current folder, if known.</param>
    /// <param name="firstColumn">The length of the label that PowerShell prints before the message.</param>
    public static string ForConsole(Message message, string? folder = null, int firstColumn = 0) => TerminalText.ConsoleWidth is { } width
        ? string.Join('\n', new MessageRenderer(width, folder).Lines(message, firstColumn))
        : message.ToString();

    public IEnumerable<string> Lines(Message message, int firstColumn = 0) => message.Lines.SelectMany(
        (line, index) => line.Command is { } command
            ? Lines(command, line.CommandIndent)
            : TerminalText.Wrap(line.Prose, width, index == 0 ? firstColumn : 0));

    private List<string> Lines(CommandLine command, string indent)
    {
        string continuation = indent + "  ";
        bool isPosix = command.Effects is not null;
        string text = TerminalText.Sanitize(command.LocalPaths.Aggregate(command.Text, Shorten));
        string[] words = isPosix
            ? [.. Values(PosixWord(), text)]
            : [.. Values(PowerShellWord(), text).SelectMany(word => SplitLiteral(word, continuation))];
        List<string> lines = [indent + words[0]];
        foreach (string word in words.Skip(1))
        {
            if (lines[^1].Length + 1 + word.Length <= Room)
            {
                lines[^1] += " " + word;
                continue;
            }

            lines[^1] += isPosix ? " \\" : " `";

            // A long word is indented less, so that it stays in one piece.
            lines.AddRange(isPosix && word.Length > Room
                ? SplitPosixWord(word, continuation)
                : [word.PadLeft(Math.Min(continuation.Length + word.Length, Room))]);
        }

        return lines;
    }

    private string Shorten(string text, string path) => folder is null ? text : text.Replace(
        " " + TerminalText.SingleQuoted(path), " " + TerminalText.SingleQuoted(TerminalText.RelativePath(path, folder)),
        StringComparison.Ordinal);

    // PowerShell cannot continue a line inside a string, so a long string becomes a sum: ('first part' + 'second part').
    private IEnumerable<string> SplitLiteral(string word, string continuation)
    {
        if (word.Length <= Room || Literal().Match(word) is not { Success: true } literal)
        {
            return [word];
        }

        string quote = word[0] == '"' ? "\"" : "'";
        string end = literal.Groups["end"].Value;
        int length = Room - continuation.Length - "('' +".Length - end.Length;
        string[] parts = [.. Pack(literal.Groups["character"].Captures.Select(capture => capture.Value), length)];
        return parts.Select((part, i) => (i == 0 ? "(" : "") + quote + part + quote + (i == parts.Length - 1 ? ")" + end : " +"));
    }

    // A shell joins lines at a backslash, except in single quotes, which are closed around it. Indentation would end the word.
    private IEnumerable<string> SplitPosixWord(string word, string continuation)
    {
        int length = Room - continuation.Length;
        IEnumerable<string> pieces = Values(PosixQuoting(), word).SelectMany(part => part.Length > length && part[0] == '\''
            ? Pack(Pieces(part[1..^1], length - 2), length - 2).Select(piece => $"'{piece}'")
            : part.Length > length ? Pieces(part, length) : [part]);
        string[] lines = [.. Pack(pieces, length)];
        return lines.Select((line, i) => (i == 0 ? continuation : "") + line + (i < lines.Length - 1 ? "\\" : ""));
    }

    // Splits after spaces, and inside a piece only if it is too long.
    private static IEnumerable<string> Pieces(string text, int length)
        => Values(PosixPiece(), text).SelectMany(piece => piece.Length <= length ? [piece] : Values(PosixCharacter(), piece));

    private static IEnumerable<string> Pack(IEnumerable<string> pieces, int length)
    {
        string line = "";
        foreach (string piece in pieces)
        {
            if (line.Length > 0 && line.Length + piece.Length > length)
            {
                yield return line;
                line = "";
            }

            line += piece;
        }

        yield return line;
    }

    private static IEnumerable<string> Values(Regex pattern, string text) => pattern.Matches(text).Select(match => match.Value);

    // A string or a <placeholder> can contain spaces.
    [GeneratedRegex("""('[^']*'|"(`.|[^"`])*"|<\w[\w ]*>|[^ ])+""")]
    private static partial Regex PowerShellWord();

    // A string in single quotes, in double quotes, or without quotes. An escape sequence or a surrogate pair is one character.
    [GeneratedRegex("""
        ^( '(?<character> ['\u2018-\u201B]{2} | \p{Cs}{2} | [^'] )*'
         | "(?<character> `u\{\w+\} | `. | \p{Cs}{2} | [^"`] )*"
         | (?<character> [\w.-] )+
         ) (?<end> [,;)]* )$
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Literal();

    [GeneratedRegex("""('[^']*'|"(\\.|[^"\\])*"|\\.|<\w[\w ]*>|[^ ])+""", RegexOptions.Singleline)]
    private static partial Regex PosixWord();

    [GeneratedRegex("""'[^']*'|"(\\.|[^"\\])*"|\\?(\p{Cs}{2}|.)""", RegexOptions.Singleline)]
    private static partial Regex PosixQuoting();

    [GeneratedRegex("[^ ]+ *| +")]
    private static partial Regex PosixPiece();

    [GeneratedRegex(@"\\?(\p{Cs}{2}|.)", RegexOptions.Singleline)]
    private static partial Regex PosixCharacter();
}
