namespace EtcdHa.Core.Transport.Shell;

/// <summary>The one place where text becomes a word of a POSIX shell.</summary>
internal static class PosixShell
{
    /// <summary>Defines <c>$newline</c>, for functions that split text without starting a program.</summary>
    public const string Newline = "newline='\n'\n";

    /// <summary><c>uptime</c> sets <c>$up</c> to the whole seconds since the host's start: a clock that nobody sets.</summary>
    public const string Uptime = "uptime() { read -r up rest < /proc/uptime; up=${up%.*}; }\n";

    /// <summary>Quotes a value so that a POSIX shell reads it as exactly one word with exactly these characters.</summary>
    /// <returns>
    /// The value itself when every character is safe; else in single quotes, a single quote written <c>'\''</c> (POSIX.1-2017, Shell
    /// Command Language, 2.2.2).
    /// </returns>
    /// <exception cref="ArgumentException">The value holds a NUL.</exception>
    public static string Quote(string value)
    {
        if (value.Contains('\0', StringComparison.Ordinal))
        {
            throw new ArgumentException("A shell word cannot hold NUL.", nameof(value));
        }

        return value.Length > 0 && value.All(IsSafe)
            ? value
            : "'" + value.Replace("'", "'\\''", StringComparison.Ordinal) + "'";
    }

    /// <summary>Quotes each value and joins the words with spaces: one command line.</summary>
    public static string Join(params IEnumerable<string> words) => string.Join(' ', words.Select(Quote));

    /// <summary>
    /// Lines after which a command runs when the script ends, also by a signal, and no further signal stops it: behind sudo each comes more
    /// than once, sent to sudo and to the script's processes, and passed on by sudo.
    /// </summary>
    /// <returns>The lines; the exit code after a signal is 128 and its number.</returns>
    public static string AtExit(string command)
    {
        const string deaf = "trap \"\" HUP INT PIPE TERM; ";
        return $"trap {Quote(deaf + command)} EXIT\n"
            + $"trap '{deaf}exit 129' HUP; trap '{deaf}exit 130' INT; trap '{deaf}exit 141' PIPE; trap '{deaf}exit 143' TERM";
    }

    // No '~' (home), '=' (assignment, and zsh expands =word), '{}' (brace expansion) or glob characters.
    private static bool IsSafe(char c) =>
        char.IsAsciiLetterOrDigit(c) || c is '/' or '.' or '_' or '-' or ':' or ',' or '@' or '%' or '+';
}
