namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Stops and starts a member that another tool manages. Only the <see cref="QuorumGuard"/> may call these methods.</summary>
internal interface IMemberService
{
    /// <summary>Stops etcd, and waits until it has exited.</summary>
    Task StopAsync(CancellationToken cancellationToken);

    /// <summary>Reverses <see cref="StopAsync"/>. Does not wait for etcd.</summary>
    Task StartAsync(CancellationToken cancellationToken);
}
