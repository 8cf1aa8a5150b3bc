using System.Globalization;
using System.Security;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Transport.Ssh.Commands;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.HostKeys;

namespace EtcdHa.Core.Transport.Ssh.Target;

/// <summary>
/// Determines the effective SSH settings of a host. Each setting comes from the first of these sources that defines it: the host's own SSH
/// target, the topology's shared SSH settings, ssh_config, and OpenSSH's defaults. The rest of this folder holds the result, its file paths
/// and its secrets.
/// </summary>
/// <param name="stopping">Ends a <c>Match exec</c>. Each runs only once for a resolver, so a resolver must not outlive its cmdlet.</param>
internal sealed class SshTargetResolver(SshEnvironment environment, SshSecrets? secrets = null, CancellationToken stopping = default)
{
    private static readonly TimeSpan DefaultConnectTimeout = TimeSpan.FromSeconds(30);

    private readonly SshPaths _paths = new(environment);

    private TimeSpan LeastConnectTimeout { get; init; }

    private SshCommandHistory Commands { get; init; } = new(stopping);

    /// <summary>Returns a resolver that raises shorter connect timeouts.</summary>
    public SshTargetResolver Allowing(TimeSpan connectTimeout)
        => new(environment, secrets) { LeastConnectTimeout = connectTimeout, Commands = Commands };

    /// <param name="member">Without an SSH target, the connection goes to its IP address.</param>
    /// <exception cref="EtcdSshAuthenticationException"><c>SshIdentityFileMissing</c>, <c>SshCertificateFileMissing</c>.</exception>
    /// <exception cref="EtcdTopologyException"><c>SshPathNotAbsolute</c>: a path is neither absolute nor under <c>~</c>.
    /// <c>SshFingerprintInvalid</c>: the host key policy is Pinned, and the host key fingerprint is missing or does not have the form
    /// <c>SHA256:…</c>. <c>SshJumpHostLoop</c>, <c>SshJumpHostNested</c> or <c>SshJumpHostsTooMany</c>: the chain of jump hosts is
    /// invalid. <c>SshHostNameInvalid</c>, <c>SshUserNameInvalid</c>.</exception>
    /// <exception cref="EtcdSshConfigException"><c>SshConfigMissing</c> (only for a file that the user specified),
    /// <c>SshConfigUnreadable</c>, <c>SshConfigWritableByOthers</c>, <c>SshConfigInvalid</c>, <c>SshConfigMatchUnsupported</c>,
    /// <c>SshConfigUnsupported</c>, <c>SshConfigCommandNotAllowed</c>, <c>SshConfigCommandFailed</c>,
    /// <c>SshConfigTokenUnsafe</c>.</exception>
    public ResolvedSshTarget Resolve(EtcdMember member, EtcdTopology topology) =>
        Resolve(member.SshTargetOrDefault(), topology.Ssh, member);

    /// <summary>Returns the effective SSH settings for connecting to a host that is not part of any topology.</summary>
    /// <remarks>Throws the same errors as the overload for a member.</remarks>
    public ResolvedSshTarget Resolve(EtcdSshTarget target) =>
        Resolve(target, new EtcdSshSettings(), target);

    /// <summary>Resolves the SSH settings of a host that is not a member, such as a control plane host.</summary>
    /// <inheritdoc cref="Resolve(EtcdMember, EtcdTopology)"/>
    public ResolvedSshTarget Resolve(EtcdSshTarget target, EtcdTopology topology) =>
        Resolve(target, topology.Ssh, target);

    private ResolvedSshTarget Resolve(EtcdSshTarget own, EtcdSshSettings shared, object subject) =>
        Resolve(own, shared, secrets ?? SshSecrets.None, subject, new SshJumpPath());

    private ResolvedSshTarget Resolve(EtcdSshTarget own, EtcdSshSettings shared, SshSecrets given, object subject, SshJumpPath path)
    {
        SshNames.CheckHost(own.Host);

        // The user name of the cmdlet's credential overrides the settings, unless the host's SSH target has its own password.
        bool isGivenUser = own.Password is null && given.Password is not null;
        string? chosenUser = (isGivenUser ? given.UserName : null) ?? own.User ?? shared.User;
        SshNames.CheckUser(chosenUser);
        IReadOnlyList<EtcdSshTarget>? hops = own.JumpHost ?? shared.JumpHost;
        SshConfigDefaults config = SshConfigDefaults.Read(environment, own, chosenUser, own.Port ?? shared.Port, Commands, _paths.Expand);

        // A fingerprint without a policy implies Pinned.
        EtcdHostKeyPolicy policy = own.HostKeyPolicy
            ?? (own.HostKeyFingerprint is not null ? EtcdHostKeyPolicy.Pinned
                : shared.HostKeyPolicy ?? config.HostKeyPolicy ?? EtcdHostKeyPolicy.Strict);
        string userName = chosenUser ?? config.UserName ?? environment.UserName;
        SshNames.CheckHost(config.HostName);
        SshNames.CheckUser(userName);
        int port = own.Port ?? shared.Port ?? config.Port ?? EtcdSshTarget.DefaultPort;
        config.Complete(userName, port);

        // As with ssh -J, jump hosts that were specified elsewhere replace both ProxyJump and ProxyCommand.
        SshCommand? proxy = hops is null ? config.Commands.Proxy() : null;
        SecureString? password = own.Password ?? given.Password;
        SecureString? passphrase = own.KeyPassphrase ?? given.KeyPassphrase;
        TimeSpan connectTimeout = own.ConnectTimeout ?? shared.ConnectTimeout ?? config.ConnectTimeout ?? DefaultConnectTimeout;
        ResolvedSshTarget target = new(
            config.HostName,
            port,
            userName,
            _paths.IdentityFiles(own.IdentityFile ?? shared.IdentityFile, config),
            _paths.KnownHostsFiles(own.KnownHostsFile ?? shared.KnownHostsFile, config),
            policy,
            policy == EtcdHostKeyPolicy.Pinned ? Fingerprint(own.HostKeyFingerprint, subject) : null,
            connectTimeout > LeastConnectTimeout ? connectTimeout : LeastConnectTimeout)
        {
            Name = own.Host,
            HostKeyAlias = config.HostKeyAlias,
            ProxyCommand = proxy,
            ProxyTurns = proxy is not null && environment.HasTerminal ? Commands.TurnsOf(proxy) : null,
            KnownHostsCommand = policy == EtcdHostKeyPolicy.Pinned ? null : config.Commands.KnownHosts(),
            RevokedHostKeysFiles = [.. config.HostKeyFiles("RevokedHostKeys") ?? []],
            KeepsHostKeys = _paths.KeepsHostKeys(own.KnownHostsFile ?? shared.KnownHostsFile, config, own.ConfigFile is null),
            HashKnownHosts = config.HashKnownHosts ?? false,
            KeepAliveInterval = config.KeepAliveInterval ?? TimeSpan.FromSeconds(15),
            CertificateFiles = _paths.CertificateFiles(own.CertificateFile ?? shared.CertificateFile, config),
            IdentitiesOnly = own.IdentitiesOnly ?? shared.IdentitiesOnly ?? config.IdentitiesOnly ?? false,
            IdentityAgent = _paths.Agent(own.IdentityAgent ?? shared.IdentityAgent, config),
            CommandTimeout = own.CommandTimeout ?? shared.CommandTimeout,
            SudoMode = own.SudoMode ?? shared.SudoMode ?? EtcdSudoMode.Auto,
            AllowWeakAlgorithms = own.AllowWeakAlgorithms ?? shared.AllowWeakAlgorithms ?? false,
            Methods = config.Methods.With(hasKey: (own.IdentityFile ?? shared.IdentityFile) is not null, hasPassword: password is not null),
            IsBatchMode = config.IsBatchMode,
            Pkcs11Provider = config.Pkcs11Provider,
            Password = password,
            SudoPassword = own.SudoPassword ?? given.SudoPassword ?? password,
            KeyPassphrase = passphrase,
            Notices = config.Notices,
        };
        SshSecrets forHops = new(null, null, null, passphrase);
        return target with { JumpHosts = JumpHosts(hops ?? config.JumpHosts ?? [], own, shared, forHops, path.Append(target, subject)) };
    }

    // As in ssh, only the first jump host may have its own jump hosts, because each later jump host is reached through the previous one.
    private List<ResolvedSshTarget> JumpHosts(
        IReadOnlyList<EtcdSshTarget> hops, EtcdSshTarget own, EtcdSshSettings shared, SshSecrets given, SshJumpPath path)
    {
        List<ResolvedSshTarget> chain = [];
        EtcdSshSettings forHops = shared with { User = null, Port = null, JumpHost = null };
        for (int i = 0; i < hops.Count; i++)
        {
            EtcdSshTarget hop = hops[i];
            if (i > 0 && hop.JumpHost is { Count: > 0 })
            {
                throw new EtcdTopologyException(EtcdError.SshJumpHostNested, hop, hops[i - 1]) { Subject = hop };
            }

            EtcdSshTarget named = hop with { ConfigFile = hop.ConfigFile ?? own.ConfigFile, JumpHost = i == 0 ? hop.JumpHost : [] };
            ResolvedSshTarget resolved = Resolve(named, forHops, given, hop, path) with { IsJumpHost = true };
            foreach (ResolvedSshTarget next in (ResolvedSshTarget[])[.. resolved.JumpHosts, resolved with { JumpHosts = [] }])
            {
                chain.Add(next);
                path = path.Append(next, hop);
            }
        }

        return chain;
    }

    private static string Fingerprint(string? text, object subject)
    {
        string? fingerprint = SshHostKey.NormalizeFingerprint(text);
        string name = subject is EtcdMember member ? member.Name : string.Create(CultureInfo.InvariantCulture, $"{subject}");
        return fingerprint ?? throw new EtcdTopologyException(EtcdError.SshFingerprintInvalid, text ?? "", name) { Subject = subject };
    }
}
