using EtcdHa.Core.Transport.Ssh.Commands;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.Config;

/// <summary>
/// The typed ssh_config settings of a host; each is null if ssh_config does not set it. A setting that cannot be honored causes an error
/// and is never silently ignored.
/// </summary>
internal sealed class SshConfigDefaults(SshConfig config, SshConfigQuery query)
{
    private const string None = "none";

    private string _userName = "";
    private int _port;

    public string HostName => config.HostName;
    public string? UserName => config.First("User")?.Text;
    public int? Port => config.Port;

    /// <c>ask</c> and <c>no</c> also map to Strict, because EtcdHa never prompts for a host key and never skips its verification.
    public EtcdHostKeyPolicy? HostKeyPolicy => StrictHostKeyChecking switch
    {
        null => null,
        "accept-new" => EtcdHostKeyPolicy.AcceptNew,
        _ => EtcdHostKeyPolicy.Strict,
    };

    public string? HostKeyAlias => config.First("HostKeyAlias")?.Text;

    /// <summary>Null if the setting is missing, <c>none</c> or 0; the default timeout then applies.</summary>
    public TimeSpan? ConnectTimeout => Time("ConnectTimeout") is { } time && time > TimeSpan.Zero ? time : null;

    /// <summary>The interval between keep-alive messages on an idle connection; zero disables them.</summary>
    public TimeSpan? KeepAliveInterval => Time("ServerAliveInterval");

    public bool? HashKnownHosts => Flag("HashKnownHosts");
    public bool? IdentitiesOnly => Flag("IdentitiesOnly");
    public bool IsBatchMode => Flag("BatchMode") ?? false;
    public string? Pkcs11Provider => config.First("PKCS11Provider") is { IsNone: false } value ? value.Text : null;

    /// <summary>The order of PreferredAuthentications is ignored. As in ssh, BatchMode leaves only keys.</summary>
    public SshLoginMethods Methods
    {
        get
        {
            string[]? preferred = config.First("PreferredAuthentications")?.Text.Split(',');
            bool publicKey = config.First("PubkeyAuthentication")?.Text.ToLowerInvariant() is not ("no" or "false");
            bool password = Flag("PasswordAuthentication") ?? true;
            bool keyboard = Flag("KbdInteractiveAuthentication") ?? Flag("ChallengeResponseAuthentication") ?? true;
            return new(
                publicKey && IsListed(SshLoginMethods.PublicKeyName),
                password && !IsBatchMode && IsListed(SshLoginMethods.PasswordName),
                keyboard && !IsBatchMode && IsListed(SshLoginMethods.KeyboardInteractiveName));

            bool IsListed(string method) => preferred?.Contains(method) ?? true;
        }
    }

    /// <summary>
    /// The absolute path of the agent's socket, <c>none</c>, <c>SSH_AUTH_SOCK</c>, or a variable written as <c>$NAME</c>.
    /// </summary>
    public string? IdentityAgent => config.First("IdentityAgent") switch
    {
        null => null,
        { } value when value.IsNone || value.Text is SshPaths.AgentVariable or ['$', not '{', ..] => value.Text,
        { } value => File(value.Text, value),
    };

    /// <summary>Empty if every IdentityFile is <c>none</c>; null if there is no IdentityFile.</summary>
    public IEnumerable<string>? IdentityFiles => config.All("IdentityFile") is { Count: > 0 } all ? Files(all) : null;

    public IEnumerable<string> CertificateFiles => Files(config.All("CertificateFile"));

    /// <summary>In connection order. Empty if ProxyJump is <c>none</c>; null if it is not set.</summary>
    public IReadOnlyList<EtcdSshTarget>? JumpHosts => config.First("ProxyJump") is not { } value ? null
        : SshConfigJump.Parse(config.ExpandTokens(value.Text, value, _userName, _port))
            ?? throw SshConfig.Invalid(value, $"'{value.Text}' is not a list of {SshConfigJump.Form}");

    public SshConfigCommands Commands => new(config, query, _userName, _port);

    public IReadOnlyList<string> Notices => StrictHostKeyChecking is "no" or "off" or "false"
        ? [.. config.Notices, config.First("StrictHostKeyChecking")!.Location
            + $": StrictHostKeyChecking {StrictHostKeyChecking} is ignored; only known host keys are accepted"]
        : config.Notices;

    private string? StrictHostKeyChecking => config.First("StrictHostKeyChecking")?.Text.ToLowerInvariant();

    /// <param name="userName">Null if ssh_config may set it, like the port.</param>
    /// <param name="history">Runs the commands of the user's and the system's files. A file that the target names runs none.</param>
    public static SshConfigDefaults Read(
        SshEnvironment environment, EtcdSshTarget target, string? userName, int? port, SshCommandHistory history,
        Func<string, string> expand)
    {
        bool isUsers = target.ConfigFile is null;
        SshConfigQuery query = new(target.Host, userName, environment.UserName, environment.HomeDirectory)
        {
            Variable = environment.Variable,
            LocalHost = environment.LocalHost,
            LocalUserId = environment.LocalUserId,
            LocalAddresses = environment.LocalAddresses,
            Port = port,
            Commands = isUsers ? history : null,
        };
        if (None.Equals(target.ConfigFile, StringComparison.OrdinalIgnoreCase))
        {
            return new SshConfigDefaults(new SshConfig(query), query);
        }

        string path = isUsers ? Path.Combine(environment.HomeDirectory, ".ssh", "config") : expand(target.ConfigFile!);
        if (!isUsers && !environment.FileExists(path))
        {
            throw new EtcdSshConfigException(EtcdError.SshConfigMissing, path) { Subject = path };
        }

        SshConfig found = environment.ConfigFiles is { } files
            ? SshConfigReader.Read(path, isUsers ? environment.SystemConfigFile : null, query, files) : new(query);
        return new SshConfigDefaults(found, query);
    }

    /// <summary>Sets the values of the tokens %r and %p. Call it before reading a path, a jump host or a command.</summary>
    public void Complete(string userName, int port)
    {
        _userName = userName;
        _port = port;
    }

    /// <param name="keyword">UserKnownHostsFile, GlobalKnownHostsFile or RevokedHostKeys.</param>
    /// <returns>The paths; empty if the value is <c>none</c> or the null device; null if the keyword is not set.</returns>
    public IEnumerable<string>? HostKeyFiles(string keyword) => config.First(keyword) switch
    {
        null => null,
        { IsNone: true } => [],
        { } value => value.Arguments.Where(path => !SshPaths.IsNullDevice(path)).Select(path => File(path, value)),
    };

    private IEnumerable<string> Files(IReadOnlyList<SshConfigValue> values) =>
        values.Where(value => !value.IsNone).Select(value => File(value.Text, value)).Distinct();

    // A relative path is refused: ssh resolves it against the process's working directory, which can differ from PowerShell's location.
    private string File(string text, SshConfigValue value)
    {
        string path = config.ExpandPath(text, value, _userName, _port);
        return Path.IsPathFullyQualified(path)
            ? path
            : throw SshConfig.Invalid(value, $"the path '{text}' is neither absolute nor under ~");
    }

    private bool? Flag(string keyword) => config.First(keyword)?.IsYes;

    private TimeSpan? Time(string keyword) => config.First(keyword) is { } value ? SshConfigKeyword.Time(value.Text) : null;
}
