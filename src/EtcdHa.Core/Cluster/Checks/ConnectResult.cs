namespace EtcdHa.Core.Cluster.Checks;

/// <summary>The result of a TCP connection from a host, in the order of how far it got.</summary>
internal enum ConnectResult
{
    Unknown,

    /// <summary>No machine has answered.</summary>
    Failed,
    Refused,
    Accepted,
}
