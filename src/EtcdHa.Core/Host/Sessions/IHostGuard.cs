namespace EtcdHa.Core.Host.Sessions;

/// <summary>
/// Keeps a command from working on a host of another cluster. The checks run before a host is used, and again when the hosts are locked.
/// </summary>
internal interface IHostGuard
{
    /// <summary>Returns the error for a host that belongs to another cluster; null for any other host.</summary>
    EtcdHostException? RefusalOf(string hostName);

    /// <summary>Repeats the safety checks after the command has locked the hosts. Throws if the command must not continue.</summary>
    Task LockedAsync(CancellationToken cancellationToken);
}
