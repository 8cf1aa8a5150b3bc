using System.Net.Sockets;
using System.Text;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Commands;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.Jump;

/// <summary>
/// Connects to hosts through jump hosts. A jump host is connected like any other host, and all hosts behind it share that connection. The
/// rest of this folder forwards the TCP connections that this needs.
/// </summary>
internal sealed class SshJumps(ISshConnector hops)
{
    private const int MaximumPreBannerLength = 1024;
    private static readonly TimeSpan PreBannerTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Returns the jump host that connects to the target, with the jump hosts that lead to it.</summary>
    public static ResolvedSshTarget LastHopOf(ResolvedSshTarget target)
        => target.JumpHosts[^1] with { JumpHosts = [.. target.JumpHosts.SkipLast(1)] };

    /// <inheritdoc cref="ISshConnector.SilenceOf"/>
    public TimeSpan SilenceOfLastHop(ResolvedSshTarget target) => hops.SilenceOf(LastHopOf(target));

    /// <param name="forwarding">Called when the last jump host starts to connect to the target.</param>
    /// <returns>The route, which the caller must dispose of; null if the host has no jump host and no ProxyCommand.</returns>
    /// <exception cref="EtcdSshException">Connecting to the last jump host failed, or that jump host cannot reach the target.</exception>
    public async Task<SshRoute?> OpenAsync(ResolvedSshTarget target, CancellationToken cancellationToken, Action? forwarding = null)
    {
        if (target.ProxyCommand is not null)
        {
            return new SshRoute(null, await ProxyCommandStream.StartAsync(target, cancellationToken));
        }

        if (target.JumpHosts.Count == 0)
        {
            return null;
        }

        ISshTransport hop = await HopAsync(target, cancellationToken);
        forwarding?.Invoke();
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(target.ConnectTimeout);
        try
        {
            return new SshRoute(hop, await hop.ConnectAsync(target.HostName, target.Port, limit.Token));
        }
        catch (Exception e)
        {
            await hop.DisposeAsync();
            if (e is OperationCanceledException && !cancellationToken.IsCancellationRequested)
            {
                throw SshErrors.ConnectTimeout(e, target);
            }

            throw;
        }
    }

    /// <summary>
    /// Finds out why a host closed the connection before its banner. sshd or TCP wrappers may send the reason as text (RFC 4253, 4.2),
    /// which SSH.NET discards, so this opens a second, plain connection. sshd does not penalize a connection that it closes itself before
    /// the banner (PerSourcePenalties).
    /// </summary>
    /// <returns>The text as one line; "no message" if the host sends nothing, or a normal banner this time.</returns>
    public async Task<string> ReadPreBannerTextAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(PreBannerTimeout);
        byte[] received = new byte[MaximumPreBannerLength];
        int length = 0;
        try
        {
            using TcpClient direct = new();
            await using ISshTransport? hop = target.JumpHosts.Count > 0 ? await HopAsync(target, limit.Token) : null;
            if (hop is null)
            {
                await direct.ConnectAsync(target.HostName, target.Port, limit.Token);
            }

            await using Stream host = hop is null ? direct.GetStream() : await hop.ConnectAsync(target.HostName, target.Port, limit.Token);
            for (int read = 1; read > 0 && !IsSsh(received.AsSpan(0, length)); length += read)
            {
                read = await host.ReadAsync(received.AsMemory(length), limit.Token);
            }
        }
        catch (Exception e) when (e is IOException or SocketException or EtcdSshException or OperationCanceledException)
        {
            // Unless the caller cancelled, use the text that was received so far.
            cancellationToken.ThrowIfCancellationRequested();
        }

        string preBannerText = IsSsh(received.AsSpan(0, length)) ? "" : SshErrors.Clause(Encoding.UTF8.GetString(received, 0, length));
        return preBannerText.Length > 0 ? preBannerText : "no message";
    }

    private static bool IsSsh(ReadOnlySpan<byte> received) => received.StartsWith("SSH-"u8) || received.IndexOf("\nSSH-"u8) >= 0;

    private Task<ISshTransport> HopAsync(ResolvedSshTarget target, CancellationToken cancellationToken) =>
        hops.ConnectAsync(LastHopOf(target), cancellationToken);
}
