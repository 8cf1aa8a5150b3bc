namespace EtcdHa;

/// <summary>
/// An etcd member: its name, the address at which peers and clients reach it, and the SSH target of its host. PowerShell converts a string
/// such as <c>infra0=10.0.0.6</c> to this type. An object that has only a name is equal to any member with that name. You can therefore
/// filter by member name, as in <c>Where-Object Member -eq infra0</c>.
/// </summary>
public sealed record EtcdMember : ICompactJson
{
    /// <summary>Creates a member.</summary>
    /// <param name="name">The name of the etcd member and the kubeadm node: a lower-case RFC 1123 subdomain.</param>
    /// <param name="address">The IPv4 or IPv6 address that peers use to reach the host.</param>
    public EtcdMember(string name, string address)
    {
        Name = name;
        Address = address;
    }

    /// <summary>
    /// Creates a member from the text <c>name=address</c>. Text without <c>=</c> creates a member that has only a name, which is useful for
    /// comparing members by name.
    /// </summary>
    /// <param name="nameAndAddress">The member's name, optionally followed by <c>=</c> and its IP address.</param>
    public EtcdMember(string nameAndAddress)
    {
        var pair = new EtcdNameValue(nameAndAddress);
        Name = pair.Name.Trim();
        Address = pair.Value.Trim();
    }

    /// <summary>The member's name (<c>--name</c>) and the node name in its certificates.</summary>
    public string Name { get; init; }

    /// <summary>The member's IPv4 or IPv6 address, in canonical form. An IPv6 address has no square brackets.</summary>
    public string Address { get; init; }

    /// <summary>
    /// The DNS name that peers and clients use to reach the host. It appears in the advertised URLs, <c>initial-cluster</c> and the
    /// certificates. The member still listens on <see cref="Address"/>, because etcd listens only on IP addresses. If null, the address is
    /// used everywhere.
    /// </summary>
    public string? DnsName { get; init; }

    /// <summary>
    /// How to connect to the member's host over SSH. If null, EtcdHa connects to the member's IP address with the topology's SSH settings.
    /// </summary>
    public EtcdSshTarget? Ssh { get; init; }

    /// <summary>The client port; null to use the topology's client port.</summary>
    public int? ClientPort { get; init; }

    /// <summary>The peer port; null to use the topology's peer port.</summary>
    public int? PeerPort { get; init; }

    /// <summary>The loopback port for metrics and probes; null to use the topology's metrics port.</summary>
    public int? MetricsPort { get; init; }

    /// <summary>Additional SANs for this member's server certificate.</summary>
    public IReadOnlyList<string> ServerCertSans { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>Additional SANs for this member's peer certificate.</summary>
    public IReadOnlyList<string> PeerCertSans { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>
    /// Extra etcd arguments for this member. They follow the topology's extra arguments and override those with the same name.
    /// </summary>
    public IReadOnlyList<EtcdNameValue> ExtraArgs { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<EtcdNameValue>();

    /// <summary>
    /// Extra environment variables for this member's etcd container. They override the topology's variables with the same name.
    /// </summary>
    public IReadOnlyList<EtcdEnvironmentVariable> ExtraEnvs { get; init => field = IndexedList.Of(value); }
        = IndexedList.Empty<EtcdEnvironmentVariable>();

    /// <summary>The default flags that this member's manifest must not have, in addition to those in the topology.</summary>
    public IReadOnlyList<string> OmitArgs { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The patches for this member's manifest. They are applied after the topology's patches.</summary>
    public IReadOnlyList<EtcdPatch> Patches { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<EtcdPatch>();

    /// <summary>The kubelet options for this member's host. An option that is set here overrides the same option in the topology.</summary>
    public EtcdKubeletOptions Kubelet { get; init; } = new();

    /// <summary>
    /// Why the import could not read this member's settings; null if it could. The topology's values for the member are then assumptions,
    /// so no command writes a manifest from them.
    /// </summary>
    public string? UnknownSettings { get; init; }

    private object?[] Values =>
    [
        Name, Address, DnsName, Ssh, ClientPort, PeerPort, MetricsPort, ServerCertSans, PeerCertSans, ExtraArgs, ExtraEnvs, Kubelet,
        OmitArgs, Patches, UnknownSettings,
    ];

    /// <summary>Returns whether two members have equal properties. If either member has no address, only the names are compared.</summary>
    public bool Equals(EtcdMember? other)
    {
        if (other is null)
        {
            return false;
        }

        bool hasOnlyName = Address.Length == 0 || other.Address.Length == 0;
        return hasOnlyName ? Name.Equals(other.Name, StringComparison.OrdinalIgnoreCase) : Values.SequenceEqual(other.Values);
    }

    /// <summary>Returns a hash code of the member's name, ignoring case.</summary>
    public override int GetHashCode() => StringComparer.OrdinalIgnoreCase.GetHashCode(Name);

    /// <summary>Returns the member's name.</summary>
    public override string ToString() => Name;
}
