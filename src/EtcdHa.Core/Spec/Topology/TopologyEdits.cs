using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Spec.Topology;

/// <summary>Topologies whose leaf certificates are to be others than they were.</summary>
internal static class TopologyEdits
{
    /// <summary>The topology with more names in the server and peer certificates of some members.</summary>
    /// <exception cref="EtcdTopologyException"><c>CertificateSanInvalid</c>.</exception>
    public static EtcdTopology WithSans(this EtcdTopology topology, IEnumerable<EtcdMember> members, IEnumerable<string> sans)
    {
        string[] names = [.. members.Select(m => m.Name)];
        string[] more = [.. sans.Select(SettingsRules.CanonicalSan)];
        return topology with
        {
            Members =
            [
                .. topology.Members.Select(m => !names.Contains(m.Name) ? m : m with
                {
                    ServerCertSans = [.. m.ServerCertSans.Union(more)],
                    PeerCertSans = [.. m.PeerCertSans.Union(more)],
                }),
            ],
        };
    }

    /// <summary>The topology with another key algorithm. Leaves need not share their CA's.</summary>
    /// <exception cref="EtcdTopologyException"><c>CipherSuitesWithoutKey</c>: a member's etcd could not use such a key;
    /// <c>KubeadmApiVersionCannotSay</c>.</exception>
    public static EtcdTopology WithKeyAlgorithm(this EtcdTopology topology, EtcdKeyAlgorithm algorithm)
    {
        string key = algorithm is EtcdKeyAlgorithm.EcdsaP256 or EtcdKeyAlgorithm.EcdsaP384 ? "_ECDSA_" : "_RSA_";
        foreach (EtcdMember member in topology.Members)
        {
            if (member.ExtraValue(topology, "cipher-suites") is { } suites && !suites.Contains(key, StringComparison.OrdinalIgnoreCase))
            {
                throw new EtcdTopologyException(
                    EtcdError.CipherSuitesWithoutKey, member, suites, algorithm.KubeadmName())
                { Subject = member };
            }
        }

        return TopologyRules.Validate(topology with { KeyAlgorithm = algorithm }).Topology;
    }
}
