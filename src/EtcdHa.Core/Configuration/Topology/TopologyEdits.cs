using EtcdHa.Core.Configuration.Releases;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>Changes a topology's settings for leaf certificates.</summary>
internal static class TopologyEdits
{
    /// <summary>Returns the topology with additional SANs in the server and peer certificates of the specified members.</summary>
    /// <exception cref="EtcdTopologyException"><c>SanInvalid</c>.</exception>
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

    /// <summary>Returns the topology with a different key algorithm. Leaf certificates do not have to use the CA's algorithm.</summary>
    /// <exception cref="EtcdTopologyException"><c>CipherSuitesIncompatible</c>: a member's cipher suites do not support this key type. Also
    /// <c>KubeadmApiFieldUnsupported</c>.</exception>
    public static EtcdTopology WithKeyAlgorithm(this EtcdTopology topology, EtcdKeyAlgorithm algorithm)
    {
        string key = algorithm is EtcdKeyAlgorithm.EcdsaP256 or EtcdKeyAlgorithm.EcdsaP384 ? "_ECDSA_" : "_RSA_";
        foreach (EtcdMember member in topology.Members)
        {
            if (member.ExtraValue(topology, "cipher-suites") is { } suites && !suites.Contains(key, StringComparison.OrdinalIgnoreCase))
            {
                throw new EtcdTopologyException(EtcdError.CipherSuitesIncompatible, member, suites, algorithm.KubeadmName())
                {
                    Subject = member,
                };
            }
        }

        return TopologyRules.Validate(topology with { EncryptionAlgorithm = algorithm }).Topology;
    }
}
