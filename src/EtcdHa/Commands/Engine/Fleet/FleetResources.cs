using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Commands;

/// <summary>Finds what the clusters of a pipeline have in common, so that one cluster never runs into the lock of another.</summary>
internal static class FleetResources
{
    /// <summary>Returns a name for each cluster. Clusters that have the same name also get their file or first address.</summary>
    public static string[] Names(IReadOnlyList<FleetCluster> clusters)
    {
        ILookup<string, FleetCluster> byName = clusters.ToLookup(cluster => cluster.Topology.ToString());
        return
        [
            .. clusters.Select(cluster => cluster.Topology).Select(topology => byName[topology.ToString()].Count() == 1
                ? topology.ToString()
                : $"{topology} ({topology.Path ?? topology.Members[0].Address})"),
        ];
    }

    /// <summary>Creates the cluster's place in the schedule.</summary>
    public static FleetSchedule.Turn TurnOf(FleetCluster cluster, string name, SshTargetResolver targets, bool isChanged)
    {
        EtcdTopology topology = cluster.Topology;

        // Ignore case, as host names and the file systems of Windows and macOS do. A false match only makes a cluster wait.
        HashSet<string> resources = new(StringComparer.OrdinalIgnoreCase);
        HashSet<string> addresses = new(StringComparer.OrdinalIgnoreCase);
        if (!isChanged)
        {
            // A command that changes nothing takes no locks.
            return new(name, resources, addresses);
        }

        resources.UnionWith([cluster.StagingPath, topology.Path ?? cluster.StagingPath]);
        foreach (EtcdMember member in topology.Members)
        {
            ResolvedSshTarget? target = TryResolve(() => targets.Resolve(member, topology));
            if (target is not null)
            {
                resources.Add(Endpoint(target));
            }

            // Two topologies can reach one host under different SSH names. The member's address reveals that. The address is weaker
            // evidence, because separate networks reuse addresses, so a shared address does not delay the inspection.
            addresses.Add($"{Route(target)}/{member.Address}");
        }

        resources.UnionWith(topology.ControlPlaneHosts()
            .Select(host => TryResolve(() => targets.Resolve(host, topology))).OfType<ResolvedSshTarget>().Select(Endpoint));
        return new(name, resources, addresses);
    }

    private static string Endpoint(ResolvedSshTarget target) => $"{Route(target)}/{target.HostName}:{target.Port}";

    private static string Route(ResolvedSshTarget? target)
        => string.Join('/', (target?.JumpHosts ?? []).Select(hop => $"{hop.HostName}:{hop.Port}"));

    private static ResolvedSshTarget? TryResolve(Func<ResolvedSshTarget> resolve)
    {
        try
        {
            return resolve();
        }
        catch (EtcdHaException)
        {
            // The cmdlet reports invalid SSH settings when it connects to the host.
            return null;
        }
    }
}
