using System.Security;
using EtcdHa.Async;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>What the parameters for SSH mean, for the cmdlets that have them.</summary>
internal static class SshParameters
{
    /// <summary>A switch's value; null when it was not given, so that the topology's counts.</summary>
    public static bool? Given(PSCmdlet cmdlet, SwitchParameter value, string name) =>
        cmdlet.MyInvocation.BoundParameters.ContainsKey(name) ? value.IsPresent : null;

    /// <summary>An agent: a path is made absolute; none, SSH_AUTH_SOCK, $NAME and a pipe of Windows stay as they are.</summary>
    /// <exception cref="EtcdStagingException"><c>PathNotFileSystem</c>.</exception>
    public static string? Agent(PSCmdlet cmdlet, string? agent) =>
        agent is null || agent is "SSH_AUTH_SOCK" || agent.StartsWith('$') || agent.StartsWith(@"\\.\", StringComparison.Ordinal) ? agent
        : agent.Equals("none", StringComparison.OrdinalIgnoreCase) ? "none"
        : FilePaths.New(cmdlet, agent);

    /// <summary>Key and known_hosts files: paths are made absolute, but for those below the home directory, which is each
    /// user's.</summary>
    /// <exception cref="EtcdStagingException"><c>PathNotFileSystem</c>.</exception>
    public static string[]? Files(PSCmdlet cmdlet, string[]? paths) =>
        paths?.Select(path => path.Replace(Path.DirectorySeparatorChar, '/') is ['~', '/', ..] home ? home : FilePaths.New(cmdlet, path))
            .ToArray();

    /// <summary>Jump hosts: the one word none is an empty list.</summary>
    public static EtcdSshTarget[]? JumpHosts(EtcdSshTarget[]? hosts) =>
        hosts is [{ } only] && only.ToString().Equals("none", StringComparison.OrdinalIgnoreCase) ? [] : hosts;

    /// <summary>What a command was given for all its hosts.</summary>
    public static SshSecrets Secrets(PSCredential? credential, SecureString? sudoPassword, SecureString? keyPassphrase) =>
        new(credential?.UserName, credential?.Password, sudoPassword, keyPassphrase);

    /// <summary>Opens connections, asks for passphrases and tells what it does.</summary>
    public static ISshConnector Connector(IPipeline pipeline, ISshConnector? hops)
    {
        var log = new SshConnectionLog(pipeline.WriteVerbose, pipeline.WriteDebug, pipeline.WriteWarning);
        return new RetryingSshConnector(new SshNetConnector(hops, new PipelineSecretPrompt(pipeline), log), log: log);
    }

    /// <summary>The user of a credential, which a user name must not contradict.</summary>
    /// <exception cref="EtcdTopologyException"><c>SshCredentialContradiction</c>.</exception>
    public static string? UserName(string? userName, PSCredential? credential) =>
        credential is null ? userName
        : userName is null || userName == credential.UserName ? credential.UserName
        : throw new EtcdTopologyException(EtcdError.SshCredentialContradiction, userName, credential.UserName);
}
