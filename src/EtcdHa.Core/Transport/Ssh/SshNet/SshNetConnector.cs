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
/// </summary>
internal sealed class SshNetConnector : ISshConnector
{
    // How long to wait for an SSH channel to close. The wait must fit into the 2 seconds allowed for Ctrl+C.
    private static readonly TimeSpan ChannelCloseTimeout = TimeSpan.FromMilliseconds(500);

    private readonly SshJumps _jumps;
    private readonly SshKeyRing _ring;
    private readonly SshConnectionLog _log;

    /// <param name="hops">Connects to jump hosts and shares their connections. If null, this connector connects to jump hosts itself, and
    /// closes each such connection once it is unused.</param>
    /// <param name="prompt">Prompts for passphrases, once per key for all hosts; null if prompting is not possible.</param>
    public SshNetConnector(ISshConnector? hops = null, ISshSecretPrompt? prompt = null, SshConnectionLog? log = null)
    {
        _jumps = new SshJumps(hops ?? new SshConnectionPool(keepsIdle: false).CreateConnector(_ => this));
        _ring = new SshKeyRing(prompt);
        _log = log ?? SshConnectionLog.None;
    }

    /// <summary>The clock that measures how long to wait for the SSH channel of a canceled command to close.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <remarks>
    /// Connection errors: SshHostUnreachable, SshConnectionClosed, SshRateLimited, SshConnectTimeout, SshNoCommonAlgorithm,
    /// SshConnectFailed.
    /// Host key errors: SshHostKeyUnknown, SshHostKeyChanged, SshHostKeyRevoked, SshHostCertificateInvalid, SshHostKeyPinMismatch,
    /// SshKnownHostsUnreadable, SshKnownHostsUnwritable.
    /// Login errors: SshAuthenticationFailed, SshTooManyAuthenticationFailures, SshIdentityNotFound, SshPasswordExpired,
    /// SshPromptUnsupported. If no credential is usable: SshIdentityFile…, SshPassphraseIncorrect, SshCertificate…, SshAgentUnavailable.
    /// A jump host can cause the same errors, which then name the jump host, and also SshJumpForwardingRefused, SshUnreachableFromJumpHost
    /// and SshJumpChannelRefused.
    /// After a timeout or cancellation, the call returns immediately. The abandoned attempt rejects every host key and ends at its own
    /// timeout. Passphrase prompts happen between attempts, so neither the host nor the connect timeout waits for the user.
    /// </remarks>
    public async Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        KnownHosts knownHosts = KnownHostsStore.Load(target);
        SshLogins logins = new(target, _ring, _log);
        while (true)
        {
            SshLogin login = await logins.PrepareAsync(DateTimeOffset.UtcNow, cancellationToken);
            try
            {
                return await TryAsync(target, login, knownHosts, cancellationToken);
            }
            catch (SshSignerException e)
            {
                // A private key could not sign the login request. Decrypt that key or exclude it, then retry the login. This loop is
                // finite, because each retry handles a different key.
                await logins.HandleSignerFailureAsync(e, cancellationToken);
            }
        }
    }

    private async Task<ISshTransport> TryAsync(
        ResolvedSshTarget target, SshLogin login, KnownHosts knownHosts, CancellationToken cancellationToken)
    {
        SshRoute? route;
        try
        {
            route = await _jumps.OpenAsync(target, cancellationToken);
        }
        catch
        {
            login.Dispose();
            throw;
        }

        Attempt attempt = new(target, login, knownHosts, route);
        Task connected = Blocking.Run(attempt.Client.Connect);
        try
        {
            await connected.WaitAsync(target.ConnectTimeout, cancellationToken);
            LogLogin(target, login, attempt.Connection);
            login.Dispose();
            return new SshNetTransport(target, attempt.Client, route, Clock);
        }
        catch (Exception e)
        {
            attempt.Abandon(connected);
            cancellationToken.ThrowIfCancellationRequested();
            Exception? refusal = e as SshSignerException ?? attempt.Verifier.Explain(SshErrors.IsUnverified(e));
            throw await SshErrors.ConnectingAsync(e, target, login, refusal, attempt.Connection, _jumps, cancellationToken);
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

    /// <summary>One connection attempt. It runs on a dedicated thread, because SSH.NET blocks during key exchange and login.</summary>
    private sealed class Attempt
    {
        private readonly SshLogin _login;
        private readonly SshRoute? _route;

        public Attempt(ResolvedSshTarget target, SshLogin login, KnownHosts knownHosts, SshRoute? route)
        {
            (_login, _route) = (login, route);
            Verifier = new HostKeyVerifier(target, knownHosts, TimeProvider.System);
            Connection = SshRoute.Connect(target, route, login.Methods);
            Connection.ChannelCloseTimeout = ChannelCloseTimeout;
            Connection.MaxSessions = SshNetTransport.MaximumCommands;
            SshAlgorithms.Configure(Connection, knownHosts.KnownTypes(target.KnownHostsName), target.AllowWeakAlgorithms);
            if (Verifier.RequestsCertificate)
            {
                HostCertificateOffer.Add(Connection, target, Verifier.IsAcceptable);
            }

            // SSH.NET does not track keep-alive replies, so only command timeouts detect a dead peer.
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

        /// <summary>
        /// The SSH algorithms that were offered and negotiated. Unlike <c>SshClient.ConnectionInfo</c>, this property can still be read
        /// after the client is disposed of.
        /// </summary>
        public ConnectionInfo Connection { get; }

        public SshClient Client { get; }

        /// <summary>Abandons a failed or unfinished SSH connection attempt, and releases its resources in the background.</summary>
        public void Abandon(Task connected)
        {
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
