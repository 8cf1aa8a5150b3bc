using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>
/// The <see cref="EtcdRoute"/> of one request. It chooses between a direct connection and a tunnel during the TLS handshake, so a request
/// is never sent twice. Like Happy Eyeballs (RFC 8305), it starts the second attempt while the first one is still waiting.
/// </summary>
/// <param name="host">The SSH host of the tunnel; null for no tunnel.</param>
internal sealed class EtcdPath(EtcdRoute route, Uri url, ResolvedSshTarget? host, RouteOrder order) : IAsyncDisposable
{
    // How long the first attempt has before the second one starts. With an MTU problem, TCP connects and the handshake hangs.
    private static readonly TimeSpan ConnectHeadStart = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan HandshakeHeadStart = TimeSpan.FromSeconds(2);

    // An attempt that has failed after this time is not repeated in the same command.
    private static readonly TimeSpan SlowFailure = TimeSpan.FromSeconds(2.5);

    // A host may block the workstation after too many failed logins.
    private static readonly TimeSpan RejectionPause = TimeSpan.FromSeconds(30);

    private readonly CancellationTokenSource _closing = new();
    private Task<ISshTransport>? _login;

    public EtcdRoute Route => route;

    public EtcdEndpoint Endpoint => new(url, order == RouteOrder.SshOnly ? DialTunnelAsync : null) { Path = this };

    /// <summary>The address of the tunnel's own member, if the URL has that member's DNS name; otherwise null.</summary>
    public string? OwnAddress { get; init; }

    /// <summary>The SSH host, if the result of the request came through its tunnel.</summary>
    public string? From { get => order == RouteOrder.SshOnly ? host!.ToString() : field; private set; }

    /// <summary>Whether no direct connection was established, and sshd does not allow the tunnel.</summary>
    public bool IsBlocked { get; private set; }

    /// <summary>Whether the host has accepted the login for a tunnel.</summary>
    public bool IsLoggedIn => _login?.IsCompletedSuccessfully == true;

    /// <summary>How long the attempts have waited for the login.</summary>
    public TimeSpan LoginTime { get; private set; }

    private string Port => url.Authority;

    /// <summary>Logs in if the tunnel is the first choice, so that the login takes none of the request's time.</summary>
    /// <exception cref="EtcdSshException">The login has failed, and there is no other choice.</exception>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        if (order != RouteOrder.DirectFirst)
        {
            await ((Task)LogInAsync().WaitAsync(cancellationToken))
                .ConfigureAwait(order == RouteOrder.SshOnly ? ConfigureAwaitOptions.None : ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Waits for a login that an attempt has begun, unless the host is silent. Returns whether it has succeeded.</summary>
    public async Task<bool> FinishLoginAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        if (_login is not null && route.Connector!.SilenceOf(host!) == TimeSpan.Zero)
        {
            await ((Task)_login.WaitAsync(limit, cancellationToken)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }

        return IsLoggedIn;
    }

    /// <inheritdoc cref="EtcdEndpoint.OpenAsync"/>
    public async Task<T> OpenAsync<T>(Func<EtcdEndpoint, CancellationToken, Task<T>> open, CancellationToken cancellationToken)
    {
        await using var direct = new Attempt<T>(url, open, DialDirectAsync, cancellationToken);
        await using var tunnel = new Attempt<T>(url, open, DialTunnelAsync, cancellationToken);
        if (order == RouteOrder.DirectFirst)
        {
            return await DirectFirstAsync(direct, tunnel, open, cancellationToken);
        }

        await tunnel.RunAsync(order == RouteOrder.SshFirst ? HandshakeHeadStart : Timeout.InfiniteTimeSpan);
        if (order == RouteOrder.SshFirst && !tunnel.HasReachedPort && !cancellationToken.IsCancellationRequested)
        {
            await Task.WhenAny(direct.RunAsync(), tunnel.RunAsync());
            if (!direct.HasAnswer)
            {
                await tunnel.RunAsync();
            }

            await direct.RunAsync(tunnel.HasReachedPort ? TimeSpan.Zero : Timeout.InfiniteTimeSpan);
        }

        bool hasDirectError = direct.IsConnected || (tunnel.IsForbidden && direct.HasStarted);
        bool isDirectBetter = direct.HasAnswer || (hasDirectError && !tunnel.HasReachedPort);
        return await ResultAsync(direct, tunnel, prefersTunnel: !isDirectBetter);
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        if (_login is not null)
        {
            await ((Task)_login).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (IsLoggedIn)
        {
            await (await _login!).DisposeAsync();
        }

        _closing.Dispose();
    }

    private async Task<T> DirectFirstAsync<T>(
        Attempt<T> direct, Attempt<T> tunnel, Func<EtcdEndpoint, CancellationToken, Task<T>> open, CancellationToken cancellationToken)
    {
        await direct.RunAsync(host is null ? Timeout.InfiniteTimeSpan : ConnectHeadStart);
        if (direct.IsConnected)
        {
            await direct.RunAsync(HandshakeHeadStart);
        }

        if (host is null || direct.HasAnswer || cancellationToken.IsCancellationRequested)
        {
            return await direct.TakeAsync();
        }

        await Task.WhenAny(direct.RunAsync(), tunnel.RunAsync());
        if (!direct.HasAnswer)
        {
            await tunnel.RunAsync();
        }

        if (!tunnel.HasAnswer)
        {
            await direct.RunAsync(tunnel.IsRefused && !direct.IsConnected ? TimeSpan.Zero : Timeout.InfiniteTimeSpan);
            bool prefersTunnel = !direct.HasAnswer && (tunnel.IsConnected || (tunnel.IsRefused && !direct.IsRefused));
            return await ResultAsync(direct, tunnel, prefersTunnel);
        }

        // etcd may have become ready only now. That is no reason to use the tunnel for the rest of the command.
        await using var again = new Attempt<T>(url, open, DialDirectAsync, cancellationToken);
        Attempt<T> last = direct.HasFailed ? again : direct;
        await last.RunAsync(last == again || direct.IsConnected ? 2 * ConnectHeadStart : TimeSpan.Zero);
        if (!last.HasAnswer && route.Tunneled.TryAdd(Port, true))
        {
            route.FellBack();
        }

        return await ResultAsync(last, tunnel, prefersTunnel: !last.HasAnswer);
    }

    private async Task<T> ResultAsync<T>(Attempt<T> direct, Attempt<T> tunnel, bool prefersTunnel)
    {
        From = prefersTunnel ? host!.ToString() : null;
        IsBlocked = tunnel.IsForbidden && !direct.IsConnected && route.From is null;
        try
        {
            return await (prefersTunnel ? tunnel : direct).TakeAsync();
        }
        catch (EtcdConnectionException e) when (IsBlocked)
        {
            string remedies = EtcdRoute.Remedies(url.Port.ToString(CultureInfo.InvariantCulture));
            throw e.Noting(prefersTunnel
                ? $"to reach etcd, {remedies}"
                : $"sshd on {host} does not allow a tunnel either. If etcd is running, {remedies}");
        }
    }

    private async Task<Stream> DialDirectAsync(string address, int port, CancellationToken cancellationToken)
    {
        if (route.Silent?.ErrorOf(Port) is { } known)
        {
            throw known;
        }

        // The command has already waited for this host. A live member would accept the connection at once.
        bool isHostSilent = host is not null && route.Silent?.ErrorOf(SilentHosts.PortOf(host)) is not null;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(isHostSilent ? SilentPorts.ProbeTime : Timeout.InfiniteTimeSpan);
        long start = Stopwatch.GetTimestamp();
        try
        {
            return await EtcdEndpoint.DialTcpAsync(address, port, limit.Token);
        }
        catch (Exception e) when (e is OperationCanceledException or SocketException { SocketErrorCode: not SocketError.ConnectionRefused })
        {
            bool isCutShort = limit.IsCancellationRequested && !cancellationToken.IsCancellationRequested;
            if (isCutShort || Stopwatch.GetElapsedTime(start) > SlowFailure)
            {
                route.Silent?.Add(Port, e, token => SilentPorts.ConnectsAsync(address, port, null, token));
            }

            throw;
        }
    }

    private async Task<Stream> DialTunnelAsync(string address, int port, CancellationToken cancellationToken)
    {
        long start = Stopwatch.GetTimestamp();
        ISshTransport connection;
        try
        {
            connection = await LogInAsync().WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException e)
        {
            throw EtcdConnectionException.TimedOut($"SSH connection to {host}", e);
        }
        finally
        {
            LoginTime += Stopwatch.GetElapsedTime(start);
        }

        if (OwnAddress is not null)
        {
            try
            {
                // On its own host, a name often resolves to 127.0.1.1, where etcd does not listen.
                return await connection.ConnectAsync(OwnAddress, port, cancellationToken);
            }
            catch (EtcdSshException e) when (e.Id != EtcdError.SshConnectionLost)
            {
                // etcd may listen on another address, or the member may have moved.
            }
        }

        return await connection.ConnectAsync(address, port, cancellationToken);
    }

    private Task<ISshTransport> LogInAsync()
    {
        return _login ??= ConnectAsync(host!.ToString());

        async Task<ISshTransport> ConnectAsync(string name)
        {
            if (route.Rejections.TryGetValue(name, out var last) && Stopwatch.GetElapsedTime(last.At) < RejectionPause)
            {
                throw last.Error;
            }

            try
            {
                return await route.Connector!.ConnectAsync(host!, _closing.Token);
            }
            catch (EtcdHaException e) when (e is EtcdSshAuthenticationException or EtcdSshHostKeyException)
            {
                route.Rejections[name] = (e, Stopwatch.GetTimestamp());
                throw;
            }
        }
    }

    // One way to the port. Disposing of it cancels the attempt, and closes a connection that was not taken.
    private sealed class Attempt<T>(
        Uri url, Func<EtcdEndpoint, CancellationToken, Task<T>> open, EtcdEndpoint.Dialer dial, CancellationToken limit) : IAsyncDisposable
    {
        private readonly CancellationTokenSource _stop = CancellationTokenSource.CreateLinkedTokenSource(limit);
        private Task<T>? _result;
        private bool _isTaken;

        public bool HasStarted => _result is not null;

        public bool IsConnected { get; private set; }

        /// <summary>A member that refuses the client certificate has answered too.</summary>
        public bool HasAnswer => _result?.IsCompletedSuccessfully == true || Error is EtcdConnectionException { IsClientRefused: true };

        public bool HasFailed => Error is not null && !HasAnswer;

        public bool HasReachedPort => IsConnected || IsRefused;

        public bool IsRefused => Error is EtcdConnectionException { IsRefused: true };

        public bool IsForbidden => Error is EtcdConnectionException { IsTunnelForbidden: true };

        private Exception? Error => _result?.Exception?.InnerException;

        private Task<T> Result => _result ??= open(new(url, DialAsync), _stop.Token);

        /// <summary>Starts the attempt if necessary, and waits for its end. Never throws.</summary>
        public async Task RunAsync(TimeSpan? wait = null)
            => await ((Task)Result.WaitAsync(wait ?? Timeout.InfiniteTimeSpan)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        public Task<T> TakeAsync()
        {
            _isTaken = true;
            return Result;
        }

        public async ValueTask DisposeAsync()
        {
            if (HasStarted && !_isTaken)
            {
                await _stop.CancelAsync();
                await RunAsync();
                if (Result.IsCompletedSuccessfully && await Result is IDisposable connection)
                {
                    connection.Dispose();
                }
            }

            _stop.Dispose();
        }

        private async Task<Stream> DialAsync(string host, int port, CancellationToken cancellationToken)
        {
            Stream stream = await dial(host, port, cancellationToken);
            IsConnected = true;
            return stream;
        }
    }
}
