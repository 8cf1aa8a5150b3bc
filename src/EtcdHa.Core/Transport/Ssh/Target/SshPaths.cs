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

        // As in OpenSSH, files from ssh_config or the defaults need not exist. A .pub file alone is enough, because it selects a key in the
        // agent.
        IEnumerable<string> files = config.IdentityFiles
            ?? DefaultIdentityFiles.Select(name => Path.Combine(environment.HomeDirectory, ".ssh", name));
        return [.. files.Where(file => environment.FileExists(file) || environment.FileExists(file + ".pub"))];
    }

    /// <exception cref="EtcdSshAuthenticationException"><c>SshCertificateFileMissing</c>: an explicitly named file does not
    /// exist.</exception>
    public string[] CertificateFiles(IReadOnlyList<string>? named, SshConfigDefaults config) =>
        named is not null ? Existing(named, EtcdError.SshCertificateFileMissing)
            : [.. config.CertificateFiles.Where(environment.FileExists)];

    /// <summary>Returns the known_hosts files, which need not exist.</summary>
    public string[] KnownHostsFiles(IReadOnlyList<string>? named, SshConfigDefaults config) =>
        named is not null ? [.. named.Select(Expand)] :
        [
            .. config.HostKeyFiles("UserKnownHostsFile") ?? [Path.Combine(environment.HomeDirectory, ".ssh", "known_hosts")],
            .. config.HostKeyFiles("GlobalKnownHostsFile") ?? [environment.SystemKnownHostsFile],
        ];

    /// <param name="named">The setting from the target or topology: a path, none, SSH_AUTH_SOCK or $NAME; null if not set.</param>
    /// <returns>The agent's path; null for no agent, or if the environment variable is not set.</returns>
    public string? Agent(string? named, SshConfigDefaults config)
    {
        string? agent = named ?? config.IdentityAgent;
        return agent is null ? Variable(AgentVariable) ?? environment.DefaultAgent
            : agent.Equals("none", StringComparison.OrdinalIgnoreCase) ? null
            : agent == AgentVariable ? Variable(AgentVariable)
            : agent.StartsWith('$') ? Variable(agent[1..].Trim('{', '}'))
            : Expand(agent);
    }

    /// <exception cref="EtcdTopologyException"><c>SshPathNotAbsolute</c>: the path is relative. Relative paths are rejected because the
    /// process's working directory is not PowerShell's location.</exception>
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
}
