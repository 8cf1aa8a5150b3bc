namespace EtcdHa.Core.Spec.Topology;

/// <summary>The SAN lists of <c>etcd.local.serverCertSANs</c> and <c>peerCertSANs</c>: the member's address, as on the page, its DNS name,
/// then its own, then the topology's, without repeats. kubeadm adds the node name, localhost, 127.0.0.1 and ::1 by itself.</summary>
internal static class CertificateSans
{
    public static IReadOnlyList<string> Server(EtcdTopology topology, EtcdMember member) =>
        [.. Own(member).Concat(member.ServerCertSans).Concat(topology.ServerCertSans).Distinct(StringComparer.Ordinal)];

    public static IReadOnlyList<string> Peer(EtcdTopology topology, EtcdMember member) =>
        [.. Own(member).Concat(member.PeerCertSans).Concat(topology.PeerCertSans).Distinct(StringComparer.Ordinal)];

    private static string[] Own(EtcdMember member) => member.DnsName is string name ? [member.Address, name] : [member.Address];
}
