namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>
/// An endpoint is unreachable or failed TLS verification. The message is one line, and becomes the error of the health result.
/// </summary>
internal sealed class EtcdConnectionException(string reason, Exception? innerException = null)
    : Exception(reason, innerException);
