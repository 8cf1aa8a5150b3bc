namespace EtcdHa.Core.Transport.Shell;

/// <summary>Quoting and helper snippets for a POSIX shell. All shell quoting goes through this class.</summary>
internal static class PosixShell
{
    /// <summary>
    /// Shell code that sets the variable <c>$newline</c> to a line feed. Shell functions use the variable to split text into lines without
    /// starting an external program.
    /// </summary>
    public const string Newline = "newline='\n'\n";

    /// <summary>
    /// Defines <c>uptime</c>, which sets <c>$up</c> to the whole seconds since boot. Changes to the system time do not affect this clock.
    /// </summary>
    public const string Uptime = "uptime() { read -r up rest < /proc/uptime; up=${up%.*}; }\n";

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

    /// <summary>Builds a command line by quoting each value and joining the words with spaces.</summary>
    public static string Join(params IEnumerable<string> words) => string.Join(' ', words.Select(Quote));

    /// <summary>
    /// Returns shell <c>trap</c> statements that run a cleanup command when a script exits, even if a signal ends the script. Further
    /// signals are ignored during the cleanup, because a script under sudo receives each signal more than once: directly, and forwarded by
    /// sudo.
    /// </summary>
    /// <returns>The <c>trap</c> statements. If a signal ends the script, they set the exit code to 128 plus the signal number.</returns>
    public static string AtExit(string command)
    {
        const string deaf = "trap \"\" HUP INT PIPE TERM; ";
        return $"trap {Quote(deaf + command)} EXIT\n"
            + $"trap '{deaf}exit 129' HUP; trap '{deaf}exit 130' INT; trap '{deaf}exit 141' PIPE; trap '{deaf}exit 143' TERM";
    }

    // Checks whether a character can be used in a shell word without quoting. Some characters look harmless but are excluded on purpose:
    // '~' (home directory), '=' (assignment; zsh also expands =word), braces (brace expansion) and wildcards.
    private static bool IsSafe(char c) =>
        char.IsAsciiLetterOrDigit(c) || c is '/' or '.' or '_' or '-' or ':' or ',' or '@' or '%' or '+';
}
