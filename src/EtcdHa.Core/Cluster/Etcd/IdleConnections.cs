namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>
/// Keeps the last direct connection to each member for the requests that directly follow, because a TLS handshake takes longer than most
/// requests. A health check never takes one: it must show that a new client can connect.
/// </summary>
internal sealed class IdleConnections : IDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(Uri Url, EtcdClientCredentials Credentials), EtcdConnection> _idle = [];

    /// <summary>Returns null if no connection is idle.</summary>
    public EtcdConnection? Take(EtcdEndpoint endpoint, EtcdClientCredentials credentials)
    {
        lock (_lock)
        {
            return _idle.Remove((endpoint.ClientUrl, credentials), out EtcdConnection? connection) ? connection : null;
        }
    }

    public void Keep(EtcdEndpoint endpoint, EtcdClientCredentials credentials, EtcdConnection connection)
    {
        lock (_lock)
        {
            Take(endpoint, credentials)?.Dispose();
            _idle[(endpoint.ClientUrl, credentials)] = connection;
        }
    }

    public void Dispose()
    {
        foreach (EtcdConnection connection in _idle.Values)
        {
            connection.Dispose();
        }
    }
}
