using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Spec.Topology;

/// <summary>Rules of the URLs that extra arguments have etcd listen on, beside its clients' and peers'.</summary>
internal static class ListenerRules
{
    /// <param name="topology">With the extra arguments the members have.</param>
    /// <param name="members">Those that have them.</param>
    public static void Check(EtcdTopology topology, IReadOnlyList<EtcdMember> members, List<string> warnings)
    {
        warnings.AddRange(MemberListener.GivenUrls(topology).Where(g => MemberListener.Of(g.Flag, g.Url) is null).Select(
            g => $"{g.Flag}: etcd does not come up with '{g.Url}'; it wants http://address:port, an IP address and no path."));
        string? metrics = topology.ExtraArgs.LastOrDefault(a => a.Name == EtcdFlags.ListenMetricsUrls)?.Value;
        if (metrics?.StartsWith("https:", StringComparison.Ordinal) == true)
        {
            warnings.Add(
                "listen-metrics-urls starts with an https URL: the kubelet's probes go there without a client certificate, are refused, "
                    + "and the kubelet kills etcd. Put an http URL on loopback first.");
        }

        foreach (EtcdMember member in members)
        {
            if (metrics is not null && MovesMetrics(member, topology))
            {
                throw new EtcdTopologyException(
                    EtcdError.ExtraArgOwned, EtcdFlags.ListenMetricsUrls,
                    $"The metrics port of {member} sets it already; give one of the two.");
            }

            CheckTogether(member, topology);
        }
    }

    // To a member with URLs of its own the topology's port says nothing.
    private static bool MovesMetrics(EtcdMember member, EtcdTopology topology)
    {
        bool hasOwn = member.ExtraArgs.Any(a => a.Name == EtcdFlags.ListenMetricsUrls);
        return (hasOwn ? member.MetricsPort : member.EffectiveMetricsPort(topology)) is not (null or EtcdManifestShape.KubeadmMetricsPort);
    }

    private static void CheckTogether(EtcdMember member, EtcdTopology topology)
    {
        List<MemberListener> before = [];
        foreach (MemberListener listener in MemberListener.Of(member, topology))
        {
            // "listen tcp 10.0.0.6:2381: bind: cannot assign requested address".
            if (topology.Members.FirstOrDefault(m => m.Name != member.Name && m.Address == listener.Host) is { } other)
            {
                throw new EtcdTopologyException(
                    EtcdError.ExtraArgOwned,
                    listener.Flag,
                    $"{member} cannot listen on the address of {other}; New-EtcdMember -ExtraArg gives each member its own.");
            }

            // "listen tcp 10.0.0.6:2379: bind: address already in use".
            if (before.Find(b => b.IsInTheWayOf(listener)) is { } taken)
            {
                string uses = taken.Use == listener.Use
                    ? $"{taken.Use} ({taken.Host} and {listener.Host})"
                    : $"{taken.Use} and {listener.Use}";
                throw new EtcdTopologyException(EtcdError.PortDuplicate, member.Name, listener.Port, uses);
            }

            before.Add(listener);
        }
    }
}
