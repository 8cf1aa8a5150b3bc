using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Spec.Topology;

/// <summary>
/// Builds a member's extra arguments: the seven from the kubeadm guide, followed by those from the topology and the member. The kubeadm
/// configuration and the manifest are both generated from this list, so they always agree.
/// </summary>
internal static class MemberArguments
{
    /// <summary>The flag whose value distinguishes a cluster from earlier clusters on the same addresses.</summary>
    public const string InitialClusterToken = "initial-cluster-token";

    /// <summary>
    /// Returns the topology with one member's effective settings. The member's extra arguments and variables come last and replace topology
    /// entries of the same name. Keeping both would not work: up to v1beta3 a name has only one value, and kubeadm 1.31 sorts duplicates by
    /// value.
    /// </summary>
    public static EtcdTopology For(this EtcdTopology topology, EtcdMember member) => topology with
    {
        ExtraArgs = [.. topology.ExtraArgs.Where(a => member.ExtraArgs.All(own => own.Name != a.Name)), .. member.ExtraArgs],
        ExtraEnvs = [.. topology.ExtraEnvs.Where(e => member.ExtraEnvs.All(own => own.Name != e.Name)), .. member.ExtraEnvs],
    };

    /// <summary>Returns the value of a flag in a member's effective extra arguments, or null if the flag is not set.</summary>
    public static string? ExtraValue(this EtcdMember member, EtcdTopology topology, string flag)
        => topology.For(member).ExtraArgs.LastOrDefault(a => a.Name == flag)?.Value;

    /// <summary>
    /// Returns the arguments in the order of the kubeadm guide. The token follows <c>initial-cluster-state</c>, and user-defined arguments
    /// come last.
    /// </summary>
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
