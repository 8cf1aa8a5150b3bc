namespace EtcdHa.Core.Host;

/// <summary>
/// Safety checks that keep a cmdlet from working on a host that belongs to another cluster. The checks run when the cmdlet uses its SSH
/// sessions to the hosts, and again after the cmdlet has locked the hosts.
/// </summary>
internal interface IHostGuard
{
    /// <summary>Returns the error for a host that belongs to another cluster; null for any other host.</summary>
    EtcdHostException? RefusalOf(string hostName);

    /// <summary>Repeats the safety checks after the command has locked the hosts. Throws if the command must not continue.</summary>
    Task LockedAsync(CancellationToken cancellationToken);
}
