using System.Text;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>Determines why sudo refused to run a command, from its messages under LC_ALL=C (sudo 1.8 and 1.9, and sudo-rs).</summary>
internal static class SudoRefusal
{
    // The first match wins. sudo also prints a password message when the terminal is missing or the account is locked, so those entries
    // come first.
    private static readonly (string Message, EtcdError Id)[] Refusals =
    [
        ("account is locked", EtcdError.SudoAccountRejected),
        ("Account expired or PAM config lacks", EtcdError.SudoAccountRejected),
        ("Account or password is expired", EtcdError.SudoAccountRejected),
        ("account validation failure", EtcdError.SudoAccountRejected),
        ("Password expired, contact", EtcdError.SudoAccountRejected),
        ("unable to change expired password", EtcdError.SudoAccountRejected),
        ("try again", EtcdError.SudoPasswordIncorrect),
        ("incorrect password attempt", EtcdError.SudoPasswordIncorrect),
        ("incorrect authentication attempt", EtcdError.SudoPasswordIncorrect),
        ("you must have a tty", EtcdError.SudoTerminalRequired),
        ("a terminal is required", EtcdError.SudoTerminalRequired),
        ("no tty present", EtcdError.SudoTerminalRequired),
        ("a password is required", EtcdError.SudoPasswordRequired),
        ("interactive authentication is required", EtcdError.SudoPasswordRequired),
        ("not in the sudoers file", EtcdError.SudoNotAllowed),
        ("may not run sudo", EtcdError.SudoNotAllowed),
        ("is not allowed to", EtcdError.SudoNotAllowed),
        ("I'm afraid I can't do that", EtcdError.SudoNotAllowed),
    ];

    /// <summary>Null if sudo did not cause the failure.</summary>
    public static EtcdSudoException? Recognize(ReadOnlySpan<byte> errorOutput, string host, string marker)
    {
        string prompt = marker + RemoteShellProtocol.Prompt;
        string[] lines = Encoding.UTF8.GetString(errorOutput).Split('\n');
        string text = string.Join('\n', lines.Where(line => !line.Contains(prompt, StringComparison.Ordinal)));
        foreach ((string message, EtcdError id) in Refusals)
        {
            if (text.Contains(message, StringComparison.Ordinal))
            {
                return WithText(id);
            }
        }

        bool promptedTwice = lines.Count(line => line.Contains(prompt, StringComparison.Ordinal)) > 1;
        if (promptedTwice)
        {
            return WithText(EtcdError.SudoPasswordIncorrect);
        }

        if (lines.Any(IsMissing))
        {
            return new EtcdSudoException(EtcdError.SudoNotFound, host) { Subject = host };
        }

        return lines.Any(IsError) ? WithText(EtcdError.SudoFailed) : null;

        EtcdSudoException WithText(EtcdError error)
            => new(error, host, RemoteText.LastLines(Encoding.UTF8.GetBytes(text))) { Subject = host };

        static bool IsError(string line)
            => line.StartsWith("sudo: ", StringComparison.Ordinal) && !line.Contains("unable to resolve host", StringComparison.Ordinal);
    }

    // For example "sh: 1: exec: sudo: not found" or "sudo: command not found".
    private static bool IsMissing(string line) =>
        line.TrimEnd().EndsWith("sudo: not found", StringComparison.Ordinal)
        || line.TrimEnd().EndsWith("sudo: command not found", StringComparison.Ordinal)
        || line.TrimEnd().EndsWith("sudo: No such file or directory", StringComparison.Ordinal);
}
