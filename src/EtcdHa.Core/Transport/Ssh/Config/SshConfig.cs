using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Transport.Ssh.Commands;

namespace EtcdHa.Core.Transport.Ssh.Config;

/// <summary>The input for looking up one host's settings in ssh_config.</summary>
/// <param name="Host">The host name as the user wrote it. <c>Host</c> patterns are matched against this name.</param>
/// <param name="UserName">The login name if it is already set; null if ssh_config may set it.</param>
/// <param name="HomeDirectory">The value of <c>~</c> and <c>%d</c>.</param>
internal sealed record SshConfigQuery(string Host, string? UserName, string LocalUser, string HomeDirectory)
{
    /// <summary>For the tokens <c>%l</c>, <c>%L</c> and <c>%C</c>.</summary>
    public string LocalHost { get; init; } = "";

    /// <summary>For the token <c>%i</c>.</summary>
    public string LocalUserId { get; init; } = "";

    /// <summary>Looks up an environment variable for <c>${NAME}</c> in a path. Returns null if the variable is not set.</summary>
    public Func<string, string?> Variable { get; init; } = _ => null;

    /// <summary>The port if it is already set; null if ssh_config may set it.</summary>
    public int? Port { get; init; }

    /// <summary>For <c>Match localnetwork</c>.</summary>
    public Func<IEnumerable<IPAddress>> LocalAddresses { get; init; } = () => [];

    /// <summary>Null if the files may not run commands, because a topology can name them.</summary>
    public SshCommandHistory? Commands { get; init; }
}

/// <summary>The arguments of an ssh_config keyword, with their file and line.</summary>
/// <param name="Arguments">The arguments, at least one.</param>
/// <param name="Line">The line number, starting at 1.</param>
internal sealed record SshConfigValue(IReadOnlyList<string> Arguments, string Path, int Line)
{
    public string Text => Arguments[0];
    public string Location => string.Create(CultureInfo.InvariantCulture, $"{Path}:{Line}");
    public bool IsNone => Text.Equals("none", StringComparison.OrdinalIgnoreCase);
    public bool IsYes => Text.ToLowerInvariant() is "yes" or "true";

    /// <summary>Returns a part of the line that is about to be used. Elsewhere, such as in comments, ssh accepts any bytes.</summary>
    /// <exception cref="EtcdSshConfigException"><c>SshConfigInvalid</c>.</exception>
    public string RequireText(string part) => part.Contains('\uFFFD', StringComparison.Ordinal)
        ? throw SshConfig.Invalid(this, "the value has bytes that are not valid text, as in an ANSI file; save the file as UTF-8")
        : part;
}

/// <summary>
/// The ssh_config settings of one host. A keyword's first value wins, except for IdentityFile and CertificateFile, which accumulate.
/// </summary>
internal sealed class SshConfig(SshConfigQuery query)
{
    private readonly Dictionary<string, List<SshConfigValue>> _values = [];

    /// <summary>Verbose messages about the lines whose keyword EtcdHa does not use.</summary>
    public List<string> Notices { get; } = [];

    /// <summary>The keyword <c>HostName</c> with <c>%h</c> expanded, or else the name that the user gave; in lower case.</summary>
    public string HostName => (First("HostName") is { } value ? ExpandHostName(value) : query.Host).ToLowerInvariant();

    public int? Port => First("Port") is { } value ? int.Parse(value.Text, CultureInfo.InvariantCulture) : null;

    /// <summary>Null if the keyword is not set.</summary>
    /// <param name="keyword">The keyword, spelled as in ssh_config(5).</param>
    public SshConfigValue? First(string keyword) => All(keyword) is [var first, ..] ? first : null;

    /// <summary>Returns all values of a keyword that accumulates, such as IdentityFile.</summary>
    public IReadOnlyList<SshConfigValue> All(string keyword)
    {
        List<SshConfigValue> values = _values.GetValueOrDefault(keyword) ?? [];
        foreach (SshConfigValue value in values)
        {
            value.RequireText(string.Concat(value.Arguments));
        }

        return values;
    }

    /// <summary>False once a keyword that does not accumulate is set, because OpenSSH uses only its first value.</summary>
    public bool AcceptsValue(SshConfigKeyword keyword) => keyword switch
    {
        { Accumulates: true } => true,
        { Name: "ProxyJump" or "ProxyCommand" } => !_values.ContainsKey("ProxyJump") && !_values.ContainsKey("ProxyCommand"),
        _ => !_values.ContainsKey(keyword.Name),
    };

    public void Add(SshConfigKeyword keyword, SshConfigValue value)
    {
        if (AcceptsValue(keyword))
        {
            _values.TryAdd(keyword.Name, []);
            _values[keyword.Name].Add(value);
        }
    }

    /// <summary>Expands <c>~</c>, percent tokens and <c>${NAME}</c> environment variables in a path.</summary>
    /// <exception cref="EtcdSshConfigException"><c>SshConfigInvalid</c>: a token is not supported, or a variable is not set.</exception>
    public string ExpandPath(string text, SshConfigValue value, string userName, int port)
    {
        string path = text == "~" || text.StartsWith("~/", StringComparison.Ordinal) || text.StartsWith("~\\", StringComparison.Ordinal)
            ? query.HomeDirectory + text[1..]
            : text;
        return ExpandTokens(path, value, token => Token(token, userName, port), query.Variable);
    }

    /// <summary>Returns the value of a percent token; null if the token is not supported.</summary>
    public string? Token(char token, string userName, int port) => token switch
    {
        'd' => query.HomeDirectory,
        'u' => query.LocalUser,
        'i' => query.LocalUserId,
        'l' => query.LocalHost,
        'L' => query.LocalHost.Split('.')[0],
        'k' => First("HostKeyAlias")?.Text.ToLowerInvariant() ?? query.Host,
        'j' => JumpHost(),
        'C' when First("ProxyJump") is null => ConnectionHash(userName, port),
        _ => HostToken(token, userName, port),
    };

    /// <summary>Expands the percent tokens that describe the host.</summary>
    /// <inheritdoc cref="ExpandPath"/>
    public string ExpandTokens(string text, SshConfigValue value, string userName, int port) =>
        ExpandTokens(text, value, token => HostToken(token, userName, port));

    /// <param name="reason">A sentence fragment for the error message.</param>
    public static EtcdSshConfigException Invalid(SshConfigValue value, string reason) =>
        new(EtcdError.SshConfigInvalid, value.Location, reason) { Subject = value.Location };

    public static EtcdSshConfigException CommandNotAllowed(string location, string keyword) =>
        new(EtcdError.SshConfigCommandNotAllowed, location, keyword);

    /// <param name="token">Returns null for a token that is not supported.</param>
    /// <param name="variable">Null to leave <c>${NAME}</c> as it is.</param>
    public static string ExpandTokens(string text, SshConfigValue value, Func<char, string?> token, Func<string, string?>? variable = null)
    {
        StringBuilder filled = new();
        for (int i = 0; i < text.Length; i++)
        {
            if (variable is not null && text.AsSpan(i) is ['$', '{', ..])
            {
                int close = text.IndexOf('}', i);
                if (close < 0)
                {
                    throw Invalid(value, $"'{text}' has a ${{ without a closing }}");
                }

                string variableName = text[(i + 2)..close];
                filled.Append(variable(variableName)
                    ?? throw Invalid(value, $"'{text}' refers to the environment variable '{variableName}', which is not set"));
                i = close;
                continue;
            }

            if (text[i] != '%')
            {
                filled.Append(text[i]);
                continue;
            }

            i++;
            char name = i < text.Length ? text[i] : ' ';
            filled.Append(name == '%' ? "%"
                : token(name) ?? throw Invalid(value, $"the token %{name} is not supported here; write %% for a literal percent sign"));
        }

        return filled.ToString();
    }

    // The token %j: the last jump host in ProxyJump, or empty.
    private string JumpHost()
        => First("ProxyJump") is { } jump && SshConfigJump.Parse(jump.Text) is [.., var last] ? last.Host : "";

    private string ConnectionHash(string userName, int port)
    {
        byte[] connection =
            Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{query.LocalHost}{HostName}{port}{userName}"));
#pragma warning disable CA5350 // OpenSSH uses SHA-1 for %C. The hash only names a file and has no security role.
        return Convert.ToHexStringLower(SHA1.HashData(connection));
#pragma warning restore CA5350
    }

    private string? HostToken(char token, string userName, int port) => token switch
    {
        'h' => HostName,
        'n' => query.Host,
        'p' => port.ToString(CultureInfo.InvariantCulture),
        'r' => userName,
        _ => null,
    };

    private string ExpandHostName(SshConfigValue value) => ExpandTokens(value.Text, value, token => token == 'h' ? query.Host : null);
}
