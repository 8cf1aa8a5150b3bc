using System.Text.RegularExpressions;

namespace EtcdHa.Core.Transport.Ssh.Commands;

/// <summary>
/// Decides which names a token may put into a command. A name can come from a host, a backup or a repository. It cannot be quoted, because
/// the token may already be within quotes, and the command may pass it to another shell. So only characters that are harmless in all of
/// these places are allowed.
/// </summary>
internal static partial class SshTokenValues
{
    public static bool IsSafe(string value, bool onWindows) => (onWindows ? WindowsName() : UnixName()).IsMatch(value);

    /// <summary>Returns the value if it is safe.</summary>
    /// <exception cref="EtcdSshConfigException"><c>SshConfigTokenUnsafe</c>.</exception>
    public static string Require(string value, char token, string source) => IsSafe(value, OperatingSystem.IsWindows())
        ? value
        : throw new EtcdSshConfigException(EtcdError.SshConfigTokenUnsafe, source, TerminalText.Line(value), $"%{token}");

    // The first character starts no option and no comment. A backslash, as in CORP\jdoe, escapes only a letter or digit.
    [GeneratedRegex(@"\A[\p{L}\p{N}_:](?:[\p{L}\p{M}\p{N}_.@#%:+=-]|\\[\p{L}\p{N}_])*\z", RegexOptions.CultureInvariant)]
    private static partial Regex UnixName();

    // cmd.exe expands %, and splits arguments at =. A program with an ANSI command line reads some other letters and marks as " or |.
    [GeneratedRegex(@"\A[\p{Lu}\p{Ll}0-9_:](?:[\p{Lu}\p{Ll}0-9_.@#:+-]|\\[\p{Lu}\p{Ll}0-9_])*\z", RegexOptions.CultureInvariant)]
    private static partial Regex WindowsName();
}
