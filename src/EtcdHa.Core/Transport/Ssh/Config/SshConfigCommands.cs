using EtcdHa.Core.Transport.Ssh.Commands;
using EtcdHa.Core.Transport.Ssh.HostKeys;

namespace EtcdHa.Core.Transport.Ssh.Config;

/// <summary>Turns the commands in ssh_config into command lines. No other code puts a name into one.</summary>
internal sealed class SshConfigCommands(SshConfig config, SshConfigQuery query, string userName, int port)
{
    /// <summary>Runs the command of a <c>Match exec</c>, with the settings of the preceding lines.</summary>
    public bool Matches(string text, SshConfigValue line, SshCommandHistory history)
    {
        string source = $"Match exec at {line.Location}";

        // Only here does ssh take the real host name for %k.
        string expanded = SshConfig.ExpandTokens(
            text, line, token => Token(token == 'k' && config.First("HostKeyAlias") is null ? 'h' : token, source));
        return history.Succeeds(SshCommand.InShell(source, expanded, query.Variable));
    }

    /// <summary>Null if there is none.</summary>
    public SshCommand? Proxy()
    {
        if (Find("ProxyCommand") is not { } value)
        {
            return null;
        }

        if (value.Text == "-")
        {
            throw new EtcdSshConfigException(EtcdError.SshConfigUnsupported, value.Location, "ProxyCommand -");
        }

        if (config.First("ProxyUseFdpass") is { IsYes: true } passing)
        {
            throw new EtcdSshConfigException(EtcdError.SshConfigUnsupported, passing.Location, "ProxyUseFdpass yes");
        }

        string source = $"ProxyCommand at {value.Location}";
        string expanded = SshConfig.ExpandTokens(
            value.Text, value, token => token is 'h' or 'k' or 'n' or 'p' or 'r' ? Token(token, source) : null);
        return SshCommand.ForProxy(source, expanded, query.Variable);
    }

    /// <summary>Null if there is none. The line is split before its tokens are expanded, and no shell runs it.</summary>
    public KnownHostsCommand.Template? KnownHosts()
    {
        if (Find("KnownHostsCommand") is not { } value)
        {
            return null;
        }

        string source = $"KnownHostsCommand at {value.Location}";
        List<string> words = SshConfigLine.SplitCommand(value.Text);
        if (words.Count == 0 || !Path.IsPathFullyQualified(words[0]))
        {
            throw SshConfig.Invalid(value, "KnownHostsCommand must begin with the absolute path of a program");
        }

        return keyToken => new SshCommand(
            source, words[0], [.. words.Skip(1).Select(word => SshConfig.ExpandTokens(word, value, Of(keyToken), query.Variable))]);

        Func<char, string?> Of(Func<char, string?> keyToken) => token =>
        {
            // %H may add brackets and a port to a name. The host chooses %t. The other tokens about the key are base64.
            if (token is 'H' or 't')
            {
                string name = token == 't' ? keyToken(token)! : config.First("HostKeyAlias")?.Text ?? config.HostName;
                SshTokenValues.Require(name, token, source);
            }

            return keyToken(token) ?? Token(token, source);
        };
    }

    private SshConfigValue? Find(string keyword)
    {
        if (config.First(keyword) is not { IsNone: false } value)
        {
            return null;
        }

        return query.Commands is not null ? value : throw SshConfig.CommandNotAllowed(value.Location, keyword);
    }

    // The other tokens are a number, a hash, or facts about the workstation.
    private string? Token(char token, string source)
    {
        string? value = config.Token(token, userName, port);
        bool isName = token is 'h' or 'k' or 'n' or 'r' or 'j';
        return isName && value is { Length: > 0 } ? SshTokenValues.Require(value, token, source) : value;
    }
}
