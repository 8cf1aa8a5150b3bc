using System.Globalization;
using System.Net.Sockets;
using System.Security.Cryptography;
using EtcdHa.Core.Transport.Ssh.Commands;
using EtcdHa.Core.Transport.Ssh.Jump;
using EtcdHa.Core.Transport.Ssh.Login;
using EtcdHa.Core.Transport.Ssh.Target;
using Renci.SshNet;
using Renci.SshNet.Common;
using Renci.SshNet.Messages.Transport;

namespace EtcdHa.Core.Transport.Ssh.SshNet;

/// <summary>Converts SSH.NET and socket exceptions into errors that name the host and recommend an action.</summary>
internal static class SshErrors
{
    // sshd's disconnect message (auth.c, auth_maxtries_exceeded).
    private const string TooManyTries = "Too many authentication failures";

    /// <param name="login">The credentials that were tried; null if the connection was not meant to log in.</param>
    /// <param name="connection">Shows the offered algorithms and how far the handshake got.</param>
    /// <param name="proxy">Null without a ProxyCommand.</param>
    /// <param name="jumps">Opens a second connection to find out why the host closed the first.</param>
    public static async Task<Exception> ConnectingAsync(
        Exception cause, ResolvedSshTarget target, SshLogin? login, Exception? refusal, ConnectionInfo connection, SshJumps jumps,
        ProxyCommandStream? proxy, CancellationToken cancellationToken)
    {
        if (refusal is not null)
        {
            return refusal;
        }

        if (!IsCryptographyFailure(cause) && proxy?.Explain(cause) is { } failure)
        {
            return failure;
        }

        string subject = target.ToString();
        string endPoint = EndPoint(target);
        return cause switch
        {
            EtcdHaException => cause,
            _ when proxy is null && IsHangUp(cause, connection)
                => HungUp(cause, target, await jumps.ReadPreBannerTextAsync(target, cancellationToken)),
            SshAuthenticationException e when login is not null => LoginRefused(e, target, login),
            SshConnectionException e when e.Message.Contains(TooManyTries, StringComparison.OrdinalIgnoreCase) && login is not null
                => TooMany(e, subject, login),
            TimeoutException or SshOperationTimeoutException or SocketException { SocketErrorCode: SocketError.TimedOut }
                => ConnectTimeout(cause, target, isLoginSlow: connection.ServerVersion is not null),
            SocketException e when proxy is null
                => new EtcdSshException(e, EtcdError.SshHostUnreachable, endPoint, Clause(e.Message)) { Subject = subject },
            SshConnectionException { DisconnectReason: DisconnectReason.KeyExchangeFailed } when !IsUnverified(cause)
                => NoCommonAlgorithm(cause, target, connection),
            // SSH.NET throws KeyNotFoundException if the host key uses an algorithm that was not offered.
            KeyNotFoundException => NoCommonAlgorithm(cause, target, connection),
            _ when IsCryptographyFailure(cause)
                => new EtcdSshException(cause, EtcdError.SshCryptographyFailed, endPoint, Clause(cause.Message)) { Subject = subject },
            _ => new EtcdSshException(cause, EtcdError.SshConnectFailed, endPoint, Clause(cause.Message))
            {
                Subject = subject,
                Remark = proxy?.Remark(),
            },
        };
    }

    /// <summary>
    /// Whether SSH.NET rejected the host key because of an invalid signature, invalid certificate dates, or an untrusted key.
    /// </summary>
    public static bool IsUnverified(Exception cause) =>
        cause is SshConnectionException { Message: "Host key could not be verified." };

    private static bool IsCryptographyFailure(Exception cause) => cause is PlatformNotSupportedException or CryptographicException
        || (cause.InnerException is { } inner && IsCryptographyFailure(inner));

    // sshd sends "Not allowed at this time" to the clients that PerSourcePenalties blocks (sshd.c).
    public static EtcdSshException HungUp(Exception? cause, ResolvedSshTarget target, string serverText)
    {
        EtcdError id = serverText.Contains("Not allowed at this time", StringComparison.OrdinalIgnoreCase)
            ? EtcdError.SshRateLimited
            : EtcdError.SshConnectionClosed;
        return new(cause, id, EndPoint(target), serverText) { Subject = target.ToString() };
    }

    // Whether the host closed the connection before sending its SSH banner.
    private static bool IsHangUp(Exception cause, ConnectionInfo connection) => connection.ServerVersion is null && cause is
        SocketException { SocketErrorCode: SocketError.ConnectionReset or SocketError.ConnectionAborted }
        or SshConnectionException { DisconnectReason: DisconnectReason.ConnectionLost };

    public static EtcdSshException ConnectionLost(Exception? cause, ResolvedSshTarget target, ProxyCommandStream? proxy = null) =>
        new(cause, EtcdError.SshConnectionLost, target.ToString()) { Subject = target.ToString(), Remark = proxy?.Remark() };

    /// <param name="what">The exit code of the proxy, or that it closed its output, and what it wrote.</param>
    public static EtcdSshException ProxyFailed(Exception? cause, ResolvedSshTarget target, string what)
    {
        string source = target.ProxyCommand!.Source;
        string subject = target.ToString();

        // ssh -W was rejected by its bastion (sshconnect2.c). As at a jump host, repeating that login could lock the account.
        if (what.Contains("Permission denied (", StringComparison.Ordinal) || what.Contains(TooManyTries, StringComparison.Ordinal))
        {
            return new EtcdSshAuthenticationException(cause, EtcdError.SshProxyLoginFailed, source, what) { Subject = subject };
        }

        return new(cause, EtcdError.SshProxyCommandFailed, EndPoint(target), source, what) { Subject = subject };
    }

    /// <param name="output">What the proxy has written; may be empty.</param>
    public static EtcdSshException ProxySilent(Exception? cause, ResolvedSshTarget target, string output) =>
        new(cause, EtcdError.SshConnectTimeout, EndPoint(target), target.ConnectTimeout.TotalSeconds)
        {
            Subject = target.ToString(),
            IsProxySilent = true,
            Remark = $"Either the host or the {target.ProxyCommand} does not answer."
                + (output.Length > 0 ? $" The proxy wrote: {output}." : ""),
        };

    /// <summary>The server refused to forward a TCP connection, or could not reach its destination.</summary>
    public static EtcdSshException NotConnected(SshChannelRefusedException cause, string host, int port, ResolvedSshTarget through)
    {
        EtcdError id = cause.Reason switch
        {
            SshChannelRefusedException.Prohibited or SshChannelRefusedException.UnknownType => EtcdError.SshJumpForwardingRefused,
            SshChannelRefusedException.ConnectFailed => EtcdError.SshUnreachableFromJumpHost,
            _ => EtcdError.SshJumpChannelRefused,
        };
        string endPoint = EndPoint(host, port);
        string reason = cause.Message.Length > 0 ? Clause(cause.Message) : cause.Reason.ToString(CultureInfo.InvariantCulture);
        return new EtcdSshException(cause, id, endPoint, through.ToString(), reason) { Subject = endPoint };
    }

    private static EtcdSshException NoCommonAlgorithm(Exception cause, ResolvedSshTarget target, ConnectionInfo connection) =>
        new(cause, EtcdError.SshNoCommonAlgorithm, EndPoint(target), Clause(cause.Message),
            SshAlgorithms.Offered(connection, cause.Message))
        {
            Subject = target.ToString(),
        };

    public static EtcdSshException ConnectTimeout(Exception cause, ResolvedSshTarget target, bool isLoginSlow = false) =>
        new(cause, EtcdError.SshConnectTimeout, EndPoint(target), target.ConnectTimeout.TotalSeconds)
        {
            Subject = target.ToString(),
            IsLoginSlow = isLoginSlow,
        };

    private static EtcdSshAuthenticationException LoginRefused(SshAuthenticationException cause, ResolvedSshTarget target, SshLogin login)
    {
        // If the host offers no known method, SSH.NET's message lists the host's methods in parentheses.
        int open = cause.Message.IndexOf('(', StringComparison.Ordinal);
        int close = cause.Message.LastIndexOf(')');
        string offered = Clause(login.Offered ?? (open >= 0 && close > open ? cause.Message[(open + 1)..close] : "nothing"));
        return new SshLoginRefusal(cause, target, login, offered).ToError();
    }

    private static EtcdSshAuthenticationException TooMany(Exception cause, string subject, SshLogin login) =>
        new(cause, EtcdError.SshTooManyAuthenticationFailures, subject, List(login.Tried), List(login.Untried), Skipped(login))
        {
            Subject = subject,
        };

    public static string List(IReadOnlyList<string> descriptions) => descriptions.Count > 0 ? string.Join("; ", descriptions) : "nothing";

    public static string Skipped(SshLogin login) => string.Concat(login.Skipped.Select(reason => " " + reason.Message));

    private static string EndPoint(string host, int port) =>
        string.Create(CultureInfo.InvariantCulture, $"{(host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host)}:{port}");

    private static string EndPoint(ResolvedSshTarget target) => EndPoint(target.HostName, target.Port);

    /// <summary>Returns text from a server, a file or an agent as a part of a sentence.</summary>
    public static string Clause(string message) => TerminalText.Line(message).TrimEnd('.');
}
