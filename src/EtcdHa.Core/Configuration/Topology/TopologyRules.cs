using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Releases;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>A valid, normalized topology with its warnings.</summary>
/// <param name="Topology">The topology, with canonical IPv6 addresses, versions with a leading v, and paths without a trailing
/// slash.</param>
internal sealed record ValidatedTopology(EtcdTopology Topology, IReadOnlyList<string> Warnings)
{
    /// <summary>
    /// The warnings that every command shows. If kubeadm or systemd manages the cluster, an edit of the topology cannot resolve a warning,
    /// so only the import shows it.
    /// </summary>
    public IReadOnlyList<string> RepeatedWarnings => Topology.ManagedBy == EtcdManager.EtcdHa ? Warnings : [];
}

/// <summary>
/// Validates and normalizes a topology, so that kubeadm accepts the configuration, etcd starts with the manifest, and the members can reach
/// each other. The rules are stricter than kubeadm's. The other types in this folder read and write the topology file, and derive a
/// member's URLs, arguments and IDs.
/// </summary>
internal static partial class TopologyRules
{
    /// <summary>etcd's recommended maximum cluster size. More members slow down writes for little extra safety (etcd FAQ).</summary>
    private const int MaxAdvisedMembers = 7;

    /// <exception cref="EtcdTopologyException">Each rule has its own error ID. The subject is the member's name or the invalid
    /// value.</exception>
    public static ValidatedTopology Validate(EtcdTopology topology)
    {
        if (topology.Members.Count == 0)
        {
            throw new EtcdTopologyException(EtcdError.TopologyHasNoMembers);
        }

        RequireValidName(topology.Name);
        EtcdTopology canonical = SettingsRules.Canonical(topology with
        {
            Members = [.. topology.Members.Select(ValidateMember)],
            ServerCertSans = [.. topology.ServerCertSans.Select(SettingsRules.CanonicalSan)],
            PeerCertSans = [.. topology.PeerCertSans.Select(SettingsRules.CanonicalSan)],
        });
        List<string> warnings = [];
        SettingsRules.CheckSettings(canonical, warnings);
        MemberRules.CheckConflicts(canonical);
        ArgumentRules.Check(canonical, warnings);
        CheckCaKeyHost(canonical);
        KubeletFields.Check(canonical.Kubelet);
        CheckToken(canonical, warnings);

        // The size of a cluster that another tool manages is not the topology's to choose.
        if (canonical.ManagedBy == EtcdManager.EtcdHa)
        {
            WarnAboutSize(canonical.Members.Count, warnings);
        }

        if (canonical.Members.All(MemberRules.IsLocal))
        {
            warnings.Add(
                "All members have loopback addresses. Such a topology is only for a demonstration on this machine: "
                + "commands that connect to hosts refuse it.");
        }

        return new(canonical, warnings);
    }

    /// <summary>Returns those warnings of a validated topology that are about its image and its etcd arguments.</summary>
    public static IReadOnlyList<string> ArgumentWarnings(EtcdTopology topology)
    {
        List<string> warnings = [];
        VersionGate.Check(topology, warnings);
        ArgumentRules.Check(topology, warnings);
        return warnings;
    }

    /// <summary>Null is valid, because a cluster's name is optional.</summary>
    /// <exception cref="EtcdTopologyException"><c>TopologyNameInvalid</c>.</exception>
    public static void RequireValidName(string? name)
    {
        if (name is null)
        {
            return;
        }

        if (name.Trim() != name || name.Length == 0 || name.Any(char.IsControl))
        {
            throw new EtcdTopologyException(EtcdError.TopologyNameInvalid, name);
        }
    }

    /// <summary>Validates a member and normalizes its addresses, without the checks that need a topology.</summary>
    /// <exception cref="EtcdTopologyException">A setting is invalid. The subject is the member's name.</exception>
    public static EtcdMember ValidateMember(EtcdMember member)
    {
        KubeletFields.Check(member.Kubelet);
        return MemberRules.Canonical(member);
    }

    /// <summary>Like <see cref="ValidateMember"/>, for a member that a command puts on a host. Its address cannot be loopback.</summary>
    /// <exception cref="EtcdTopologyException">A setting is invalid.</exception>
    public static EtcdMember ValidateMemberOnHost(EtcdMember member)
    {
        MemberRules.RejectLocal(member);
        return ValidateMember(member);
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
        if (topology.InitialClusterToken is null)
        {
            // The token of a cluster that exists cannot be changed, so the warning would only be repeated by every command.
            if (!topology.InitialClusterTokenGenerated && topology.ClusterId is null && topology.ManagedBy == EtcdManager.EtcdHa)
            {
                warnings.Add(
                    "The topology has no initial-cluster-token. A cluster that is rebuilt on the same addresses gets the same member and "
                    + "cluster IDs, so a leftover data directory from this cluster can join the new cluster.");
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

        if (topology.ClusterUid is { } uid && ClusterUid.Parse(uid) is null)
        {
            throw new EtcdTopologyException(EtcdError.ClusterUidInvalid, uid);
        }
    }

    private static void WarnAboutSize(int members, List<string> warnings)
    {
        int tolerated = (members - 1) / 2;
        if (members > MaxAdvisedMembers)
        {
            warnings.Add(
                $"The cluster has {members} members, but etcd recommends at most {MaxAdvisedMembers}. Each write must be acknowledged by "
                + $"{(members / 2) + 1} members.");
        }

        if (members % 2 == 0)
        {
            warnings.Add(
                $"A cluster of {members} members has a fault tolerance of {tolerated}, the same as a cluster of {members - 1}. "
                + "Use an odd number of members, such as 3 or 5.");
        }
        else if (members == 1)
        {
            warnings.Add("A single-member cluster cannot tolerate any failure. Use 3 or 5 members.");
        }
    }

    // etcd accepts any token. EtcdHa allows only characters that never need quoting in a file, a shell or a log.
    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9._-]{0,127}\z", RegexOptions.CultureInvariant)]
    private static partial Regex Token();
}
