namespace EtcdHa.Core.Host;

/// <summary>Applies what the cluster guard found to every connection of a command.</summary>
internal interface IHostGuard
{
    /// <summary>Returns the error for a host that belongs to another cluster; null for any other host.</summary>
    EtcdHostException? RefusalOf(string hostName);

    /// <summary>Called when the command has taken the hosts' locks. An exception refuses the command.</summary>
    Task LockedAsync(CancellationToken cancellationToken);
}
