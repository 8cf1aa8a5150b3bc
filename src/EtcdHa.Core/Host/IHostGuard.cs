namespace EtcdHa.Core.Host;

/// <summary>
/// Safety checks that keep a cmdlet from working on a host that belongs to another etcd cluster. The checks run before the cmdlet works on
/// a host over SSH. They run again after the cmdlet has locked the hosts.
/// </summary>
internal interface IHostGuard
{
    /// <summary>Returns the error for a host that belongs to another cluster; null for any other host.</summary>
    EtcdHostException? RefusalOf(string hostName);

    /// <summary>Repeats the safety checks after the command has locked the hosts. Throws if the command must not continue.</summary>
    Task LockedAsync(CancellationToken cancellationToken);
}
