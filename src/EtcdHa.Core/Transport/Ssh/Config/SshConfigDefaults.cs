using System.Globalization;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.Config;

/// <summary>What ssh_config gives a host, null where it gives nothing. What cannot be followed is refused, never left out.</summary>
internal sealed class SshConfigDefaults(SshConfig config)
{
    private const string None = "none";

    private string _userName = "";
    private int _port;

    public string HostName => config.HostName;
    public string? UserName => config.First("User")?.Text;
    public int? Port => config.First("Port") is { } value ? int.Parse(value.Text, CultureInfo.InvariantCulture) : null;

    /// <summary>accept-new is AcceptNew; yes, ask and no are Strict: nothing is asked here, and no key is trusted unseen.</summary>
    public EtcdHostKeyPolicy? HostKeyPolicy => StrictHostKeyChecking switch
    {
        null => null,
        "accept-new" => EtcdHostKeyPolicy.AcceptNew,
        _ => EtcdHostKeyPolicy.Strict,
    };

    public string? HostKeyAlias => config.First("HostKeyAlias")?.Text;

    /// <summary>Time allowed to connect; null also for none and 0, which leave it to the default.</summary>
    public TimeSpan? ConnectTimeout => Time("ConnectTimeout") is { } time && time > TimeSpan.Zero ? time : null;

    /// <summary>How often a silent connection is kept alive; zero: never.</summary>
    public TimeSpan? KeepAliveInterval => Time("ServerAliveInterval");

    public bool? HashKnownHosts => Flag("HashKnownHosts");
    public bool? IdentitiesOnly => Flag("IdentitiesOnly");

    /// <summary>The agent: an absolute path, none, SSH_AUTH_SOCK or $NAME.</summary>
    public string? IdentityAgent => config.First("IdentityAgent") is not { } value ? null
        : value.IsNone || value.Text == SshPaths.AgentVariable || value.Text is ['$', not '{', ..] ? value.Text
        : File(value.Text, value);

    /// <summary>The private keys; empty when all are none; null when there is no IdentityFile.</summary>
    public IEnumerable<string>? IdentityFiles => config.All("IdentityFile") is { Count: > 0 } all ? Files(all) : null;

    public IEnumerable<string> CertificateFiles => Files(config.All("CertificateFile"));

    /// <summary>The jump hosts, the first hop first; empty for none; null when there is no ProxyJump.</summary>
    public IReadOnlyList<EtcdSshTarget>? JumpHosts => config.First("ProxyJump") is not { } value ? null
        : SshConfigJump.Parse(config.Fill(value.Text, value, _userName, _port))
            ?? throw SshConfig.Invalid(value, $"'{value.Text}' is not a list of {SshConfigJump.Form}");

    public IReadOnlyList<string> Notices => StrictHostKeyChecking is "no" or "off" or "false"
        ? [.. config.Notices, config.First("StrictHostKeyChecking")!.Place
            + $": StrictHostKeyChecking {StrictHostKeyChecking} is not followed; only known host keys are accepted"]
        : config.Notices;

    private string? StrictHostKeyChecking => config.First("StrictHostKeyChecking")?.Text.ToLowerInvariant();

    /// <param name="target">The host as the user named it, and the file.</param>
    /// <param name="areJumpHostsDecided">True: ProxyJump and ProxyCommand no longer count.</param>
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

        // The keys it prints would count as known_hosts' do.
        Refuse(found, "KnownHostsCommand");
        return new SshConfigDefaults(found);
    }

    /// <summary>Tells what is decided by now, for the tokens of paths and hosts. To be called before those are asked for.</summary>
    public void Complete(string userName, int port) => (_userName, _port) = (userName, port);

    /// <param name="keyword">UserKnownHostsFile, GlobalKnownHostsFile or RevokedHostKeys.</param>
    /// <returns>Paths; empty for none; null when the keyword is not given.</returns>
    public IEnumerable<string>? HostKeyFiles(string keyword) =>
        config.First(keyword) is not { } value ? null
        : value.IsNone ? []
        : value.Arguments.Select(path => File(path, value));

    private static void Refuse(SshConfig found, string keyword)
    {
        if (found.First(keyword) is { IsNone: false, Place: var place })
        {
            throw new EtcdSshConfigException(EtcdError.SshConfigUnsupported, place, keyword) { Subject = place };
        }
    }

    private IEnumerable<string> Files(IReadOnlyList<SshConfigValue> values) =>
        values.Where(value => !value.IsNone).Select(value => File(value.Text, value)).Distinct();

    // ssh resolves a relative path in its working directory, which is not PowerShell's location.
    private string File(string text, SshConfigValue value)
    {
        string path = config.FillPath(text, value, _userName, _port);
        return Path.IsPathFullyQualified(path)
            ? path
            : throw SshConfig.Invalid(value, $"the path '{text}' is neither absolute nor under ~");
    }

    private bool? Flag(string keyword) => config.First(keyword) is { } value ? value.Text.ToLowerInvariant() is "yes" or "true" : null;

    private TimeSpan? Time(string keyword) => config.First(keyword) is { } value ? SshConfigKeyword.Time(value.Text) : null;
}
