using System.ComponentModel;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>Describes why a connection failed, in etcdctl's words where it has any, such as <c>connect: connection refused</c>.</summary>
internal static partial class ConnectionFault
{
    /// <summary>The error message that etcdctl prints for any timeout.</summary>
    public const string TooLate = "context deadline exceeded";

    public static string OfLookup(Exception error, string host) => error switch
    {
        SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData } => $"lookup {host}: no such host",
        SocketException socketError => $"lookup {host}: {Words(socketError)}",
        _ => $"{TooLate} (looking up {host})",
    };

    /// <summary>Describes a failed TCP connection. The error of an SSH tunnel is returned unchanged.</summary>
    public static string OfDial(Exception error, string host, int port)
    {
        string address = host.Contains(':', StringComparison.Ordinal) ? $"[{host}]:{port}" : $"{host}:{port}";
        return error switch
        {
            SocketException socketError => $"dial tcp {address}: connect: {Words(socketError)}",
            EtcdHaException => error.Message,
            _ => $"{TooLate} (connecting to {address})",
        };
    }

    /// <summary>The exceptions that a failed TLS handshake can throw. They differ between operating systems.</summary>
    public static bool IsTlsError(Exception error) => error is IOException or AuthenticationException or OperationCanceledException
        or Win32Exception or CryptographicException or NotSupportedException;

    /// <summary>Describes a TLS failure at any time before the server's first response.</summary>
    /// <param name="error">The exception of the TLS library, or null if the server closed the connection normally.</param>
    /// <param name="credentials">The credentials that the client presented, or null if it presented none.</param>
    public static EtcdConnectionException OfTls(
        Exception? error, TlsRecordStream records, EtcdClientCredentials? credentials, DateTimeOffset now)
    {
        TlsFailure failure = Classify(error, records);
        string alert = records.Alert is { } sent and not TlsAlert.CloseNotify
            ? $" ({WordStart().Replace(sent.ToString(), " ").ToLowerInvariant()})"
            : "";
        bool isRefusal = failure is TlsFailure.CertificateRefused or TlsFailure.ClosedAfterCertificate;
        string? fault = isRefusal && credentials is not null ? CertificateFault.OfClient(credentials, now) : null;
        string message = failure switch
        {
            _ when fault is not null => $"server refused the client certificate{alert}: the certificate {fault}",
            TlsFailure.TimedOut => $"{TooLate} (TLS handshake)",
            TlsFailure.NotTls => "server did not answer with TLS",
            TlsFailure.CertificateRefused when credentials is null => $"server requires a client certificate{alert}",
            TlsFailure.CertificateRefused => $"server refused the client certificate{alert}",
            TlsFailure.ClosedAfterCertificate => "server closed the connection; it may have refused the client certificate",
            TlsFailure.OtherAlert when records.Alert == TlsAlert.ProtocolVersion
                => "server and this computer have no TLS version in common; check etcd's tls-min-version",
            TlsFailure.OtherAlert => $"server aborted the TLS handshake{alert}",
            TlsFailure.Closed => "server closed the connection during the TLS handshake",
            _ => "TLS handshake failed: " + RemoteText.Clean(error!.GetBaseException().Message.ReplaceLineEndings(" ").TrimEnd('.')),
        };
        return new EtcdConnectionException(message, error) { Tls = failure };
    }

    private static TlsFailure Classify(Exception? error, TlsRecordStream records) => records switch
    {
        { IsNotTls: true } => TlsFailure.NotTls,
        _ when error is OperationCanceledException => TlsFailure.TimedOut,
        { Alert: (>= TlsAlert.BadCertificate and <= TlsAlert.CertificateUnknown) or TlsAlert.UnknownCa or TlsAlert.AccessDenied }
            or { Alert: TlsAlert.CertificateRequired } => TlsFailure.CertificateRefused,

        // TLS 1.2 has no separate alert for a missing certificate. Before the client has answered the ServerHello, handshake_failure means
        // that there is no common cipher suite. Afterwards, it means that the client certificate is missing or was refused.
        { Alert: TlsAlert.HandshakeFailure, HasClientAnswered: true } => TlsFailure.CertificateRefused,
        { Alert: not (null or TlsAlert.CloseNotify) } => TlsFailure.OtherAlert,

        // An encrypted alert cannot be read. Assume that the client certificate was refused, because the server has nothing else to check
        // at that point.
        { EndsWithEncryptedAlert: true, HasClientAnswered: true } when error is not null => TlsFailure.CertificateRefused,
        _ when error is null || records.IsClosed || records.Alert == TlsAlert.CloseNotify
            => records.HasClientAnswered ? TlsFailure.ClosedAfterCertificate : TlsFailure.Closed,
        _ => TlsFailure.Local,
    };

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

    [GeneratedRegex("(?<=[a-z])(?=[A-Z])", RegexOptions.CultureInvariant)]
    private static partial Regex WordStart();
}
