using System.Globalization;

namespace EtcdHa.Core.Transport.Ssh.Config;

/// <summary>An ssh_config keyword that EtcdHa uses, with the rules for its arguments.</summary>
/// <param name="Name">The keyword, spelled as in ssh_config(5).</param>
/// <param name="Form">A description of a valid argument, for error messages.</param>
internal sealed record SshConfigKeyword(string Name, string Form, Func<string, bool> IsValid)
{
    // Seconds per unit (TIME FORMATS in sshd_config(5)).
    private static readonly Dictionary<char, long> Units = new() { ['s'] = 1, ['m'] = 60, ['h'] = 3600, ['d'] = 86400, ['w'] = 604800 };

    private static readonly Dictionary<string, SshConfigKeyword> All = Table();

    /// <summary>Whether every line with this keyword takes effect, instead of only the first.</summary>
    public bool Accumulates => Name is "IdentityFile" or "CertificateFile";

    /// <summary>Whether one line can have several arguments.</summary>
    public bool TakesSeveral => Name is "UserKnownHostsFile" or "GlobalKnownHostsFile";

    /// <summary>Whether the rest of the line is a single argument.</summary>
    public bool TakesRest => Name is "ProxyJump" or "ProxyCommand" or "KnownHostsCommand";

    public static IEnumerable<string> Names => All.Values.Select(keyword => keyword.Name);

    /// <summary>Takes a keyword in lower case. Null if EtcdHa does not use it.</summary>
    public static SshConfigKeyword? Find(string keyword) => All.GetValueOrDefault(keyword);

    /// <param name="text">A number of seconds, or numbers with units such as <c>1m30s</c>. The word <c>none</c> means 0 seconds.</param>
    /// <returns>The duration; null if the text is invalid or exceeds 24 days, the limit of a timer.</returns>
    public static TimeSpan? Time(string text)
    {
        if (text.Equals("none", StringComparison.OrdinalIgnoreCase))
        {
            return TimeSpan.Zero;
        }

        long seconds = 0;
        for (int i = 0; i < text.Length; i++)
        {
            int start = i;
            while (i < text.Length && char.IsAsciiDigit(text[i]))
            {
                i++;
            }

            bool hasUnknownUnit = i < text.Length && !Units.ContainsKey(char.ToLowerInvariant(text[i]));
            if (i == start || i - start > 7 || hasUnknownUnit)
            {
                return null;
            }

            long unit = i < text.Length ? Units[char.ToLowerInvariant(text[i])] : 1;
            seconds += unit * long.Parse(text.AsSpan(start, i - start), CultureInfo.InvariantCulture);
            if (seconds > 24 * Units['d'])
            {
                return null;
            }
        }

        return text.Length == 0 ? null : TimeSpan.FromSeconds(seconds);
    }

    private static Dictionary<string, SshConfigKeyword> Table()
    {
        string[] flags = ["yes", "no", "true", "false"];
        string[] switches = ["BatchMode", "PasswordAuthentication", "KbdInteractiveAuthentication", "ChallengeResponseAuthentication"];
        string[] checking = [.. flags, "off", "ask", "accept-new"];
        string[] words =
        [
            "HostName", "User", "HostKeyAlias", "IdentityFile", "CertificateFile", "RevokedHostKeys",
            "UserKnownHostsFile", "GlobalKnownHostsFile", "ProxyCommand", "KnownHostsCommand", "Tag",
        ];
        SshConfigKeyword[] all =
        [
            .. words.Select(name => new SshConfigKeyword(name, "non-empty", text => text.Length > 0)),
            new("IdentityAgent", "a path, none, SSH_AUTH_SOCK or $NAME", text => text is [not '$', ..] or ['$', '{', ..]
                || (text.Length > 1 && text.Skip(1).All(c => char.IsAsciiLetterOrDigit(c) || c == '_'))),
            new("ProxyJump", "none or " + SshConfigJump.Form, text => SshConfigJump.Parse(text) is not null),
            new("Port", "a number from 1 to 65535", text =>
                int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int port) && port is >= 1 and <= 65535),
            new("IdentitiesOnly", "yes or no", text => flags.Contains(text, StringComparer.OrdinalIgnoreCase)),
            .. switches.Select(
                name => new SshConfigKeyword(name, "yes or no", text => flags.Contains(text, StringComparer.OrdinalIgnoreCase))),
            new("PubkeyAuthentication", "non-empty", text => text.Length > 0),
            new("PreferredAuthentications", "non-empty", text => text.Length > 0),
            new("PKCS11Provider", "non-empty", text => text.Length > 0),
            new("ProxyUseFdpass", "yes or no", text => flags.Contains(text, StringComparer.OrdinalIgnoreCase)),
            new("HashKnownHosts", "yes or no", text => flags.Contains(text, StringComparer.OrdinalIgnoreCase)),
            new("StrictHostKeyChecking", "yes, accept-new, ask or no", text => checking.Contains(text, StringComparer.OrdinalIgnoreCase)),
            new("ConnectTimeout", "a time of at most 24 days, such as 30 (seconds) or 1m30s", text => Time(text) is not null),
            new("ServerAliveInterval", "a time of at most 24 days, such as 30 (seconds) or 1m30s", text => Time(text) is not null),
        ];
        return all.ToDictionary(keyword => keyword.Name.ToLowerInvariant());
    }
}
