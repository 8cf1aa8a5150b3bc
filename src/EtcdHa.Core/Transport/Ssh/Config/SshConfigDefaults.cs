using System.Globalization;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.Config;

/// <summary>
/// The typed ssh_config settings of a host; each is null if ssh_config does not set it. A setting that cannot be honored causes an error
/// and is never silently ignored.
/// </summary>
internal sealed class SshConfigDefaults(SshConfig config)
{
    private const string None = "none";

    private string _userName = "";
    private int _port;

    public string HostName => config.HostName;
    public string? UserName => config.First("User")?.Text;
    public int? Port => config.First("Port") is { } value ? int.Parse(value.Text, CultureInfo.InvariantCulture) : null;

    /// <summary>
    /// The host key policy that corresponds to StrictHostKeyChecking in ssh_config. The value <c>accept-new</c> maps to AcceptNew. The
    /// values <c>yes</c>, <c>ask</c> and <c>no</c> map to Strict, because EtcdHa never prompts for a host key and never skips its
    /// verification.
    /// </summary>
    public EtcdHostKeyPolicy? HostKeyPolicy => StrictHostKeyChecking switch
    {
        null => null,
        "accept-new" => EtcdHostKeyPolicy.AcceptNew,
        _ => EtcdHostKeyPolicy.Strict,
    };

    public string? HostKeyAlias => config.First("HostKeyAlias")?.Text;

    /// <summary>
    /// The ConnectTimeout setting from ssh_config. Null if the setting is missing, <c>none</c> or 0; the default timeout then applies.
    /// </summary>
    public TimeSpan? ConnectTimeout => Time("ConnectTimeout") is { } time && time > TimeSpan.Zero ? time : null;

    /// <summary>The interval between keep-alive messages on an idle connection; zero disables them.</summary>
    public TimeSpan? KeepAliveInterval => Time("ServerAliveInterval");

    public bool? HashKnownHosts => Flag("HashKnownHosts");
    public bool? IdentitiesOnly => Flag("IdentitiesOnly");

    /// <summary>
    /// The IdentityAgent setting from ssh_config, which selects the SSH agent. The value is the absolute path of the agent's socket,
    /// <c>none</c>, <c>SSH_AUTH_SOCK</c>, or an environment variable written as <c>$NAME</c>.
    /// </summary>
    public string? IdentityAgent => config.First("IdentityAgent") is not { } value ? null
        : value.IsNone || value.Text == SshPaths.AgentVariable || value.Text is ['$', not '{', ..] ? value.Text
        : File(value.Text, value);

    /// <summary>
    /// The private key files from the IdentityFile settings in ssh_config. The list is empty if all of these settings are <c>none</c>, and
    /// null if ssh_config has no such setting.
    /// </summary>
    public IEnumerable<string>? IdentityFiles => config.All("IdentityFile") is { Count: > 0 } all ? Files(all) : null;

    public IEnumerable<string> CertificateFiles => Files(config.All("CertificateFile"));

    /// <summary>
    /// The jump hosts from the ProxyJump setting in ssh_config, in connection order. The list is empty if ProxyJump is <c>none</c>, and
    /// null if ProxyJump is not set.
    /// </summary>
    public IReadOnlyList<EtcdSshTarget>? JumpHosts => config.First("ProxyJump") is not { } value ? null
        : SshConfigJump.Parse(config.ExpandTokens(value.Text, value, _userName, _port))
            ?? throw SshConfig.Invalid(value, $"'{value.Text}' is not a list of {SshConfigJump.Form}");

    public IReadOnlyList<string> Notices => StrictHostKeyChecking is "no" or "off" or "false"
        ? [.. config.Notices, config.First("StrictHostKeyChecking")!.Location
            + $": StrictHostKeyChecking {StrictHostKeyChecking} is ignored; only known host keys are accepted"]
        : config.Notices;

    private string? StrictHostKeyChecking => config.First("StrictHostKeyChecking")?.Text.ToLowerInvariant();

    /// <summary>Reads the ssh_config settings that apply to one host.</summary>
    /// <param name="target">The SSH target. It provides the host name to look up and the path of the ssh_config file.</param>
    /// <param name="areJumpHostsDecided">Whether the jump hosts were already specified outside ssh_config. If so, the ProxyJump and
    /// ProxyCommand settings in ssh_config are ignored.</param>
    public static SshConfigDefaults Read(
        SshEnvironment environment, EtcdSshTarget target, string? userName, bool areJumpHostsDecided, Func<string, string> expand)
    {
        SshConfigQuery query = new(target.HostName, userName, environment.UserName, environment.HomeDirectory)
        {
            Variable = environment.Variable,
            LocalHost = environment.LocalHost,
            LocalUserId = environment.LocalUserId,
        };
        if (None.Equals(target.ConfigFile, StringComparison.OrdinalIgnoreCase))
        {
            return new SshConfigDefaults(new SshConfig(query));
        }

        bool isUsers = target.ConfigFile is null;
        string path = isUsers ? Path.Combine(environment.HomeDirectory, ".ssh", "config") : expand(target.ConfigFile!);
        if (!isUsers && !environment.FileExists(path))
        {
            throw new EtcdSshConfigException(EtcdError.SshConfigMissing, path) { Subject = path };
        }

        SshConfig found = environment.ConfigFiles is { } files
            ? SshConfigReader.Read(path, isUsers ? environment.SystemConfigFile : null, query, files) : new(query);
        if (!areJumpHostsDecided)
        {
            Refuse(found, "ProxyCommand");
        }

        // Report an error if ssh_config sets KnownHostsCommand, which EtcdHa does not support. ssh treats that command's output as
        // additional known_hosts entries, so ignoring the setting could make EtcdHa trust different host keys than ssh does.
        Refuse(found, "KnownHostsCommand");
        return new SshConfigDefaults(found);
    }

    /// <summary>
    /// Sets the user name and port that replace the tokens %r and %p in ssh_config values. Call this method before reading a property that
    /// returns a file path or a jump host, because those values can contain the tokens.
    /// </summary>
    public void Complete(string userName, int port) => (_userName, _port) = (userName, port);

    /// <summary>Returns the paths of the host key files that an ssh_config keyword lists.</summary>
    /// <param name="keyword">UserKnownHostsFile, GlobalKnownHostsFile or RevokedHostKeys.</param>
    /// <returns>The paths; empty if the value is <c>none</c>; null if the keyword is not set.</returns>
    public IEnumerable<string>? HostKeyFiles(string keyword) =>
        config.First(keyword) is not { } value ? null
        : value.IsNone ? []
        : value.Arguments.Select(path => File(path, value));

    private static void Refuse(SshConfig found, string keyword)
    {
        if (found.First(keyword) is { IsNone: false, Location: var place })
        {
            throw new EtcdSshConfigException(EtcdError.SshConfigUnsupported, place, keyword) { Subject = place };
        }
    }

    private IEnumerable<string> Files(IReadOnlyList<SshConfigValue> values) =>
        values.Where(value => !value.IsNone).Select(value => File(value.Text, value)).Distinct();

    // Expands a file path from ssh_config, and throws if the result is a relative path. ssh resolves a relative path against the process's
    // working directory, which can differ from PowerShell's current location.
    private string File(string text, SshConfigValue value)
    {
        string path = config.ExpandPath(text, value, _userName, _port);
        return Path.IsPathFullyQualified(path)
            ? path
            : throw SshConfig.Invalid(value, $"the path '{text}' is neither absolute nor under ~");
    }

    private bool? Flag(string keyword) => config.First(keyword) is { } value ? value.Text.ToLowerInvariant() is "yes" or "true" : null;

    private TimeSpan? Time(string keyword) => config.First(keyword) is { } value ? SshConfigKeyword.Time(value.Text) : null;
}
