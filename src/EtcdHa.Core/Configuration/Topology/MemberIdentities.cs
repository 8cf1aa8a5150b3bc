using EtcdHa.Core.Configuration.Releases;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>Computes the IDs, URLs and image of a cluster's members before the cluster exists.</summary>
internal static class MemberIdentities
{
    /// <summary>The result is in topology order.</summary>
    /// <exception cref="EtcdTopologyException">The Kubernetes version is unknown, so the image cannot be determined.</exception>
    public static IReadOnlyList<EtcdMemberIdentity> Of(EtcdTopology topology, string? stagingPath)
    {
        bool areKnown = EtcdIds.AreKnown(topology);
        string? clusterId = areKnown ? EtcdIds.Hex(EtcdIds.ClusterId(topology)) : null;
        return
        [
            .. topology.Members.Select(member => new EtcdMemberIdentity
            {
                Topology = topology,
                Member = member,
                StagingPath = stagingPath,
                MemberId = areKnown ? EtcdIds.Hex(EtcdIds.MemberId(topology, member)) : null,
                ClusterId = clusterId,
                PeerUrl = member.PeerUrl(topology),
                ClientUrl = member.ClientUrl(topology),
                MetricsUrl = member.MetricsUrl(topology),
                Image = EtcdImage.For(topology),
            }),
        ];
    }
}
