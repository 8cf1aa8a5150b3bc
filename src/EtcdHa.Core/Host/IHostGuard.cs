namespace EtcdHa.Core.Host;

/// <summary>
/// Connects a command's SSH sessions to its safety checks: blocks hosts that belong to another cluster, and repeats the checks once the
/// hosts are locked.
/// </summary>
internal interface IHostGuard
{
    /// <summary>Returns the error for a host that belongs to another cluster; null for any other host.</summary>
    EtcdHostException? RefusalOf(string hostName);

    /// <summary>Called when the command has taken the hosts' locks. An exception refuses the command.</summary>
    Task LockedAsync(CancellationToken cancellationToken);
}
