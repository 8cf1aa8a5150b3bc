namespace EtcdHa.Core.Transport.Shell;

/// <summary>Quoting and helper snippets for a POSIX shell. All shell quoting goes through this class.</summary>
internal static class PosixShell
{
    /// <summary>Sets <c>$newline</c> to a line feed, with which shell functions split lines without starting a program.</summary>
    public const string Newline = "newline='\n'\n";

    /// <summary>
    /// Defines <c>uptime</c>, which sets <c>$up</c> to the whole seconds since boot. Changes to the system time do not affect this clock.
    /// </summary>
    public const string Uptime = "uptime() { read -r up rest < /proc/uptime; up=${up%.*}; }\n";

    /// <summary>
    /// Adds <c>-f</c> to each <c>sync FILE</c> if all coreutils are one program, as in uutils. That sync ignores its files, waits for every
    /// file system of the host, and reports no write error. <c>-d</c> is not enough, because it may skip owners, modes and renames.
    /// </summary>
    public const string Sync = """if [ /usr/bin/sync -ef /usr/bin/yes ]; then sync() { command sync -f "$@"; }; fi""";

    /// <summary>Quotes a value so that a POSIX shell reads it as exactly one word with exactly these characters.</summary>
    /// <returns>The value itself if every character is safe; otherwise the value in single quotes, with each single quote written as
    /// <c>'\''</c> (POSIX.1-2017, Shell Command Language, 2.2.2).</returns>
    /// <exception cref="ArgumentException">The value contains a NUL character.</exception>
    public static string Quote(string value)
    {
        if (value.Contains('\0', StringComparison.Ordinal))
        {
            throw new ArgumentException("A shell word cannot contain a NUL character.", nameof(value));
        }

        return value.Length > 0 && value.All(IsSafe)
            ? value
            : "'" + value.Replace("'", "'\\''", StringComparison.Ordinal) + "'";
    }

    /// <summary>Returns a text as one word of a command that is shown to the operator. It is quoted only if necessary.</summary>
    /// <returns>A placeholder if a message could not show the text as it is.</returns>
    public static string Word(string text)
    {
        if (TerminalText.Line(text, TerminalText.MaxValue) != text)
        {
            return "<unprintable value>";
        }

        return text.Length > 0 && text.All(c => IsSafe(c) || c == '=') ? text : Quote(text);
    }

    public static string Join(params IEnumerable<string> words) => string.Join(' ', words.Select(Quote));

    /// <summary>
    /// Returns traps that run a cleanup command at exit, also after a signal. The exit code is then 128 plus the signal's number. The
    /// cleanup ignores further signals, because a script under sudo receives each one both directly and from sudo.
    /// </summary>
    public static string AtExit(string command)
    {
        const string deaf = "trap \"\" HUP INT PIPE TERM; ";
        return $"trap {Quote(deaf + command)} EXIT\n"
            + $"trap '{deaf}exit 129' HUP; trap '{deaf}exit 130' INT; trap '{deaf}exit 141' PIPE; trap '{deaf}exit 143' TERM";
    }

    // Some characters only look harmless: '~' (home directory), '=' (assignment; zsh also expands =word), braces and wildcards.
    private static bool IsSafe(char c) =>
        char.IsAsciiLetterOrDigit(c) || c is '/' or '.' or '_' or '-' or ':' or ',' or '@' or '%' or '+';
}
