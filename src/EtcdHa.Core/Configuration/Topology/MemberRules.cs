using System.Net;
using System.Net.Sockets;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>Validates individual members, and checks members for conflicts with each other.</summary>
internal static class MemberRules
{
    /// <summary>The CA's subfolder in the staging folder. Each member's subfolder is beside it, so no member may have this name.</summary>
    private const string PkiFolder = "pki";

    /// <summary>Validates a single member and returns it with canonical addresses.</summary>
    public static EtcdMember Canonical(EtcdMember member)
    {
        CheckName(member);
        CheckDnsName(member);
        CheckPort(member.Name, "client", member.ClientPort);
        CheckPort(member.Name, "peer", member.PeerPort);
        CheckPort(member.Name, "metrics", member.MetricsPort);
        if (member.Ssh is EtcdSshTarget target)
        {
            RejectLocal(member);
            SshNames.Check(target);
            CheckPort(member.Name, "SSH", target.Port);
            CheckTimeout(target.ConnectTimeout, member.Name);
        }

        ArgumentRules.Check(member);
        return member with
        {
            Address = CanonicalAddress(member),
            ServerCertSans = [.. member.ServerCertSans.Select(SettingsRules.CanonicalSan)],
            PeerCertSans = [.. member.PeerCertSans.Select(SettingsRules.CanonicalSan)],
        };
    }

    public static void CheckConflicts(EtcdTopology topology)
    {
        RejectDuplicates(topology.Members, m => m.Name, EtcdError.MemberNameDuplicate);
        RejectDuplicates([.. topology.Members.Where(m => m.DnsName is not null)], m => m.DnsName!, EtcdError.MemberDnsNameDuplicate);
        foreach (EtcdMember member in topology.Members)
        {
            CheckDistinctPorts(member, topology);
        }

        if (topology.Members.All(IsLocal))
        {
            CheckLocalPorts(topology);
        }
        else
        {
            CheckSeparateHosts(topology);
        }

        // etcd and kubeadm accept a mix of IPv4 and IPv6 members, but the kubeadm guide says that etcd does not support dual stack. A mix
        // also has no benefit, because every host would need both address families.
        EtcdMember first = topology.Members[0];
        EtcdMember? other = topology.Members.FirstOrDefault(m => IpLiteral.IsIPv6(m.Address) != IpLiteral.IsIPv6(first.Address));
        if (other is not null)
        {
            throw new EtcdTopologyException(EtcdError.MemberAddressFamilyMixed, first.Name, first.Address, other.Name, other.Address)
            {
                Subject = other.Name,
            };
        }
    }

    /// <summary>Whether a member has a loopback address. Such a member runs on the workstation and has no host.</summary>
    public static bool IsLocal(EtcdMember member)
        => IpLiteral.TryParse(member.Address, out IPAddress address) && IPAddress.IsLoopback(address);

    /// <exception cref="EtcdTopologyException"><c>MemberAddressLoopback</c>.</exception>
    public static void RejectLocal(EtcdMember member)
    {
        if (IsLocal(member))
        {
            throw new EtcdTopologyException(EtcdError.MemberAddressLoopback, member.Name, member.Address);
        }
    }

    /// <summary>Returns the member's own SSH target, or else a target with its address and the given port and user.</summary>
    /// <exception cref="EtcdTopologyException"><c>MemberAddressLoopback</c>: SSH would make the workstation the member's host.</exception>
    public static EtcdSshTarget SshTargetOrDefault(this EtcdMember member, int? port = null, string? userName = null)
    {
        if (member.Ssh is { } own)
        {
            return own;
        }

        RejectLocal(member);
        return new EtcdSshTarget(member.Address, port, userName);
    }

    public static void CheckPort(string subject, string what, int? port)
    {
        if (port is < 1 or > 65535)
        {
            throw new EtcdTopologyException(EtcdError.PortInvalid, subject, what, port);
        }
    }

    public static void CheckTimeout(TimeSpan? timeout, string subject)
    {
        if (timeout <= TimeSpan.Zero)
        {
            throw new EtcdTopologyException(EtcdError.TimeoutInvalid, subject, GoDuration.Format(timeout.Value));
        }
    }

    private static void CheckName(EtcdMember member)
    {
        string name = member.Name ?? "";
        if (IpLiteral.TryParse(name, out _) && IpLiteral.Canonical(member.Address ?? "") != name)
        {
            throw new EtcdTopologyException(EtcdError.MemberNameIsAddress, name);
        }

        // kubeadm silently converts the node name to lower case, so that it would no longer match etcd's --name and --initial-cluster.
        if (!DnsNames.IsSubdomain(name))
        {
            throw new EtcdTopologyException(EtcdError.MemberNameInvalid, name, DnsNames.Suggest(name) ?? "infra0");
        }

        if (name is "localhost" or PkiFolder)
        {
            throw new EtcdTopologyException(EtcdError.MemberNameReserved, name);
        }
    }

    private static void CheckDnsName(EtcdMember member)
    {
        // The name must be in lower case, because Go's TLS library compares the names in certificates literally. An IP address belongs in
        // the member's Address.
        if (member.DnsName is string name && (!DnsNames.IsSubdomain(name) || IpLiteral.TryParse(name, out _) || name == "localhost"))
        {
            throw new EtcdTopologyException(EtcdError.MemberDnsNameInvalid, member.Name, name);
        }
    }

    private static string CanonicalAddress(EtcdMember member)
    {
        string text = member.Address ?? "";
        if (DnsNames.AsHostName(text) is { } name)
        {
            throw new EtcdTopologyException(EtcdError.MemberAddressIsName, member.Name, name);
        }

        if (!IpLiteral.TryParse(text, out IPAddress address))
        {
            throw text.Length == 0 ? new EtcdTopologyException(EtcdError.MemberAddressMissing, member.Name)
                : Refused(EtcdError.MemberAddressInvalid);
        }

        if (address.IsIPv4MappedToIPv6)
        {
            // Go formats ::ffff:a.b.c.d as IPv4 and .NET as IPv6, so the URLs, SANs and member IDs would not match those of kubeadm and
            // etcd.
            throw new EtcdTopologyException(EtcdError.MemberAddressMapped, member.Name, text, address.MapToIPv4());
        }

        if (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any))
        {
            throw Refused(EtcdError.MemberAddressUnspecified);
        }

        return IsGlobalUnicastOrLoopback(address)
            ? IpLiteral.Format(address)
            : throw Refused(EtcdError.MemberAddressNotGlobalUnicast);

        EtcdTopologyException Refused(EtcdError errorId) => new(errorId, member.Name, text);
    }

    // The rules of Go's net.IP.IsGlobalUnicast, which kubeadm applies to advertiseAddress (VerifyAPIServerBindAddress in apimachinery).
    // RejectLocal handles loopback addresses.
    private static bool IsGlobalUnicastOrLoopback(IPAddress address)
    {
        if (address.AddressFamily == AddressFamily.InterNetworkV6)
        {
            return !address.IsIPv6Multicast && !address.IsIPv6LinkLocal;
        }

        byte[] bytes = address.GetAddressBytes();
        bool isMulticast = bytes[0] is >= 224 and <= 239;
        bool isLinkLocal = bytes[0] == 169 && bytes[1] == 254;
        return !isMulticast && !isLinkLocal && !address.Equals(IPAddress.Broadcast);
    }

    // Two members on one host would share the manifest, certificates and data directory, even with different ports.
    private static void CheckSeparateHosts(EtcdTopology topology)
    {
        foreach (EtcdMember member in topology.Members)
        {
            RejectLocal(member);
        }

        RejectDuplicates(topology.Members, m => m.Address, EtcdError.MemberAddressDuplicate);
        RejectDuplicates(topology.Members, m => SshEndpoint(m, topology), EtcdError.MemberSshTargetDuplicate);
    }

    private static void CheckLocalPorts(EtcdTopology topology)
    {
        Dictionary<int, string> owners = [];
        foreach (EtcdMember member in topology.Members)
        {
            foreach ((_, int port) in PortsOf(member, topology))
            {
                if (!owners.TryAdd(port, member.Name))
                {
                    throw new EtcdTopologyException(EtcdError.MemberPortDuplicate, port, owners[port], member.Name)
                    {
                        Subject = member.Name,
                    };
                }
            }
        }
    }

    private static (string What, int Port)[] PortsOf(EtcdMember member, EtcdTopology topology) =>
    [
        ("client", member.EffectiveClientPort(topology)),
        ("peer", member.EffectivePeerPort(topology)),
        ("metrics", member.EffectiveMetricsPort(topology)),
    ];

    private static void CheckDistinctPorts(EtcdMember member, EtcdTopology topology)
    {
        IGrouping<int, (string What, int Port)>? shared = PortsOf(member, topology).GroupBy(p => p.Port).FirstOrDefault(g => g.Count() > 1);
        if (shared is not null)
        {
            throw new EtcdTopologyException(
                EtcdError.PortDuplicate, member.Name, shared.Key, string.Join(" and ", shared.Select(p => p.What)));
        }
    }

    private static string SshEndpoint(EtcdMember member, EtcdTopology topology) => EtcdUrls.HostAndPort(
        IpLiteral.Canonical(member.Ssh?.Host.ToLowerInvariant() ?? member.Address),
        member.Ssh?.Port ?? topology.Ssh.Port ?? EtcdSshTarget.DefaultPort);

    private static void RejectDuplicates(IReadOnlyList<EtcdMember> members, Func<EtcdMember, string> key, EtcdError errorId)
    {
        EtcdMember[]? clash = members.GroupBy(key, StringComparer.Ordinal).FirstOrDefault(g => g.Count() > 1)?.ToArray();
        if (clash is not null)
        {
            throw new EtcdTopologyException(errorId, key(clash[0]), clash[0].Name, clash[1].Name) { Subject = clash[1].Name };
        }
    }
}
