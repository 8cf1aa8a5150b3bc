namespace EtcdHa.Core.Spec.Topology;

/// <summary>
/// Builds the lists <c>etcd.local.serverCertSANs</c> and <c>peerCertSANs</c>, without duplicates: the member's address (as in the kubeadm
/// guide), its DNS name, its own SANs, and then the topology's SANs. kubeadm adds the node name, localhost, 127.0.0.1 and ::1 itself.
/// </summary>
internal static class CertificateSans
{
    public static IReadOnlyList<string> Server(EtcdTopology topology, EtcdMember member) =>
        [.. Own(member).Concat(member.ServerCertSans).Concat(topology.ServerCertSans).Distinct(StringComparer.Ordinal)];

    public static IReadOnlyList<string> Peer(EtcdTopology topology, EtcdMember member) =>
        [.. Own(member).Concat(member.PeerCertSans).Concat(topology.PeerCertSans).Distinct(StringComparer.Ordinal)];

    private static string[] Own(EtcdMember member) => member.DnsName is string name ? [member.Address, name] : [member.Address];
}
