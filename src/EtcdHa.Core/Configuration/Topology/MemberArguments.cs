using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Releases;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>
/// Builds a member's extra arguments: the seven of the kubeadm guide, followed by the user's. The kubeadm configuration and the manifest
/// are both generated from this list, so they always agree.
/// </summary>
internal static class MemberArguments
{
    public const string InitialClusterToken = "initial-cluster-token";

    /// <summary>
    /// Returns the topology with one member's settings merged in. The member's argument or variable replaces the topology's. Keeping both
    /// would not work: kubeadm's API up to v1beta3 allows one value per name, and kubeadm 1.31 sorts duplicates by value.
    /// </summary>
    public static EtcdTopology For(this EtcdTopology topology, EtcdMember member) => topology with
    {
        ExtraArgs = [.. topology.ExtraArgs.Where(a => member.ExtraArgs.All(own => own.Name != a.Name)), .. member.ExtraArgs],
        ExtraEnvs = [.. topology.ExtraEnvs.Where(e => member.ExtraEnvs.All(own => own.Name != e.Name)), .. member.ExtraEnvs],
        OmitArgs = [.. topology.OmitArgs.Union(member.OmitArgs)],
        Patches = [.. topology.Patches.Except(member.Patches), .. member.Patches],
    };

    /// <summary>Returns the value of a flag in a member's effective extra arguments, or null if the flag is not set.</summary>
    public static string? ExtraValue(this EtcdMember member, EtcdTopology topology, string flag)
        => (member.ExtraArgs.LastOrDefault(a => a.Name == flag) ?? topology.ExtraArgs.LastOrDefault(a => a.Name == flag))?.Value;

    /// <summary>Returns a member with another IP address. The address is also replaced in its extra arguments and patches.</summary>
    public static EtcdMember At(this EtcdMember member, string address) => member with
    {
        Address = address,
        ExtraArgs = [.. member.ExtraArgs.Select(a => new EtcdNameValue(a.Name, EtcdUrls.WithHost(a.Value, member.Address, address)))],
        Patches = [.. member.Patches.Select(patch => patch with { Patch = AddressOf(member).Replace(patch.Patch, address) })],
    };

    /// <summary>Returns a member on a different host. Its SSH target also changes, so that SSH does not connect to the old host.</summary>
    /// <exception cref="EtcdTopologyException">The address is invalid.</exception>
    public static EtcdMember OnHost(this EtcdMember member, string address)
    {
        address = TopologyRules.ValidateMemberOnHost(member with { Address = address }).Address;
        return address == member.Address ? member : member.At(address) with
        {
            Ssh = member.Ssh is null ? null : member.Ssh with { Host = address, HostKeyFingerprint = null },
        };
    }

    /// <summary>Checks whether SSH connects to a DNS name or an alias of ssh_config, instead of an IP address.</summary>
    public static bool IsReachedByName(this EtcdMember member) => member.Ssh is { } ssh && DnsNames.AsHostName(ssh.Host) is not null;

    /// <summary>Checks whether a text, such as a flag's value or a patch, contains the member's IP address.</summary>
    public static bool IsMentionedIn(this EtcdMember member, string text) => AddressOf(member).IsMatch(text);

    /// <summary>Returns the arguments in the order of the kubeadm guide. The user's own come last.</summary>
    public static IReadOnlyList<EtcdNameValue> Of(EtcdTopology topology, EtcdMember member)
    {
        List<EtcdNameValue> arguments =
        [
            new("initial-cluster", topology.InitialCluster()),
            new(InitialClusterState.Flag, topology.ClusterId is null ? InitialClusterState.New : InitialClusterState.Existing),
        ];
        if (topology.InitialClusterToken is string token)
        {
            arguments.Add(new(InitialClusterToken, token));
        }

        arguments.AddRange(
        [
            new("name", member.Name),
            GivenOr(EtcdUrls.ListenPeerFlag, member.ListenPeerUrl(topology)),
            GivenOr(EtcdUrls.ListenClientFlag, member.ListenClientUrl(topology)),
            GivenOr(EtcdUrls.AdvertiseClientFlag, member.ClientUrl(topology)),
            new("initial-advertise-peer-urls", member.PeerUrl(topology)),
        ]);
        bool metricsGiven = member.ExtraValue(topology, EtcdFlags.ListenMetricsUrls) is not null;
        if (!metricsGiven && member.EffectiveMetricsPort(topology) != EtcdManifestShape.KubeadmMetricsPort)
        {
            arguments.Add(new(EtcdFlags.ListenMetricsUrls, EtcdUrls.DefaultMetricsUrl(member, topology)));
        }

        arguments.AddRange(topology.For(member).ExtraArgs.Where(a => !EtcdUrls.Flags.Contains(a.Name)));
        return arguments;

        EtcdNameValue GivenOr(string flag, string generated) => new(flag, member.ExtraValue(topology, flag) ?? generated);
    }

    private static Regex AddressOf(EtcdMember member)
    {
        // After an IPv4 address, a colon starts the port. After an IPv6 address, it starts another group of a longer address.
        string continuation = member.Address.Contains(':', StringComparison.Ordinal) ? @"[\w.]|:\w" : @"[\w.]";
        return new($@"(?<![\w.:]){Regex.Escape(member.Address)}(?!{continuation})", RegexOptions.CultureInvariant);
    }
}
