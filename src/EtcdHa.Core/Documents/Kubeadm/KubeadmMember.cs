using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Documents.Kubeadm;

/// <summary>A member's name, URLs and ports, derived from its kubeadm configuration file.</summary>
internal sealed class KubeadmMember
{
    /// <summary>The etcd arguments that EtcdHa generates from the topology.</summary>
    private static readonly string[] GeneratedArguments =
    [
        "initial-cluster", "initial-cluster-state", MemberArguments.InitialClusterToken, "name", "listen-peer-urls", "listen-client-urls",
        "advertise-client-urls", "initial-advertise-peer-urls",
    ];

    private readonly KubeadmConfigFile _file;

    public KubeadmMember(KubeadmConfigFile file)
    {
        _file = file;
        string? repeated = GeneratedArguments.FirstOrDefault(m => file.Config.ExtraArgs.Where(a => a.Name == m).Distinct().Count() > 1);
        if (repeated is not null)
        {
            IEnumerable<string> values = file.Config.ExtraArgs.Where(a => a.Name == repeated).Select(a => a.Value);
            throw Unrepresentable(repeated, string.Join(" and ", values), "a single value");
        }

        Name = file.Config.NodeName ?? Argument("name") ?? throw new EtcdTopologyException(EtcdError.KubeadmConfigMemberUnnamed, Source);
        Cluster = Argument("initial-cluster") is string cluster ? ReadCluster(cluster) : [(Name, DefaultPeerUrl())];
        if (Cluster.All(m => m.Name != Name))
        {
            string names = string.Join(", ", Cluster.Select(m => m.Name));
            throw new EtcdTopologyException(EtcdError.KubeadmConfigMemberNotInCluster, Source, Name, names);
        }

        Url = Cluster.First(m => m.Name == Name).Url;
        string? advertised = file.Config.AdvertiseAddress is string text ? IpLiteral.Canonical(text) : null;
        if (Url.IsAddress && advertised is not null && advertised != Url.Host)
        {
            throw Unrepresentable("advertiseAddress", advertised, Url.Host + " (the host in the member's peer URL in initial-cluster)");
        }

        Address = Url.IsAddress ? Url.Host
            : advertised ?? throw Unrepresentable(
                "initial-cluster", Url.ToString(), "an IP address, or a DNS name plus advertiseAddress (etcd binds only to IP addresses)");

        Metrics = MetricsPort();
    }

    public string Source => _file.Source;

    /// <summary>The node name, or etcd's <c>name</c> argument if the file has no node name.</summary>
    public string Name { get; }

    /// <summary>The entries of <c>initial-cluster</c>, in order. Only this member if the file lacks that argument.</summary>
    public IReadOnlyList<(string Name, MemberUrl Url)> Cluster { get; }

    /// <summary>The member's peer URL, which contains its IP address or its DNS name.</summary>
    public MemberUrl Url { get; }

    /// <summary>The IP address that the member listens on.</summary>
    public string Address { get; }

    public int ClientPort => ClientUrl.Port;

    /// <summary>The metrics port on the loopback address. Null if <c>listen-metrics-urls</c> is anything other than such a port.</summary>
    public int? Metrics { get; }

    public string? Token => Argument(MemberArguments.InitialClusterToken);

    /// <summary>The extra arguments, without those that EtcdHa generates from the topology.</summary>
    public IReadOnlyList<EtcdNameValue> OwnArguments =>
    [
        .. _file.Config.ExtraArgs.Where(
            a => !GeneratedArguments.Contains(a.Name) && !(a.Name == EtcdFlags.ListenMetricsUrls && Metrics is not null)),
        .. UnlessGenerated(EtcdUrls.ListenPeerFlag, Url with { Host = Address }),
        .. UnlessGenerated(EtcdUrls.ListenClientFlag, ClientUrl.IsAddress ? ClientUrl : ClientUrl with { Host = Address }),
        .. UnlessGenerated(EtcdUrls.AdvertiseClientFlag, ClientUrl with { Host = Url.Host }),
    ];

    public IReadOnlyList<EtcdEnvironmentVariable> ExtraEnvs => _file.Config.ExtraEnvs;

    public IReadOnlyList<string> ServerSans => [.. OtherSans(_file.Config.ServerCertSans).Where(san => san != ClientUrl.Host)];
    public IReadOnlyList<string> PeerSans => OtherSans(_file.Config.PeerCertSans);

    /// <summary>
    /// Checks whether an argument has a URL with this member's address or DNS name. Such an argument cannot be cluster-wide.
    /// </summary>
    public bool IsNamedIn(EtcdNameValue argument)
        => argument.Value.Split(',').Select(url => MemberUrl.Parse(url.Trim())?.Host).OfType<string>()
            .Any(host => host == Address || host == Url.Host || host == ClientUrl.Host);

    /// <summary>
    /// Rejects a name, peer URL or initial-cluster-state that differs from what the topology generates. A harmless difference is only a
    /// warning.
    /// </summary>
    public void CheckMatchesTopology(EtcdTopology topology, List<string> warnings)
    {
        IReadOnlyList<EtcdNameValue> desired = MemberArguments.Of(topology, topology.Members.First(m => m.Name == Name));
        foreach (string name in new[] { InitialClusterState.Flag, "name", "initial-advertise-peer-urls" })
        {
            string found = ArgumentOrDefault(name);
            string expected = desired.First(a => a.Name == name).Value;
            if (name == InitialClusterState.Flag && found == InitialClusterState.Existing)
            {
                warnings.Add(
                    $"{Source}: {name} is 'existing'. The value is harmless, "
                    + "because etcd uses this setting only on a member's first start.");
            }
            else if (!IsOnly(found, expected))
            {
                throw Unrepresentable(name, found, expected);
            }
        }
    }

    private MemberUrl ClientUrl
    {
        get
        {
            string urls = ArgumentOrDefault(EtcdUrls.AdvertiseClientFlag);
            return EtcdUrls.MainUrl(urls, Url.Host)
                ?? throw Unrepresentable(EtcdUrls.AdvertiseClientFlag, urls, "an https URL that clients can reach");
        }
    }

    private static bool IsOnly(string values, string expected)
        => values.Split(',', StringSplitOptions.TrimEntries).All(value => MemberUrl.Canonical(value) == expected);

    private EtcdNameValue[] UnlessGenerated(string flag, MemberUrl generated)
    {
        string urls = ArgumentOrDefault(flag);
        return IsOnly(urls, generated.ToString()) ? [] : [new(flag, urls)];
    }

    private string ArgumentOrDefault(string name) => Argument(name) ?? KubeadmDefault(name);

    private string KubeadmDefault(string name) => name switch
    {
        "name" => Name,
        "initial-cluster-state" => "new",
        "listen-client-urls" => $"https://{EtcdUrls.HostAndPort(Loopback, 2379)},https://{EtcdUrls.HostAndPort(Address, 2379)}",
        "advertise-client-urls" => "https://" + EtcdUrls.HostAndPort(Address, 2379),
        _ => "https://" + EtcdUrls.HostAndPort(Address, 2380),
    };

    private string Loopback => IpLiteral.IsIPv6(Address) ? "::1" : "127.0.0.1";

    private int? MetricsPort()
    {
        if (Argument(EtcdFlags.ListenMetricsUrls) is not string urls)
        {
            return EtcdManifestShape.KubeadmMetricsPort;
        }

        if (_file.Config.ExtraArgs.Count(a => a.Name == EtcdFlags.ListenMetricsUrls) > 1)
        {
            return null;
        }

        return MemberUrl.Parse(urls) is { Scheme: "http" } url && url.Host == Loopback ? url.Port : null;
    }

    private string[] OtherSans(IReadOnlyList<string> sans) =>
        [.. sans.Where(s => IpLiteral.Canonical(s) != Address && s != Url.Host).Distinct(StringComparer.Ordinal)];

    // The peer URL that kubeadm uses if the file has no initial-cluster argument.
    private MemberUrl DefaultPeerUrl() => _file.Config.AdvertiseAddress is string address
        ? new("https", IpLiteral.Canonical(address), 2380)
        : throw new EtcdTopologyException(EtcdError.KubeadmConfigMemberUnnamed, Source);

    private (string Name, MemberUrl Url)[] ReadCluster(string cluster)
    {
        // etcd skips an empty entry, but takes a blank after a comma as part of the next name (types.NewURLsMap).
        List<(string Name, MemberUrl Url)> members = [];
        foreach (string entry in cluster.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            string[] pair = entry.Split('=', 2);
            if (pair[0] != pair[0].Trim())
            {
                throw Unrepresentable("initial-cluster", cluster, $"the list without the blank at '{pair[0]}'");
            }

            MemberUrl? url = pair.Length == 2 ? MemberUrl.Parse(pair[1]) : null;
            if (url is not { Scheme: "https" } || !(url.IsAddress || DnsNames.IsSubdomain(url.Host)))
            {
                throw Unrepresentable("initial-cluster", entry, "name=https://address-or-name:port");
            }

            members.Add((pair[0], url));
        }

        string? repeated = members.GroupBy(m => m.Name, StringComparer.Ordinal).FirstOrDefault(g => g.Count() > 1)?.Key;
        return repeated is null ? [.. members] : throw Unrepresentable("initial-cluster", $"two URLs for {repeated}", "one URL per member");
    }

    private string? Argument(string name) => _file.Config.ExtraArgs.LastOrDefault(a => a.Name == name)?.Value;

    private EtcdTopologyException Unrepresentable(string what, string found, string desired) =>
        new(EtcdError.KubeadmConfigValueUnsupported, Source, what, found, desired);
}
