using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Cluster.Rules;

/// <summary>Decides whether only a new CA lets a cluster without a quorum accept clients again.</summary>
internal static class CaLockout
{
    public static bool Applies(ClusterFacts facts)
    {
        int expired = facts.OwnHosts.Count(host => HasExpired(host, host.Ca?.Documents ?? [], facts.Staged.HasCaKey, facts.Now));
        return !facts.HasQuorum && (facts.Staged.WasLockedOut || QuorumRule.IsMajority(expired, facts.Topology.Members.Count));
    }

    /// <summary>Checks whether a host has an expired certificate that no renewal can replace.</summary>
    public static bool HasExpired(HostFacts host, IReadOnlyList<CertificateDocument?> cas, bool hasCaKey, DateTimeOffset now)
    {
        string[] names = hasCaKey ? [] : [KubeadmCertificates.ServerName, KubeadmCertificates.PeerName];
        return cas.Max(ca => ca?.NotAfter) < now || names.Any(name => host.Certificates.GetValueOrDefault(name)?.Document?.NotAfter < now);
    }
}
