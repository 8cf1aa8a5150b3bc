using EtcdHa.Core.Transport.Ssh.Config;

namespace EtcdHa.Core.Transport.Ssh.Target;

/// <summary>
/// Resolves the absolute paths of the files that SSH uses. Explicit paths take precedence over ssh_config, which takes precedence over
/// OpenSSH's defaults.
/// </summary>
internal sealed class SshPaths(SshEnvironment environment)
{
    public const string AgentVariable = "SSH_AUTH_SOCK";

    // The defaults for IdentityFile in ssh_config(5), except DSA and hardware keys, which SSH.NET cannot use.
    private static readonly string[] DefaultIdentityFiles = ["id_ed25519", "id_ecdsa", "id_rsa"];

    /// <exception cref="EtcdSshAuthenticationException"><c>SshIdentityFileMissing</c>: an explicitly named file does not exist.</exception>
    public string[] IdentityFiles(IReadOnlyList<string>? named, SshConfigDefaults config)
    {
        if (named is not null)
        {
            return Existing(named, EtcdError.SshIdentityFileMissing);
        }

        // Skip a missing file, as OpenSSH does, unless its .pub file exists: the agent may hold the private key.
        IEnumerable<string> files = config.IdentityFiles
            ?? DefaultIdentityFiles.Select(name => Path.Combine(environment.HomeDirectory, ".ssh", name));
        return [.. files.Where(file => environment.FileExists(file) || environment.FileExists(file + ".pub"))];
    }

    /// <exception cref="EtcdSshAuthenticationException"><c>SshCertificateFileMissing</c>: an explicitly named file does not
    /// exist.</exception>
    public string[] CertificateFiles(IReadOnlyList<string>? named, SshConfigDefaults config) =>
        named is not null ? Existing(named, EtcdError.SshCertificateFileMissing)
            : [.. config.CertificateFiles.Where(environment.FileExists)];

    /// <summary>Whether a known_hosts file is the null device. OpenSSH for Windows accepts both names.</summary>
    public static bool IsNullDevice(string path) => path == "/dev/null" || path.Equals("NUL", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether the user has a known_hosts file to which keys can be added. The system's file does not count.</summary>
    /// <param name="isOwnConfig">False if a topology has named the ssh_config.</param>
    public bool KeepsHostKeys(IReadOnlyList<string>? named, SshConfigDefaults config, bool isOwnConfig)
    {
        IEnumerable<string>? files = named ?? config.HostKeyFiles("UserKnownHostsFile");
        if (files is null)
        {
            return true;
        }

        if (files.FirstOrDefault(path => !IsNullDevice(path)) is not { } first)
        {
            return false;
        }

        // A topology from elsewhere must not make EtcdHa append to a file such as ~/.bashrc or authorized_keys, also not through a link.
        return (named is null && isOwnConfig) || HasKnownHostsName(new FileInfo(Expand(first)));
    }

    /// <summary>The files do not have to exist.</summary>
    public string[] KnownHostsFiles(IReadOnlyList<string>? named, SshConfigDefaults config) =>
        named is not null ? [.. named.Where(path => !IsNullDevice(path)).Select(Expand)] :
        [
            .. config.HostKeyFiles("UserKnownHostsFile") ?? [Path.Combine(environment.HomeDirectory, ".ssh", "known_hosts")],
            .. config.HostKeyFiles("GlobalKnownHostsFile") ?? [environment.SystemKnownHostsFile],
        ];

    /// <summary>Returns the path of the agent's socket or pipe; null if the agent is disabled or its variable is not set.</summary>
    /// <param name="named">The IdentityAgent of the SSH target or topology: a path, <c>none</c>, <c>SSH_AUTH_SOCK</c> or <c>$NAME</c>; null
    /// if it is not set.</param>
    public string? Agent(string? named, SshConfigDefaults config)
    {
        string? agent = named ?? config.IdentityAgent;
        return agent switch
        {
            null => Variable(AgentVariable) ?? environment.DefaultAgent,
            _ when agent.Equals("none", StringComparison.OrdinalIgnoreCase) => null,
            AgentVariable => Variable(AgentVariable),
            ['$', ..] => Variable(agent[1..].Trim('{', '}')),
            _ => Expand(agent),
        };
    }

    /// <summary>Returns the absolute path of a file that is named in the SSH settings.</summary>
    /// <exception cref="EtcdTopologyException"><c>SshPathNotAbsolute</c>: the path is relative. .NET would resolve a relative path against
    /// the process's working directory, which can differ from PowerShell's current location.</exception>
    public string Expand(string path)
    {
        if (path == "~")
        {
            return environment.HomeDirectory;
        }

        if (path.StartsWith("~/", StringComparison.Ordinal) || path.StartsWith("~\\", StringComparison.Ordinal))
        {
            return Path.Combine(environment.HomeDirectory, path[2..]);
        }

        return Path.IsPathFullyQualified(path)
            ? path
            : throw new EtcdTopologyException(EtcdError.SshPathNotAbsolute, path) { Subject = path };
    }

    private string[] Existing(IReadOnlyList<string> named, EtcdError missingId)
    {
        string[] paths = [.. named.Select(Expand)];
        string? missing = paths.FirstOrDefault(path => !environment.FileExists(path));
        return missing is null ? paths : throw new EtcdSshAuthenticationException(missingId, missing) { Subject = missing };
    }

    private string? Variable(string name) => environment.Variable(name) is { Length: > 0 } value ? value : null;

    private static bool HasKnownHostsName(FileInfo file)
    {
        try
        {
            FileSystemInfo target = file.LinkTarget is null ? file : file.ResolveLinkTarget(returnFinalTarget: true)!;
            return target.Name.Contains("known", StringComparison.OrdinalIgnoreCase);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
