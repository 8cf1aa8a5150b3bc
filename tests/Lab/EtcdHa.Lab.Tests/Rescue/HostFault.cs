using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Rescue;

/// <summary>A fault outside etcd's data. The scripts run as root on each broken host.</summary>
/// <param name="Script">Injects the fault.</param>
internal sealed record HostFault(string Script)
{
    /// <summary>Whether etcd is stopped during the script, as during a reboot.</summary>
    public bool StopsEtcd { get; init; }

    /// <summary>What clients do afterwards. See <see cref="MemberData.Ctl"/>.</summary>
    public string? Requests { get; init; }

    /// <summary>An nftables match for packets that the network between the hosts drops. The operator can remove that rule.</summary>
    public string? DroppedBetweenHosts { get; init; }

    /// <summary>What the operator does if the step's text contains the words, and no printed command could do it.</summary>
    public (string Words, string Script)? ByHand { get; init; }

    /// <summary>Removes what the lab's reset would leave.</summary>
    public string CleanUp { get; init; } = ":";

    /// <summary>Returns an object that cleans up.</summary>
    public IDisposable Inject(RescueCluster cluster, IReadOnlyList<LabHost> hosts)
    {
        if (StopsEtcd)
        {
            cluster.WhileStopped(hosts, Script);
        }
        else
        {
            Parallel.ForEach(hosts, host => host.Root(Script));
        }

        if (Requests is not null)
        {
            hosts[0].Ctl(Requests);
        }

        return new InjectedFault(() => Parallel.ForEach(hosts, host => host.TryRoot(CleanUp)));
    }
}
