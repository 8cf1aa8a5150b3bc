namespace EtcdHa.Core.Configuration.Topology;

/// <summary>Rules for the control plane hosts of a topology.</summary>
internal static class ControlPlaneRules
{
    public const string NotListed = "The API servers' client certificate was not checked, because the topology lists no control plane "
        + "hosts. Add them with Import-EtcdCluster -AddControlPlane.";

    public static IReadOnlyList<EtcdSshTarget> ControlPlaneHosts(this EtcdTopology topology) => topology.ControlPlane ?? [];

    /// <summary>
    /// Checks whether the list is explicitly empty, as in a drill. The hosts that the data names are then another cluster's.
    /// </summary>
    public static bool HasNoControlPlane(this EtcdTopology topology) => topology.ControlPlane is [];

    /// <exception cref="EtcdTopologyException"><c>ControlPlaneNotListed</c>.</exception>
    public static void RequireHosts(EtcdTopology topology)
    {
        if (topology.ControlPlaneHosts().Count == 0)
        {
            throw new EtcdTopologyException(EtcdError.ControlPlaneNotListed, topology) { Subject = topology };
        }
    }

    /// <summary>Adds control plane hosts. A host that is already listed gets the new SSH settings.</summary>
    public static EtcdTopology WithControlPlaneHosts(this EtcdTopology topology, IEnumerable<EtcdSshTarget> hosts) => topology with
    {
        ControlPlane = [.. topology.ControlPlaneHosts().Concat(hosts).GroupBy(h => Endpoint(h, topology)).Select(same => same.Last())],
    };

    /// <summary>Removes a member's host from the control plane hosts of a stacked cluster. Any other topology is unchanged.</summary>
    public static EtcdTopology WithoutStackedNode(this EtcdTopology topology, EtcdMember member)
    {
        if (topology.ManagedBy != EtcdManager.Kubeadm || topology.FindControlPlaneHost(member.SshTargetOrDefault()) is not { } node)
        {
            return topology;
        }

        return topology with { ControlPlane = [.. topology.ControlPlaneHosts().Where(host => host != node)] };
    }

    /// <summary>Returns the control plane hosts that are not the nodes of stacked members.</summary>
    public static IReadOnlyList<EtcdSshTarget> WithoutStackedNodes(this EtcdTopology topology)
        => topology.Members.Aggregate(topology, WithoutStackedNode).ControlPlaneHosts();

    public static EtcdSshTarget? FindControlPlaneHost(this EtcdTopology topology, EtcdSshTarget target)
        => topology.ControlPlaneHosts().FirstOrDefault(listed => Endpoint(listed, topology) == Endpoint(target, topology));

    /// <summary>
    /// Throws if a command would change the certificates directory on only some control plane hosts. The topology records one directory for
    /// all of them.
    /// </summary>
    /// <exception cref="EtcdTopologyException"><c>ControlPlaneDirectoryMismatch</c>.</exception>
    public static void RequireOneDirectory(EtcdTopology topology, IEnumerable<EtcdSshTarget> hosts, string directory)
    {
        string current = topology.ControlPlaneCertificatesDir;
        EtcdSshTarget?[] others = [.. topology.ControlPlaneHosts().Except(hosts.Select(topology.FindControlPlaneHost))];
        if (directory != current && others.Length > 0)
        {
            string names = string.Join(", ", others.AsEnumerable());
            throw new EtcdTopologyException(EtcdError.ControlPlaneDirectoryMismatch, directory, names, current) { Subject = directory };
        }
    }

    /// <exception cref="EtcdTopologyException"><c>ControlPlaneHostDuplicate</c>, <c>PortInvalid</c>, <c>TimeoutInvalid</c>.</exception>
    public static void Check(EtcdTopology topology)
    {
        HashSet<string> seen = [];
        foreach (EtcdSshTarget host in topology.ControlPlaneHosts())
        {
            SshNames.Check(host);
            MemberRules.CheckPort(host.Host, "SSH", host.Port);
            MemberRules.CheckTimeout(host.ConnectTimeout, host.Host);
            if (!seen.Add(Endpoint(host, topology)))
            {
                throw new EtcdTopologyException(EtcdError.ControlPlaneHostDuplicate, host.Host);
            }
        }
    }

    private static string Endpoint(EtcdSshTarget host, EtcdTopology topology) => EtcdUrls.HostAndPort(
        IpLiteral.Canonical(host.Host.ToLowerInvariant()), host.Port ?? topology.Ssh.Port ?? EtcdSshTarget.DefaultPort);
}
