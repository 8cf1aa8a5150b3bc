namespace EtcdHa.Core.Host;

/// <summary>
/// The safety checks that run when a command uses its SSH sessions. The checks block hosts that belong to another cluster. They run again
/// after the command has locked the hosts.
/// </summary>
internal interface IHostGuard
{
    /// <summary>Returns the error for a host that belongs to another cluster; null for any other host.</summary>
    EtcdHostException? RefusalOf(string hostName);

    /// <summary>Repeats the safety checks after the command has locked the hosts. Throws if the command must not continue.</summary>
    Task LockedAsync(CancellationToken cancellationToken);
}
