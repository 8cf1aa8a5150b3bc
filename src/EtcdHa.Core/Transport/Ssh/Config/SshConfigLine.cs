using System.Text;

namespace EtcdHa.Core.Transport.Ssh.Config;

/// <summary>One line of an ssh_config file, split as OpenSSH does (readconf.c, process_config_line_depth; misc.c, argv_split).</summary>
/// <param name="Keyword">The keyword in lower case.</param>
/// <param name="Rest">The unparsed text after the keyword.</param>
/// <param name="Arguments">The words after the keyword, without quotes, escapes or a trailing comment.</param>
internal sealed record SshConfigLine(string Keyword, string Rest, IReadOnlyList<string> Arguments)
{
    private static readonly char[] LineEnd = [' ', '\t', '\r', '\n', '\f'];
    private static readonly char[] Blank = [' ', '\t', '\r'];
    private static readonly char[] KeywordEnd = [' ', '\t', '\r', '=', '"'];

    /// <summary>Null for an empty line or a comment.</summary>
    /// <exception cref="FormatException">The line is malformed. The message can be shown to the user.</exception>
    public static SshConfigLine? Parse(string text)
    {
        string line = text.TrimEnd(LineEnd).TrimStart(Blank);
        if (line.Length == 0 || line[0] == '#')
        {
            return null;
        }

        int end = line.IndexOfAny(KeywordEnd);
        string keyword = end < 0 ? line : line[..end];
        if (keyword.Contains('\0', StringComparison.Ordinal))
        {
            throw new FormatException("the line has NUL bytes, as UTF-16 text has; save the whole file as UTF-8");
        }

        if (keyword.FirstOrDefault(c => !char.IsAscii(c)) is not '\0' and var other)
        {
            throw new FormatException($"the keyword has the character U+{(int)other:X4}, which is neither a letter nor an ordinary space");
        }

        string rest = end < 0 ? "" : line[end..].TrimStart(Blank);

        // ssh_config allows both "Keyword value" and "Keyword=value".
        if (rest.StartsWith('='))
        {
            rest = rest[1..].TrimStart(Blank);
        }

        if (keyword.Length == 0)
        {
            throw new FormatException("the line does not begin with a keyword");
        }

        if (rest.Length == 0)
        {
            throw new FormatException($"the keyword {keyword} has no argument");
        }

        return new SshConfigLine(keyword.ToLowerInvariant(), rest, Split(rest, hasComment: true));
    }

    /// <summary>Splits a command into its arguments. It has no comment.</summary>
    /// <exception cref="FormatException">A quotation mark is not closed.</exception>
    public static List<string> SplitCommand(string text) => Split(text, hasComment: false);

    private static List<string> Split(string text, bool hasComment)
    {
        List<string> words = [];
        int i = 0;
        while (true)
        {
            while (i < text.Length && text[i] is ' ' or '\t')
            {
                i++;
            }

            // "#" starts a comment only at the beginning of a word.
            if (i == text.Length || (hasComment && text[i] == '#'))
            {
                return words;
            }

            words.Add(Word(text, ref i));
        }
    }

    private static string Word(string text, ref int i)
    {
        StringBuilder word = new();
        char quote = '\0';
        for (; i < text.Length && (quote != '\0' || text[i] is not (' ' or '\t')); i++)
        {
            char c = text[i];
            char next = i + 1 < text.Length ? text[i + 1] : '\0';
            bool canEscapeNext = next is '\'' or '"' or '\\' || (quote == '\0' && next == ' ');
            if (c == '\\' && canEscapeNext)
            {
                word.Append(next);
                i++;
            }
            else if (quote == '\0' && c is '"' or '\'')
            {
                quote = c;
            }
            else if (quote != '\0' && c == quote)
            {
                quote = '\0';
            }
            else
            {
                word.Append(c);
            }
        }

        return quote == '\0' ? word.ToString() : throw new FormatException("a quotation mark is not closed");
    }
}
