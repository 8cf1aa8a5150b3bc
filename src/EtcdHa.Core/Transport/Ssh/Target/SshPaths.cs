using EtcdHa.Core.Transport.Ssh.Config;

namespace EtcdHa.Core.Transport.Ssh.Target;

/// <summary>The files SSH uses: those that were named, else ssh_config's, else OpenSSH's defaults, each absolute.</summary>
internal sealed class SshPaths(SshEnvironment environment)
{
    public const string AgentVariable = "SSH_AUTH_SOCK";

    // ssh_config(5), IdentityFile, without DSA and hardware keys, which SSH.NET cannot use.
    private static readonly string[] DefaultIdentityFiles = ["id_ed25519", "id_ecdsa", "id_rsa"];

    /// <exception cref="EtcdSshAuthenticationException"><c>SshIdentityFileMissing</c>: one that was named does not.</exception>
    public string[] IdentityFiles(IReadOnlyList<string>? named, SshConfigDefaults config)
    {
        if (named is not null)
        {
            return Existing(named, EtcdError.SshIdentityFileMissing);
        }

        // As in OpenSSH a file that only ssh_config or the defaults name need not be there; a key that an agent holds is named by its .pub.
        IEnumerable<string> files = config.IdentityFiles
            ?? DefaultIdentityFiles.Select(name => Path.Combine(environment.HomeDirectory, ".ssh", name));
        return [.. files.Where(file => environment.FileExists(file) || environment.FileExists(file + ".pub"))];
    }

    /// <exception cref="EtcdSshAuthenticationException"><c>SshCertificateFileMissing</c>: one that was named does not.</exception>
    public string[] CertificateFiles(IReadOnlyList<string>? named, SshConfigDefaults config) =>
        named is not null ? Existing(named, EtcdError.SshCertificateFileMissing)
            : [.. config.CertificateFiles.Where(environment.FileExists)];

    /// <summary>known_hosts files, which need not exist.</summary>
    public string[] KnownHostsFiles(IReadOnlyList<string>? named, SshConfigDefaults config) =>
        named is not null ? [.. named.Select(Expand)] :
        [
            .. config.HostKeyFiles("UserKnownHostsFile") ?? [Path.Combine(environment.HomeDirectory, ".ssh", "known_hosts")],
            .. config.HostKeyFiles("GlobalKnownHostsFile") ?? [environment.SystemKnownHostsFile],
        ];

    /// <param name="named">The target's or topology's: a path, none, SSH_AUTH_SOCK or $NAME; null: not named.</param>
    /// <returns>A path; null for no agent, also when the variable that names it is not set.</returns>
    public string? Agent(string? named, SshConfigDefaults config)
    {
        string? agent = named ?? config.IdentityAgent;
        return agent is null ? Variable(AgentVariable) ?? environment.DefaultAgent
            : agent.Equals("none", StringComparison.OrdinalIgnoreCase) ? null
            : agent == AgentVariable ? Variable(AgentVariable)
            : agent.StartsWith('$') ? Variable(agent[1..].Trim('{', '}'))
            : Expand(agent);
    }

    /// <exception cref="EtcdTopologyException"><c>SshPathNotAbsolute</c>: the process directory is not PowerShell's location.</exception>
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
