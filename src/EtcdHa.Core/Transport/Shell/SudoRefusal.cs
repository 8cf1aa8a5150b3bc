using System.Text;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>Recognises why sudo ran nothing, by what it says under LC_ALL=C (sudo 1.8 and 1.9, and sudo-rs).</summary>
internal static class SudoRefusal
{
    // In order: a line about a terminal comes together with one about a password, and then the terminal is what is missing; a locked
    // account says so before it refuses the password.
    private static readonly (string Said, EtcdError? Id)[] Refusals =
    [
        ("account is locked", EtcdError.SudoAccountRefused),
        ("Account expired or PAM config lacks", EtcdError.SudoAccountRefused),
        ("Account or password is expired", EtcdError.SudoAccountRefused),
        ("account validation failure", EtcdError.SudoAccountRefused),
        ("Password expired, contact", EtcdError.SudoAccountRefused),
        ("unable to change expired password", EtcdError.SudoAccountRefused),
        ("try again", EtcdError.SudoPasswordWrong),
        ("incorrect password attempt", EtcdError.SudoPasswordWrong),
        ("incorrect authentication attempt", EtcdError.SudoPasswordWrong),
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

    /// <returns>The error; null when sudo has no part in it.</returns>
    public static EtcdSudoException? Recognize(ReadOnlySpan<byte> errorOutput, string host, string marker)
    {
        string prompt = marker + RemoteShellProtocol.Prompt;
        string[] all = Encoding.UTF8.GetString(errorOutput).Split('\n');
        bool askedTwice = all.Count(line => line.Contains(prompt, StringComparison.Ordinal)) > 1;
        string text = string.Join('\n', all.Where(line => !line.Contains(prompt, StringComparison.Ordinal)));
        string[] lines =
        [
            .. all.Where(l => l.Contains("sudo", StringComparison.Ordinal) || l.StartsWith("Sorry, user", StringComparison.Ordinal)),
        ];
        EtcdError? id = Refusals.FirstOrDefault(refusal => text.Contains(refusal.Said, StringComparison.Ordinal)).Id
            ?? (askedTwice ? EtcdError.SudoPasswordWrong : null);
        return id is { } known ? new EtcdSudoException(known, host, RemoteText.LastLines(Encoding.UTF8.GetBytes(text))) { Subject = host }
            : lines.Any(IsMissing) ? new EtcdSudoException(EtcdError.SudoMissing, host) { Subject = host }
            : lines.Any(
                line => line.StartsWith("sudo: ", StringComparison.Ordinal)
                    && !line.Contains("unable to resolve host", StringComparison.Ordinal))
                ? new EtcdSudoException(EtcdError.SudoFailed, host, RemoteText.LastLines(Encoding.UTF8.GetBytes(text))) { Subject = host }
                : null;
    }

    // The shell's own words: "sh: 1: exec: sudo: not found", "sh: line 1: exec: sudo: not found", "sudo: command not found".
    private static bool IsMissing(string line) =>
        line.TrimEnd().EndsWith("sudo: not found", StringComparison.Ordinal)
        || line.TrimEnd().EndsWith("sudo: command not found", StringComparison.Ordinal)
        || line.TrimEnd().EndsWith("sudo: No such file or directory", StringComparison.Ordinal);
}
