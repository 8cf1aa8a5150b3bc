using System.Net.Sockets;
using EtcdHa.Core.Transport.Ssh.Jump;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>
/// An endpoint is unreachable or fails TLS verification. The message is one line, and becomes the error of its health check.
/// </summary>
internal sealed class EtcdConnectionException(string reason, Exception? innerException = null)
    : Exception(reason, innerException)
{
    /// <summary>Null if TLS did not cause the failure, or if the client rejected the server's certificate.</summary>
    public TlsFailure? Tls { get; init; }

    public bool IsClientRefused => Tls is TlsFailure.CertificateRefused or TlsFailure.ClosedAfterCertificate;

    /// <summary>Whether the client has rejected the server's certificate.</summary>
    public bool IsServerRejected { get; init; }

    /// <summary>What was in progress when the time ran out, such as "TLS handshake"; null if the failure is no timeout.</summary>
    public string? TimedOutAt { get; private init; }

    /// <summary>Whether nothing listens on the port, or a firewall says so.</summary>
    public bool IsRefused => GetBaseException()
        is SocketException { SocketErrorCode: SocketError.ConnectionRefused } or SshChannelRefusedException { IsPortClosed: true };

    public bool IsTunnelForbidden => InnerException is EtcdSshException { Id: EtcdError.SshJumpForwardingRefused };

    /// <summary>Whether the TCP connection has failed without any sign of the host, such as a refusal.</summary>
    public bool IsSilent => Tls is null && !IsRefused
        && InnerException is OperationCanceledException or EtcdSshException { Id: EtcdError.SshUnreachableFromJumpHost };

    private string Note { get; init; } = "";

    public static EtcdConnectionException TimedOut(string stage, Exception? cause, TlsFailure? tls = null)
        => new($"no answer in time ({stage})", cause) { TimedOutAt = stage, Tls = tls };

    /// <summary>Returns the message, with the time that the caller has allowed if the failure is a timeout.</summary>
    public string Describe(TimeSpan timeout) => TimedOutAt is null ? Message : $"{ConnectionFault.NoAnswer(timeout)} ({TimedOutAt}){Note}";

    public EtcdConnectionException Noting(string text)
        => new($"{Message.TrimEnd('.')}; {text}", InnerException) { Tls = Tls, TimedOutAt = TimedOutAt, Note = $"; {text}" };
}
