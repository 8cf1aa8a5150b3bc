using System.Globalization;
using System.Net.Sockets;
using Org.BouncyCastle.Tls;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>Describes why a connection failed, in etcdctl's words where it has any, such as <c>connect: connection refused</c>.</summary>
internal static class ConnectionFault
{
    public static string NoAnswer(TimeSpan timeout)
        => string.Create(CultureInfo.InvariantCulture, $"no answer within {timeout.TotalSeconds:0.##} s");

    public static EtcdConnectionException FromLookup(Exception error, string host) => error switch
    {
        SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData } => new($"lookup {host}: no such host", error),
        SocketException socketError => new($"lookup {host}: {Words(socketError)}", error),
        _ => EtcdConnectionException.TimedOut($"looking up {host}", error),
    };

    /// <summary>Describes a failed TCP connection. The message of an SSH tunnel's error is kept.</summary>
    public static EtcdConnectionException FromDial(Exception error, string host, int port)
    {
        string address = host.Contains(':', StringComparison.Ordinal) ? $"[{host}]:{port}" : $"{host}:{port}";
        return error switch
        {
            SocketException socketError => new($"dial tcp {address}: connect: {Words(socketError)}", error),
            EtcdHaException => new(error.Message, error),
            _ => EtcdConnectionException.TimedOut($"connecting to {address}", error),
        };
    }

    /// <summary>Describes a TLS failure at any time before the server's first response.</summary>
    /// <param name="error">The exception of the stream, or null if the server closed the connection normally.</param>
    public static EtcdConnectionException FromTls(Exception? error, TlsStream stream)
    {
        TlsHandshake handshake = stream.Handshake;
        if (handshake.ServerFault is { } serverFault)
        {
            return new EtcdConnectionException(serverFault, error) { IsServerRejected = true };
        }

        TlsFailure failure = Classify(error, stream);
        if (failure == TlsFailure.TimedOut)
        {
            return EtcdConnectionException.TimedOut("TLS handshake", error, failure);
        }

        string alert = handshake.Alert is { } sent and not AlertDescription.close_notify
            ? $" ({AlertDescription.GetName(sent).Replace('_', ' ')})"
            : "";
        bool isRefusal = failure is TlsFailure.CertificateRefused or TlsFailure.ClosedAfterCertificate;
        string? fault = isRefusal && handshake.Credentials is { } client
            ? CertificateFault.FindInClient(client, DateTimeOffset.UtcNow)
            : null;
        bool isOldVersion = handshake.Alert == AlertDescription.protocol_version
            || error is TlsFatalAlert { AlertDescription: AlertDescription.protocol_version };
        string message = failure switch
        {
            _ when fault is not null => $"server refused the client certificate{alert}: the certificate {fault}",
            _ when isOldVersion => "server supports neither TLS 1.2 nor TLS 1.3",
            TlsFailure.NotTls => "server did not answer with TLS",
            TlsFailure.CertificateRefused when handshake.Credentials is null => $"server requires a client certificate{alert}",
            TlsFailure.CertificateRefused => $"server refused the client certificate{alert}",
            TlsFailure.ClosedAfterCertificate => "server closed the connection; it may have refused the client certificate",
            TlsFailure.OtherAlert => $"server aborted the TLS handshake{alert}",
            TlsFailure.Closed => "server closed the connection during the TLS handshake",
            _ => "TLS handshake failed: " + TerminalText.Line(error!.GetBaseException().Message.TrimEnd('.')),
        };
        return new EtcdConnectionException(message, error) { Tls = failure };
    }

    private static TlsFailure Classify(Exception? error, TlsStream stream)
    {
        bool hasAnswered = stream.Handshake.HasAnsweredCertificateRequest;
        TlsFailure closed = hasAnswered ? TlsFailure.ClosedAfterCertificate : TlsFailure.Closed;
        return stream.Handshake.Alert switch
        {
            _ when stream.IsNotTls => TlsFailure.NotTls,
            _ when error is OperationCanceledException => TlsFailure.TimedOut,
            (>= AlertDescription.bad_certificate and <= AlertDescription.certificate_unknown) or AlertDescription.unknown_ca
                or AlertDescription.access_denied or AlertDescription.certificate_required => TlsFailure.CertificateRefused,

            // TLS 1.2 has no alert for a missing certificate. Earlier in the handshake, this alert means no common cipher suite.
            AlertDescription.handshake_failure when hasAnswered => TlsFailure.CertificateRefused,

            // OpenSSL's and Go's alert for a signature that does not verify, as from another CA of the same name.
            AlertDescription.decrypt_error when hasAnswered => TlsFailure.CertificateRefused,
            AlertDescription.close_notify => closed,
            not null => TlsFailure.OtherAlert,
            _ when error is null || stream.IsDisconnected => closed,
            _ => TlsFailure.ProtocolError,
        };
    }

    private static string Words(SocketException error) => error.SocketErrorCode switch
    {
        SocketError.ConnectionRefused => "connection refused",
        SocketError.HostUnreachable or SocketError.HostDown => "no route to host",
        SocketError.NetworkUnreachable or SocketError.NetworkDown => "network is unreachable",
        SocketError.TimedOut => "connection timed out",
        SocketError.ConnectionReset or SocketError.ConnectionAborted => "connection reset by peer",
        SocketError.TryAgain => "temporary failure in name resolution",
        _ => error.Message.ReplaceLineEndings(" "),
    };
}
