namespace EtcdHa.Core.Configuration.Topology;

/// <summary>
/// Builds <c>serverCertSANs</c> and <c>peerCertSANs</c> for a member's kubeadm configuration. Each list starts with the member's address,
/// as in the kubeadm guide. kubeadm itself adds the node name, localhost, 127.0.0.1 and ::1.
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
