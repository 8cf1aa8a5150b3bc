namespace EtcdHa.Core.Spec.Topology;

/// <summary>
/// Builds the SAN lists <c>etcd.local.serverCertSANs</c> and <c>peerCertSANs</c> for a member's kubeadm configuration. Each list starts
/// with the member's address, as in the kubeadm HA etcd guide. The member's DNS name, the member's extra SANs and the topology's extra SANs
/// follow. Duplicates are removed. The lists do not need the node name, localhost, 127.0.0.1 or ::1, because kubeadm adds those SANs.
/// </summary>
internal static class CertificateSans
{
    public static IReadOnlyList<string> Server(EtcdTopology topology, EtcdMember member) =>
    [
        .. Own(member).Append(member.ClientHost(topology)).Concat(member.ServerCertSans).Concat(topology.ServerCertSans)
            .Distinct(StringComparer.Ordinal),
    ];

    public static IReadOnlyList<string> Peer(EtcdTopology topology, EtcdMember member) =>
        [.. Own(member).Concat(member.PeerCertSans).Concat(topology.PeerCertSans).Distinct(StringComparer.Ordinal)];

    private static string[] Own(EtcdMember member) => member.DnsName is string name ? [member.Address, name] : [member.Address];
}
