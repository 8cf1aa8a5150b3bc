using System.Collections.Concurrent;
using System.Diagnostics;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.HostKeys;
using EtcdHa.Core.Transport.Ssh.Jump;
using EtcdHa.Core.Transport.Ssh.Login;
using EtcdHa.Core.Transport.Ssh.Target;
using Renci.SshNet;

namespace EtcdHa.Core.Transport.Ssh.SshNet;

/// <summary>
/// Connects with SSH.NET. Logs in with keys, certificates, an agent or a password, verifies the host key, and excludes weak algorithms.
/// This folder adapts SSH.NET to the interfaces of the transport, and translates its errors.
/// </summary>
internal sealed class SshNetConnector : ISshConnector
{
    // Short, because a cmdlet must return within 2 seconds of Ctrl+C.
    private static readonly TimeSpan ChannelCloseTimeout = TimeSpan.FromMilliseconds(500);

    private readonly SshJumps _jumps;
    private readonly ISshSecretPrompt? _prompt;
    private readonly SshKeyRing _ring;
    private readonly SshKeyRing _batchModeRing = new(null);
    private readonly SshConnectionLog _log;
    private readonly ConcurrentDictionary<ResolvedSshTarget, Func<TimeSpan>> _silences = new(SshTargetComparer.Instance);

    /// <param name="hops">Opens and shares the connections to jump hosts. If null, this instance opens them, and closes each when it is
    /// unused.</param>
    /// <param name="prompt">Asks for passphrases and passwords; null if the user cannot be prompted.</param>
    public SshNetConnector(ISshConnector? hops = null, ISshSecretPrompt? prompt = null, SshConnectionLog? log = null)
    {
        _jumps = new SshJumps(hops ?? new SshConnectionPool(keepsIdle: false).CreateConnector(_ => this));
        _prompt = prompt;
        _ring = new SshKeyRing(prompt);
        _log = log ?? SshConnectionLog.None;
    }

    /// <summary>Times the closing of a canceled command's channel.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>The connectors of one pipeline share them.</summary>
    public SshPasswords Passwords { get; init; } = new();

    /// <summary>Opens an SSH connection to a host and logs in.</summary>
    /// <remarks>
    /// <para>A failure throws an exception with one of the following error IDs.</para>
    /// <para>Connection errors: SshHostUnreachable, SshConnectionClosed, SshRateLimited, SshConnectTimeout, SshNoCommonAlgorithm,
    /// SshConnectFailed.</para>
    /// <para>Host key errors: SshHostKeyUnknown, SshHostKeyChanged, SshHostKeyRevoked, SshHostCertificateInvalid, SshHostKeyPinMismatch,
    /// SshKnownHostsUnreadable, SshKnownHostsUnwritable, SshKnownHostsDisabled.</para>
    /// <para>Login errors: SshTooManyAuthenticationFailures, SshPasswordExpired, and those of <see cref="SshLoginRefusal"/>.</para>
    /// <para>Errors when no credential is usable: SshPassphraseIncorrect, SshAgentUnavailable, and the IDs that start with SshIdentityFile
    /// or SshCertificate.</para>
    /// <para>All of the errors above can also occur for a jump host. Three more errors occur only with a jump host:
    /// SshJumpForwardingRefused, SshUnreachableFromJumpHost and SshJumpChannelRefused.</para>
    /// <para>Errors of the commands in ssh_config: SshProxyCommandFailed, SshProxyLoginFailed, SshConfigCommandFailed,
    /// SshConfigTokenUnsafe.</para>
    /// <para>After a timeout or cancellation, this method returns immediately. The unfinished connection attempt continues in the
    /// background until its own timeout, but can no longer accept a host key.</para>
    /// <para>The user is prompted only between connection attempts, so the time spent at a prompt cannot cause a connection timeout.</para>
    /// </remarks>
    public async Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        SshLogins logins = new(target, target.IsBatchMode ? _batchModeRing : _ring, _log);
        return await Passwords.LogInAsync(
            target, password => LogInAsync(target, logins, password, cancellationToken), _prompt, cancellationToken);
    }

    private async Task<ISshTransport> LogInAsync(
        ResolvedSshTarget target, SshLogins logins, SshPasswordOffer password, CancellationToken cancellationToken)
    {
        KnownHosts knownHosts = KnownHostsStore.Load(target, cancellationToken);

        // FreeIPA's proxy writes the host's key to a known_hosts file, which ssh reads only after the proxy has started.
        bool mayHaveNewKeys = target.ProxyCommand is not null;
        while (true)
        {
            SshLogin login = await logins.PrepareAsync(password, DateTimeOffset.UtcNow, cancellationToken);
            try
            {
                return await TryAsync(target, login, knownHosts, cancellationToken);
            }
            catch (SshSignerException e)
            {
                // The loop ends, because each retry is caused by a different key.
                await logins.HandleSignerFailureAsync(e, cancellationToken);
            }
            catch (EtcdSshHostKeyException e) when (e.Id == EtcdError.SshHostKeyUnknown && mayHaveNewKeys)
            {
                mayHaveNewKeys = false;
                knownHosts = KnownHostsStore.Load(target, cancellationToken);
                if (knownHosts.KnownTypes(target.KnownHostsName).Count == 0)
                {
                    throw;
                }
            }
            finally
            {
                _silences.TryRemove(target, out _);
            }
        }
    }

    public TimeSpan SilenceOf(ResolvedSshTarget target) => _silences.GetValueOrDefault(target)?.Invoke() ?? TimeSpan.Zero;

    private async Task<ISshTransport> TryAsync(
        ResolvedSshTarget target, SshLogin login, KnownHosts knownHosts, CancellationToken cancellationToken)
    {
        long start = Stopwatch.GetTimestamp();
        if (target.JumpHosts.Count > 0)
        {
            _silences[target] = () => _jumps.SilenceOfLastHop(target);
        }

        SshRoute? route;
        try
        {
            route = await _jumps.OpenAsync(target, cancellationToken, forwarding: () =>
            {
                start = Stopwatch.GetTimestamp();
                _silences[target] = () => Stopwatch.GetElapsedTime(start);
            });
        }
        catch
        {
            login.Dispose();
            throw;
        }

        Attempt attempt = new(target, login, knownHosts, route);

        // A proxy does not show when it has begun to wait for the host, so its silence is not the host's.
        if (target.ProxyCommand is null)
        {
            _silences[target] = () => attempt.Connection.ServerVersion is null ? Stopwatch.GetElapsedTime(start) : TimeSpan.Zero;
        }

        Task connected = Blocking.Run(attempt.Client.Connect);
        try
        {
            await connected.WaitAsync(target.ConnectTimeout, cancellationToken);
            LogLogin(target, login, attempt.Connection);
            login.Dispose();
            return new SshNetTransport(target, attempt.Client, route, Clock)
            {
                Passwords = Passwords,
                LoginPassword = login.Password.Accepted,
            };
        }
        catch (Exception e)
        {
            attempt.Abandon(connected);
            cancellationToken.ThrowIfCancellationRequested();
            Exception? refusal = e as SshSignerException ?? attempt.Verifier.Explain(SshErrors.IsUnverified(e));
            throw await SshErrors.ConnectingAsync(e, target, login, refusal, attempt.Connection, _jumps, route?.Command, cancellationToken);
        }
    }

    private void LogLogin(ResolvedSshTarget target, SshLogin login, ConnectionInfo connection)
    {
        string how = login.Tried is [.., var last] ? $"with {last}" : "without a key or password, because the host requires neither";
        _log.Verbose($"{target}: logged in {how}; {SshAlgorithms.Negotiated(connection)}");
        if (SshAlgorithms.WeakOf(connection) is { Count: > 0 } weak)
        {
            _log.Warning($"{target}: the connection uses weak algorithms: {string.Join(", ", weak)}");
        }
    }

    /// <summary>
    /// One attempt to open an SSH connection. The attempt runs on a dedicated thread, because SSH.NET blocks during key exchange and login.
    /// </summary>
    private sealed class Attempt
    {
        private readonly SshLogin _login;
        private readonly SshRoute? _route;

        public Attempt(ResolvedSshTarget target, SshLogin login, KnownHosts knownHosts, SshRoute? route)
        {
            _login = login;
            _route = route;
            Verifier = new HostKeyVerifier(target, knownHosts, TimeProvider.System);
            Connection = SshRoute.Connect(target, route, login.Methods);
            Connection.ChannelCloseTimeout = ChannelCloseTimeout;
            Connection.MaxSessions = SshNetTransport.MaximumCommands;
            SshAlgorithms.Configure(Connection, knownHosts.KnownTypes(target.KnownHostsName), target.AllowWeakAlgorithms);
            if (Verifier.RequestsCertificate)
            {
                HostCertificateOffer.Add(Connection, target, Verifier.IsAcceptable);
            }

            // SSH.NET sends keep-alive messages but does not check for replies. A host that stops responding is therefore detected only
            // when a remote command times out.
            Client = new SshClient(Connection)
            {
                KeepAliveInterval = target.KeepAliveInterval > TimeSpan.Zero ? target.KeepAliveInterval : Timeout.InfiniteTimeSpan,
            };

            // SSH.NET trusts every host key by default. Set CanTrust to false first, so that an exception cannot leave the key trusted.
            Client.HostKeyReceived += (_, e) =>
            {
                e.CanTrust = false;
                e.CanTrust = Verifier.Accept(e.HostKey);
            };
        }

        public HostKeyVerifier Verifier { get; }

        /// <summary>Unlike <c>SshClient.ConnectionInfo</c>, this can still be read after the client is disposed of.</summary>
        public ConnectionInfo Connection { get; }

        public SshClient Client { get; }

        /// <summary>Ends the proxy, and releases the attempt's other resources in the background.</summary>
        public void Abandon(Task connected)
        {
            _route?.Command?.Dispose();
            Verifier.Close();
            Blocking.CleanUpAfter(connected, () =>
            {
                SshNetTransport.DisposeQuietly(Client);
                _login.Dispose();
                _ = _route?.DisposeAsync().AsTask();
            });
        }
    }
}
