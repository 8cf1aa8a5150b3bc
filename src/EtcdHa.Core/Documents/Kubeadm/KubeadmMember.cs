using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Documents.Kubeadm;

/// <summary>The member that one configuration file is for, and the arguments by which a topology knows it.</summary>
internal sealed class KubeadmMember
{
    /// <summary>Arguments a topology makes by itself.</summary>
    private static readonly string[] Made =
    [
        "initial-cluster", "initial-cluster-state", MemberArguments.InitialClusterToken, "name", "listen-peer-urls", "listen-client-urls",
        "advertise-client-urls", "initial-advertise-peer-urls",
    ];

    private readonly KubeadmConfigFile _file;

    public KubeadmMember(KubeadmConfigFile file)
    {
        _file = file;
        string? repeated = Made.FirstOrDefault(m => file.Config.ExtraArgs.Where(a => a.Name == m).Distinct().Count() > 1);
        if (repeated is not null)
        {
            IEnumerable<string> values = file.Config.ExtraArgs.Where(a => a.Name == repeated).Select(a => a.Value);
            throw NotTopology(repeated, string.Join(" and ", values), "the argument once");
        }

        Name = file.Config.NodeName ?? Argument("name") ?? throw new EtcdTopologyException(EtcdError.KubeadmConfigMemberUnnamed, Source);
        Cluster = Argument("initial-cluster") is string cluster ? ReadCluster(cluster) : [(Name, AloneAt())];
        if (Cluster.All(m => m.Name != Name))
        {
            string names = string.Join(", ", Cluster.Select(m => m.Name));
            throw new EtcdTopologyException(EtcdError.KubeadmConfigMemberNotInCluster, Source, Name, names);
        }

        Url = Cluster.First(m => m.Name == Name).Url;
        string? advertised = file.Config.AdvertiseAddress is string text ? IpLiteral.Canonical(text) : null;
        if (Url.IsAddress && advertised is not null && advertised != Url.Host)
        {
            throw NotTopology("advertiseAddress", advertised, Url.Host + ", the host of its peer URL in initial-cluster");
        }

        Address = Url.IsAddress ? Url.Host
            : advertised ?? throw NotTopology(
                "initial-cluster", Url.ToString(), "an IP address, or advertiseAddress beside the name: etcd listens on addresses only");

        Metrics = MetricsPort();
    }

    public string Source => _file.Source;

    /// <summary>The node's name, else etcd's.</summary>
    public string Name { get; }

    /// <summary>The members of <c>initial-cluster</c> in its order; the file's own alone when it has none.</summary>
    public IReadOnlyList<(string Name, MemberUrl Url)> Cluster { get; }

    /// <summary>The member's own peer URL, of its address or of its DNS name.</summary>
    public MemberUrl Url { get; }

    /// <summary>Where the member listens.</summary>
    public string Address { get; }

    public int ClientPort => Argument("advertise-client-urls") is not string urls ? 2379
        : MemberUrl.Parse(urls) is { Scheme: "https" } url && url.Host == Url.Host ? url.Port
        : throw NotTopology("advertise-client-urls", urls, $"one https URL of {Url.Host}");

    /// <summary>The port of a metrics listener on loopback; null when the file has another kind of listener.</summary>
    public int? Metrics { get; }

    public string? Token => Argument(MemberArguments.InitialClusterToken);

    /// <summary>The arguments that no field of a topology stands for.</summary>
    public IReadOnlyList<EtcdNameValue> OwnArguments =>
        [.. _file.Config.ExtraArgs.Where(a => !Made.Contains(a.Name) && !(a.Name == EtcdFlags.ListenMetricsUrls && Metrics is not null))];

    public IReadOnlyList<EtcdEnvironmentVariable> ExtraEnvs => _file.Config.ExtraEnvs;

    public IReadOnlyList<string> ServerSans => OtherSans(_file.Config.ServerCertSans);
    public IReadOnlyList<string> PeerSans => OtherSans(_file.Config.PeerCertSans);

    /// <summary>Whether an argument has a URL of this member, which no other one can listen on.</summary>
    public bool IsNamedIn(EtcdNameValue argument)
        => argument.Value.Split(',').Any(url => MemberUrl.Parse(url.Trim())?.Host is { } host && (host == Address || host == Url.Host));

    /// <summary>Refuses a file whose arguments are not those the topology gives the member. What etcd can do without is let go with a
    /// warning.</summary>
    public void CheckSame(EtcdTopology topology, List<string> warnings)
    {
        EtcdMember member = topology.Members.First(m => m.Name == Name);
        IReadOnlyList<EtcdNameValue> desired = MemberArguments.Of(topology, member);
        foreach (string name in Made.Where(m => m is not ("initial-cluster" or MemberArguments.InitialClusterToken)))
        {
            string expected = desired.First(a => a.Name == name).Value;
            string found = Argument(name) ?? KubeadmDefault(name, member);
            string[] all = [.. found.Split(',', StringSplitOptions.TrimEntries).Select(MemberUrl.Canonical)];
            if (Surplus(name, all, expected) is { } warning)
            {
                warnings.Add($"{Source}: {name} {warning}");
            }
            else if (all.Any(value => value != expected))
            {
                throw NotTopology(name, found, expected);
            }
        }
    }

    // What clusters made by hand or grown member by member have, and a topology's have not.
    private static string? Surplus(string name, string[] values, string expected) => name switch
    {
        "initial-cluster-state" when values is ["existing"] => "is existing; etcd looks at it in a member's first start only.",
        "listen-client-urls" or "listen-peer-urls" when values is [var only]
            && MemberUrl.Parse(only) is { Host: "0.0.0.0" or "::" } url && MemberUrl.Parse(expected)! with { Host = url.Host } == url
            => $"is {only}; etcd will listen on {expected} only, as on the documented page.",
        "listen-client-urls" when values.Contains(expected) && values.Where(v => v != expected).ToArray() is [_, ..] others
            && others.All(o => MemberUrl.Parse(o)?.Host is "127.0.0.1" or "::1" or "localhost")
            => $"has {string.Join(" and ", others)} besides; etcd will listen on {expected} only, as on the documented page.",
        _ => null,
    };

    private string KubeadmDefault(string name, EtcdMember member) => name switch
    {
        "name" => Name,
        "initial-cluster-state" => "new",
        "listen-client-urls" => $"https://{EtcdUrls.HostAndPort(Loopback, 2379)},https://{EtcdUrls.HostAndPort(member.Address, 2379)}",
        "advertise-client-urls" => "https://" + EtcdUrls.HostAndPort(member.Address, 2379),
        _ => "https://" + EtcdUrls.HostAndPort(member.Address, 2380),
    };

    private string Loopback => IpLiteral.IsIPv6(Address) ? "::1" : "127.0.0.1";

    private int? MetricsPort() => Argument(EtcdFlags.ListenMetricsUrls) is not string urls ? EtcdManifestShape.KubeadmMetricsPort
        : _file.Config.ExtraArgs.Count(a => a.Name == EtcdFlags.ListenMetricsUrls) > 1 ? null
        : MemberUrl.Parse(urls) is { Scheme: "http" } url && url.Host == Loopback ? url.Port
        : null;

    private string[] OtherSans(IReadOnlyList<string> sans) =>
        [.. sans.Where(s => IpLiteral.Canonical(s) != Address && s != Url.Host).Distinct(StringComparer.Ordinal)];

    // kubeadm's own initial-cluster: this member alone.
    private MemberUrl AloneAt() => _file.Config.AdvertiseAddress is string address
        ? new("https", IpLiteral.Canonical(address), 2380)
        : throw new EtcdTopologyException(EtcdError.KubeadmConfigMemberUnnamed, Source);

    private (string Name, MemberUrl Url)[] ReadCluster(string cluster)
    {
        (string Name, MemberUrl Url)[] members =
        [
            .. cluster.Split(',').Select(entry => entry.Split('=', 2)).Select(pair =>
                pair.Length == 2 && pair[0] == pair[0].Trim() && MemberUrl.Parse(pair[1]) is { Scheme: "https" } url
                    && (url.IsAddress || DnsNames.IsSubdomain(url.Host))
                    ? (pair[0], url)
                    : throw NotTopology("initial-cluster", string.Join('=', pair), "name=https://address-or-name:port")),
        ];
        string? repeated = members.GroupBy(m => m.Name, StringComparer.Ordinal).FirstOrDefault(g => g.Count() > 1)?.Key;
        return repeated is null ? members : throw NotTopology("initial-cluster", $"two URLs of {repeated}", "one URL a member");
    }

    private string? Argument(string name) => _file.Config.ExtraArgs.LastOrDefault(a => a.Name == name)?.Value;

    private EtcdTopologyException NotTopology(string what, string found, string desired) =>
        new(EtcdError.KubeadmConfigNotTopology, Source, what, found, desired);
}
