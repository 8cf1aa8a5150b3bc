using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Spec.Topology;

/// <summary>The extra arguments of one member: the documented page's seven, then what topology and member add. The kubeadm configuration
/// and the manifest are both made from this list, so they cannot disagree.</summary>
internal static class MemberArguments
{
    /// <summary>The flag whose value keeps one build's members apart from another's.</summary>
    public const string InitialClusterToken = "initial-cluster-token";

    /// <summary>The topology as one member has it: with the member's extra arguments and variables after the others, and in place of those
    /// of the same name. Both would not do: up to v1beta3 a name has one value, and kubeadm 1.31 sorts them by value.</summary>
    public static EtcdTopology For(this EtcdTopology topology, EtcdMember member) => topology with
    {
        ExtraArgs = [.. topology.ExtraArgs.Where(a => member.ExtraArgs.All(own => own.Name != a.Name)), .. member.ExtraArgs],
        ExtraEnvs = [.. topology.ExtraEnvs.Where(e => member.ExtraEnvs.All(own => own.Name != e.Name)), .. member.ExtraEnvs],
    };

    /// <summary>The value that a member's extra arguments give a flag; null: none does.</summary>
    public static string? ExtraValue(this EtcdMember member, EtcdTopology topology, string flag)
        => topology.For(member).ExtraArgs.LastOrDefault(a => a.Name == flag)?.Value;

    /// <summary>The arguments in the page's order; the token right after <c>initial-cluster-state</c>, the operator's own last.</summary>
    public static IReadOnlyList<EtcdNameValue> Of(EtcdTopology topology, EtcdMember member)
    {
        List<EtcdNameValue> arguments =
        [
            new("initial-cluster", topology.InitialCluster()),
            new(InitialClusterState.Flag, topology.ClusterId is null ? InitialClusterState.New : InitialClusterState.Existing),
        ];
        if (topology.InitialClusterToken is string token)
        {
            arguments.Add(new(InitialClusterToken, token));
        }

        arguments.AddRange(
        [
            new("name", member.Name),
            new("listen-peer-urls", member.ListenPeerUrl(topology)),
            new("listen-client-urls", member.ListenClientUrl(topology)),
            new("advertise-client-urls", member.ClientUrl(topology)),
            new("initial-advertise-peer-urls", member.PeerUrl(topology)),
        ]);
        bool metricsGiven = member.ExtraValue(topology, EtcdFlags.ListenMetricsUrls) is not null;
        if (!metricsGiven && member.EffectiveMetricsPort(topology) != EtcdManifestShape.KubeadmMetricsPort)
        {
            arguments.Add(new(EtcdFlags.ListenMetricsUrls, EtcdUrls.DefaultMetricsUrl(member, topology)));
        }

        arguments.AddRange(topology.For(member).ExtraArgs);
        return arguments;
    }
}
