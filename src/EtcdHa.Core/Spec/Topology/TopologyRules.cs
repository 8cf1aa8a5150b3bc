using System.Text.RegularExpressions;

namespace EtcdHa.Core.Spec.Topology;

/// <summary>A topology that keeps every rule, in canonical form, and what is allowed but worth knowing.</summary>
/// <param name="Topology">The topology: IPv6 canonical, versions with a leading v, paths without a trailing slash.</param>
internal sealed record ValidatedTopology(EtcdTopology Topology, IReadOnlyList<string> Warnings);

/// <summary>The rules a topology must keep so that kubeadm accepts its configuration, etcd starts with its manifest and the members find
/// each other. Where kubeadm accepts what can only fail later (expired certificates, flags that defeat a mount), it is refused
/// here.</summary>
internal static partial class TopologyRules
{
    /// <summary>etcd's own advice: more members make writes slower, not the cluster safer (etcd FAQ).</summary>
    private const int MaxAdvisedMembers = 7;

    /// <summary>Checks a topology and brings it into canonical form.</summary>
    /// <exception cref="EtcdTopologyException">A rule is broken; each has its own id. The subject is the member's name or the
    /// value.</exception>
    public static ValidatedTopology Validate(EtcdTopology topology)
    {
        if (topology.Members.Count == 0)
        {
            throw new EtcdTopologyException(EtcdError.TopologyHasNoMembers);
        }

        if (topology.Name is { } name && (name.Trim() != name || name.Length == 0 || name.Any(char.IsControl)))
        {
            throw new EtcdTopologyException(EtcdError.TopologyNameInvalid, name);
        }

        EtcdTopology canonical = SettingsRules.Canonical(topology with
        {
            Members = [.. topology.Members.Select(ValidateMember)],
            ServerCertSans = [.. topology.ServerCertSans.Select(SettingsRules.CanonicalSan)],
            PeerCertSans = [.. topology.PeerCertSans.Select(SettingsRules.CanonicalSan)],
        });
        List<string> warnings = [];
        SettingsRules.CheckSettings(canonical, warnings);
        MemberRules.CheckTogether(canonical);
        ArgumentRules.Check(canonical, warnings);
        CheckCaKeyHost(canonical);
        KubeletFields.Check(canonical.Kubelet);
        CheckToken(canonical, warnings);
        WarnOfSize(canonical.Members.Count, warnings);
        return new(canonical, warnings);
    }

    /// <summary>Checks what can be checked of a member alone and brings its addresses into canonical form.</summary>
    /// <exception cref="EtcdTopologyException">A rule is broken; the subject is the member's name.</exception>
    public static EtcdMember ValidateMember(EtcdMember member)
    {
        KubeletFields.Check(member.Kubelet);
        return MemberRules.Canonical(member);
    }

    private static void CheckCaKeyHost(EtcdTopology topology)
    {
        if (topology.CaKeyHost is { } host and not EtcdTopology.NoCaKeyHost && !topology.Members.Any(m => m.Name == host))
        {
            throw new EtcdTopologyException(EtcdError.CaKeyHostUnknown, host, string.Join(", ", topology.Members)) { Subject = host };
        }
    }

    private static void CheckToken(EtcdTopology topology, List<string> warnings)
    {
        // A token still to be made (null and generated) is as good as a unique one.
        if (topology.InitialClusterToken is null)
        {
            if (!topology.IsTokenGenerated)
            {
                warnings.Add(
                    "No initial-cluster-token: a rebuild on the same addresses gets the same member and cluster IDs, and a data directory "
                        + "left over from this cluster can join it.");
            }
        }
        else if (!Token().IsMatch(topology.InitialClusterToken) || topology.InitialClusterToken == TopologyFile.NoToken)
        {
            throw new EtcdTopologyException(EtcdError.InitialClusterTokenInvalid, topology.InitialClusterToken);
        }

        if (topology.ClusterId is { } id && !EtcdIds.IsHex(id))
        {
            throw new EtcdTopologyException(EtcdError.ClusterIdInvalid, id);
        }
    }

    private static void WarnOfSize(int members, List<string> warnings)
    {
        int tolerated = (members - 1) / 2;
        if (members > MaxAdvisedMembers)
        {
            warnings.Add($"{members} members: etcd advises {MaxAdvisedMembers} at most; each write waits for {(members / 2) + 1} of them.");
        }

        if (members % 2 == 0)
        {
            warnings.Add(
                $"{members} members survive the loss of no more than {members - 1} would ({tolerated}): use an odd number, 3 or 5.");
        }
        else if (members == 1)
        {
            warnings.Add("A cluster of one member does not survive its loss: use 3 members or 5.");
        }
    }

    // Free text to etcd; these characters need no quoting in any file, shell or log it appears in.
    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9._-]{0,127}\z", RegexOptions.CultureInvariant)]
    private static partial Regex Token();
}
