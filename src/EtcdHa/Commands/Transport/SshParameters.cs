using System.Security;
using EtcdHa.Async;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.HostKeys;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Converts the values of the SSH parameters that several cmdlets share.</summary>
internal static class SshParameters
{
    /// <summary>Returns null if the switch was not specified, so that the topology's setting applies.</summary>
    public static bool? Given(PSCmdlet cmdlet, SwitchParameter value, string name) =>
        cmdlet.MyInvocation.BoundParameters.ContainsKey(name) ? value.IsPresent : null;

    /// <summary>
    /// Makes the path of an ssh-agent socket absolute. Windows pipe names and the values <c>none</c>, <c>SSH_AUTH_SOCK</c> and <c>$NAME</c>
    /// are returned unchanged.
    /// </summary>
    /// <exception cref="EtcdStagingException"><c>PathNotFileSystem</c>.</exception>
    public static string? Agent(PSCmdlet cmdlet, string? agent)
    {
        if (agent is null)
        {
            return null;
        }

        bool isVariable = agent is "SSH_AUTH_SOCK" || agent.StartsWith('$');
        bool isPipe = agent.StartsWith(@"\\.\", StringComparison.Ordinal);
        if (isVariable || isPipe)
        {
            return agent;
        }

        return agent.Equals("none", StringComparison.OrdinalIgnoreCase) ? "none" : FilePaths.New(cmdlet, agent);
    }

    /// <summary>
    /// Makes the paths absolute. A path that starts with ~/ is kept, so that it refers to the home of whoever connects later.
    /// </summary>
    /// <exception cref="EtcdStagingException"><c>PathNotFileSystem</c>.</exception>
    public static string[]? Files(PSCmdlet cmdlet, string[]? paths) =>
        paths?.Select(path => path.Replace(Path.DirectorySeparatorChar, '/') is ['~', '/', ..] home ? home : FilePaths.New(cmdlet, path))
            .ToArray();

    /// <summary>The single word <c>none</c> means an empty list.</summary>
    public static EtcdSshTarget[]? JumpHosts(EtcdSshTarget[]? hosts) =>
        hosts is [{ } only] && only.ToString().Equals("none", StringComparison.OrdinalIgnoreCase) ? [] : hosts;

    public static SshTargetResolver Targets(
        PSCredential? credential, SecureString? sudoPassword, SecureString? keyPassphrase, CancellationToken stopping) =>
        new(SshEnvironment.Current(), new SshSecrets(credential?.UserName, credential?.Password, sudoPassword, keyPassphrase), stopping);

    /// <summary>Returns a connector that reuses the connections of the pipeline.</summary>
    /// <param name="hosts">The hosts that the operator has listed or named. The connector refuses all others.</param>
    public static ListedHosts Connector(this SshConnectionLease connections, IPipeline pipeline, IEnumerable<string> hosts)
        => new(connections.CreateConnector(hops => connections.Opener(pipeline, hops)), hosts);

    /// <summary>Returns a connector that opens new connections, and asks the operator about unknown host keys.</summary>
    public static ISshConnector Opener(this SshConnectionLease connections, IPipeline pipeline, ISshConnector hops)
    {
        var log = new SshConnectionLog(pipeline.WriteVerbose, pipeline.WriteDebug, pipeline.WriteWarning);
        var direct = new SshNetConnector(hops, new PipelineSecretPrompt(pipeline), log) { Passwords = connections.Passwords };
        var retrying = new RetryingSshConnector(direct, log: log);
        return new UnknownHostKeys(
            retrying, question => pipeline.AskAsync("The keys of these SSH hosts are unknown", question), connections.DeclinedKeys);
    }

    /// <summary>Returns the user name to log in with. If both a user name and a credential are given, they must match.</summary>
    /// <exception cref="EtcdTopologyException"><c>SshCredentialMismatch</c>.</exception>
    public static string? UserName(string? userName, PSCredential? credential)
    {
        if (credential is null)
        {
            return userName;
        }

        if (userName is not null && userName != credential.UserName)
        {
            throw new EtcdTopologyException(EtcdError.SshCredentialMismatch, userName, credential.UserName);
        }

        return credential.UserName;
    }
}
