namespace EtcdHa;

/// <summary>One etcd member: its name, the address its peers and clients use, and how its host is reached. PowerShell converts a string
/// <c>infra0=10.0.0.6</c>; a name alone equals every member of that name, so that <c>Where-Object Member -eq infra0</c> finds it.</summary>
public sealed record EtcdMember
{
    /// <summary>Creates a member.</summary>
    /// <param name="name">The etcd member's and kubeadm node's name: an RFC 1123 subdomain in lower case.</param>
    /// <param name="address">IPv4 or IPv6 address of the host, as its peers reach it.</param>
    public EtcdMember(string name, string address)
    {
        Name = name;
        Address = address;
    }

    /// <summary>Creates a member from <c>name=address</c>, or a name to compare with.</summary>
    /// <param name="nameAndAddress">The text; without <c>=</c> it is a name.</param>
    public EtcdMember(string nameAndAddress)
    {
        var pair = new EtcdNameValue(nameAndAddress);
        Name = pair.Name.Trim();
        Address = pair.Value.Trim();
    }

    /// <summary>The member's name (<c>--name</c>) and the node name in its certificates.</summary>
    public string Name { get; init; }

    /// <summary>IPv4 or IPv6 address, in canonical form, without brackets.</summary>
    public string Address { get; init; }

    /// <summary>DNS name by which peers and clients reach the host, in the advertised URLs, <c>initial-cluster</c> and the certificates;
    /// the member listens on <see cref="Address"/>, as etcd's listeners take addresses only. Null: the address everywhere.</summary>
    public string? DnsName { get; init; }

    /// <summary>How the host is reached over SSH; null: the address, with the topology's SSH settings.</summary>
    public EtcdSshTarget? SshTarget { get; init; }

    /// <summary>Client port; null: the topology's.</summary>
    public int? ClientPort { get; init; }

    /// <summary>Peer port; null: the topology's.</summary>
    public int? PeerPort { get; init; }

    /// <summary>Metrics and probe port on loopback; null: the topology's.</summary>
    public int? MetricsPort { get; init; }

    /// <summary>More SANs of this member's server certificate.</summary>
    public IReadOnlyList<string> ServerCertSans { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>More SANs of this member's peer certificate.</summary>
    public IReadOnlyList<string> PeerCertSans { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>Extra etcd arguments of this member, after the topology's and in place of those of the same name.</summary>
    public IReadOnlyList<EtcdNameValue> ExtraArgs { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<EtcdNameValue>();

    /// <summary>Extra environment variables of this member's etcd container, in place of the topology's of the same name.</summary>
    public IReadOnlyList<EtcdEnvironmentVariable> ExtraEnvs { get; init => field = IndexedList.Of(value); }
        = IndexedList.Empty<EtcdEnvironmentVariable>();

    /// <summary>Kubelet options of this member's host. Each option that is set replaces the topology's.</summary>
    public EtcdKubeletOptions Kubelet { get; init; } = new();

    private object?[] Values =>
    [
        Name, Address, DnsName, SshTarget, ClientPort, PeerPort, MetricsPort, ServerCertSans, PeerCertSans, ExtraArgs, ExtraEnvs, Kubelet,
    ];

    /// <summary>Whether all is the same; where one is a name only, whether the names are.</summary>
    public bool Equals(EtcdMember? other) => other is not null && (Address.Length == 0 || other.Address.Length == 0
        ? Name.Equals(other.Name, StringComparison.OrdinalIgnoreCase)
        : Values.SequenceEqual(other.Values));

    /// <summary>That of the name.</summary>
    public override int GetHashCode() => StringComparer.OrdinalIgnoreCase.GetHashCode(Name);

    /// <summary>The member's name.</summary>
    public override string ToString() => Name;
}
