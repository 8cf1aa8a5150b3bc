using System.Diagnostics;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Commands;
using EtcdHa.Core.Transport.Ssh.Jump;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.Connections;

/// <summary>
/// The connector of one command, for which a dead host costs one wait. A host that the command needs gets the whole connect timeout. Any
/// other host gets it only if it shows a sign of life.
/// </summary>
internal sealed class SilentHosts(ISshConnector connector) : ISshConnector, IDisposable
{
    public static readonly TimeSpan DefaultLimit = TimeSpan.FromSeconds(10);

    // A failure that comes sooner costs nothing to repeat.
    private static readonly TimeSpan SlowFailure = TimeSpan.FromSeconds(1);

    /// <summary>Has the SSH ports, and the etcd ports that the command's route adds.</summary>
    public SilentPorts Ports { get; } = new();

    // One ProxyCommand line can lead to different hosts of the same HostName, with %n.
    public static string PortOf(ResolvedSshTarget target)
        => target.ProxyCommand is null ? target.ToPath() : $"{target.ToPath()} for {target.Name}";

    /// <summary>Checks whether a connection has failed without any sign of sshd.</summary>
    public static bool IsUnreachable(EtcdHaException error) => error is EtcdSshException
    {
        Id: EtcdError.SshNoAnswer or EtcdError.SshConnectTimeout or EtcdError.SshHostUnreachable or EtcdError.SshUnreachableFromJumpHost
            or EtcdError.SshProxyCommandFailed,
        IsLoginSlow: false,
    };

    /// <summary>Waits for the whole connect timeout, unless the host is already known to be silent.</summary>
    public async Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
    {
        ThrowIfSilent(target);
        long start = Stopwatch.GetTimestamp();
        try
        {
            return await connector.ConnectAsync(target, cancellationToken);
        }
        catch (EtcdSshException e) when (IsUnreachable(e) && Stopwatch.GetElapsedTime(start) > SlowFailure)
        {
            // The attempt that has failed began while the host was still down.
            if (Ports.TakeReturn(PortOf(target)))
            {
                return await ConnectAsync(target, cancellationToken);
            }

            // The kernel of a frozen host accepts connections, so after a timeout only sshd's greeting shows that the host is back.
            bool needsGreeting = e.Id == EtcdError.SshConnectTimeout;

            // A proxy may log in to a gateway each time. That takes longer than a TCP connection, and must not be repeated as often.
            TimeSpan? probeTime = target.ProxyCommand is null ? null : DefaultLimit;
            Ports.Add(PortOf(target), e, token => ProbeAsync(target, needsGreeting, token), probeTime);
            throw;
        }
    }

    public TimeSpan SilenceOf(ResolvedSshTarget target) => connector.SilenceOf(target);

    /// <summary>Returns a connector that treats every host like <see cref="UnlessSilentAsync"/>.</summary>
    public ISshConnector ForOptionalHosts(TimeSpan? limit = null) => new OptionalHosts(this, limit);

    /// <summary>Waits for a connection to a host that the command can do without.</summary>
    /// <param name="connect">Connects through this connector.</param>
    /// <param name="limit">How long the host may be silent. By default, it grows with a connect timeout above 30 s.</param>
    /// <exception cref="EtcdSshException"><c>SshNoAnswer</c>, or the error of <paramref name="connect"/>.</exception>
    public async Task<T> UnlessSilentAsync<T>(
        ResolvedSshTarget target, Func<CancellationToken, Task<T>> connect, TimeSpan? limit, CancellationToken cancellationToken)
    {
        ThrowIfSilent(target);
        TimeSpan time = limit ?? (target.ConnectTimeout / 3 > DefaultLimit ? target.ConnectTimeout / 3 : DefaultLimit);
        using var wait = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<T> connecting = connect(wait.Token);
        if (!await IsSilentAsync(target, connecting, time, cancellationToken))
        {
            return await connecting;
        }

        await wait.CancelAsync();
        await ((Task)connecting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (connecting.IsCompletedSuccessfully)
        {
            return await connecting;
        }

        var error = new EtcdSshException(EtcdError.SshNoAnswer, NameOfSilent(target), Math.Round(time.TotalSeconds, 1))
        {
            Subject = target.ToString(),
        };
        Ports.Add(PortOf(target), error, token => ProbeAsync(target, needsGreeting: false, token));
        throw error;
    }

    public void Dispose() => Ports.Dispose();

    private string NameOfSilent(ResolvedSshTarget target)
    {
        ResolvedSshTarget? hop = target.JumpHosts.Count > 0 ? SshJumps.LastHopOf(target) : null;
        return hop is not null && SilenceOf(hop) > TimeSpan.Zero ? $"Jump host {hop.ToPath()}" : target.ToString();
    }

    private void ThrowIfSilent(ResolvedSshTarget target)
    {
        if (Ports.ErrorOf(PortOf(target)) is { } error)
        {
            throw error;
        }
    }

    // The login shows only whether sshd has greeted. A plain connection shows whether the host is dead or overloaded. It is opened late
    // and only once, because sshd and fail2ban count a connection without a login against the client.
    private async Task<bool> IsSilentAsync(ResolvedSshTarget target, Task connecting, TimeSpan limit, CancellationToken cancellationToken)
    {
        TimeSpan beforeProbe = limit > 2 * SilentPorts.ProbeTime ? limit - SilentPorts.ProbeTime : limit / 2;
        for (TimeSpan silence = SilenceOf(target); silence < beforeProbe && !connecting.IsCompleted; silence = SilenceOf(target))
        {
            // An attempt may begin during the wait, so the silence is measured at least once a second.
            TimeSpan pause = TimeSpan.FromSeconds(Math.Min(1, (beforeProbe - silence).TotalSeconds));
            await connecting.WaitAsync(pause, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (connecting.IsCompleted)
        {
            return false;
        }

        bool answers = await Ports.AnswersAsync(token => ProbeAsync(target, needsGreeting: false, token), cancellationToken);
        return !answers && SilenceOf(target) > TimeSpan.Zero;
    }

    // A jump host cannot be made to give up an attempt, and repeated attempts would all arrive when the host returns. So its attempt has
    // no time limit. The same goes for the gateway of a proxy.
    private async Task<bool> ProbeAsync(ResolvedSshTarget target, bool needsGreeting, CancellationToken cancellationToken)
    {
        if (target.IsDirect)
        {
            return await SilentPorts.ConnectsAsync(target.HostName, target.Port, AwaitGreetingAsync, cancellationToken);
        }

        try
        {
            if (target.ProxyCommand is not null)
            {
                await ProxyCommandStream.AwaitGreetingAsync(target, cancellationToken);
                return true;
            }

            await using ISshTransport hop = await ConnectAsync(SshJumps.LastHopOf(target), cancellationToken);
            await using Stream host = await hop.ConnectAsync(target.HostName, target.Port, cancellationToken);
            await AwaitGreetingAsync(host);
            return true;
        }
        catch (Exception e) when (e is EtcdSshAuthenticationException or EtcdSshHostKeyException)
        {
            // Repeating a rejected login could lock the account. The next caller gets that error itself.
            return true;
        }
        catch (Exception e) when (e is EtcdHaException or IOException or OperationCanceledException or ObjectDisposedException)
        {
            return false;
        }

        async Task AwaitGreetingAsync(Stream host)
        {
            if (needsGreeting)
            {
                await host.ReadAtLeastAsync(new byte[1], 1, throwOnEndOfStream: false, cancellationToken);
            }
        }
    }

    private sealed class OptionalHosts(SilentHosts hosts, TimeSpan? limit) : ISshConnector
    {
        public Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
            => hosts.UnlessSilentAsync(target, token => hosts.ConnectAsync(target, token), limit, cancellationToken);

        public TimeSpan SilenceOf(ResolvedSshTarget target) => hosts.SilenceOf(target);
    }
}
