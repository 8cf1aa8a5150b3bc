namespace EtcdHa.Lab.Tests.Lab;

/// <summary>Variants of a topology.</summary>
internal static class Topologies
{
    /// <summary>Shortens the SSH connect timeout of hosts that the test makes unreachable. The other hosts keep the default, because a
    /// login can take seconds on a busy machine.</summary>
    public static EtcdTopology WithShortConnectTimeout(this EtcdTopology topology, params LabHost[] hosts) => topology with
    {
        Members =
        [
            .. topology.Members.Select(member => hosts.Any(host => host.Address == member.Address)
                ? member with { Ssh = new EtcdSshTarget(member.Address, 22, "ubuntu") { ConnectTimeout = TimeSpan.FromSeconds(1) } }
                : member),
        ],
    };
}
