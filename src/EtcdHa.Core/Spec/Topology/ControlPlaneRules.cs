namespace EtcdHa.Core.Spec.Topology;

/// <summary>Rules for the control plane hosts of a topology.</summary>
internal static class ControlPlaneRules
{
    /// <summary>The message that a command reports when the topology lists no control plane hosts.</summary>
    public const string NotListed = "The API servers' client certificate was not checked, because the topology lists no control plane "
        + "hosts. Add the hosts to 'controlPlane' in the topology file, or run Copy-EtcdClientFiles with their host names.";

    /// <summary>Returns the control plane hosts, or an empty list if none are listed.</summary>
    public static IReadOnlyList<EtcdSshTarget> ControlPlaneHosts(this EtcdTopology topology) => topology.ControlPlane ?? [];

    /// <summary>Throws if the topology lists no control plane hosts.</summary>
    /// <exception cref="EtcdTopologyException"><c>ControlPlaneNotListed</c>.</exception>
    public static void RequireHosts(EtcdTopology topology)
    {
        if (topology.ControlPlaneHosts().Count == 0)
        {
            throw new EtcdTopologyException(EtcdError.ControlPlaneNotListed, topology) { Subject = topology };
        }
    }

    /// <summary>
    /// Returns a copy of the topology with the given control plane hosts added. If the topology already lists one of these hosts, the given
    /// SSH settings replace that host's old settings.
    /// </summary>
    public static EtcdTopology WithControlPlaneHosts(this EtcdTopology topology, IEnumerable<EtcdSshTarget> hosts) => topology with
    {
        ControlPlane = [.. topology.ControlPlaneHosts().Concat(hosts).GroupBy(h => Endpoint(h, topology)).Select(same => same.Last())],
    };

    /// <summary>Returns the topology's control plane host that an SSH target refers to, or null if the topology has no such host.</summary>
    public static EtcdSshTarget? FindControlPlaneHost(this EtcdTopology topology, EtcdSshTarget target)
        => topology.ControlPlaneHosts().FirstOrDefault(listed => Endpoint(listed, topology) == Endpoint(target, topology));

    /// <summary>
    /// Throws if a command would change the certificates directory on some control plane hosts but not on all of them. The topology can
    /// record only one certificates directory for all control plane hosts.
    /// </summary>
    /// <exception cref="EtcdTopologyException"><c>ControlPlaneDirectoryMismatch</c>.</exception>
    public static void RequireOneDirectory(EtcdTopology topology, IEnumerable<EtcdSshTarget> hosts, string directory)
    {
        string current = topology.ControlPlaneCertificatesDirectory;
        EtcdSshTarget?[] others = [.. topology.ControlPlaneHosts().Except(hosts.Select(topology.FindControlPlaneHost))];
        if (directory != current && others.Length > 0)
        {
            string names = string.Join(", ", others.AsEnumerable());
            throw new EtcdTopologyException(EtcdError.ControlPlaneDirectoryMismatch, directory, names, current) { Subject = directory };
        }
    }

    /// <summary>
    /// Validates the topology's control plane hosts. Each host must be listed only once, with a valid SSH port and connection timeout.
    /// </summary>
    /// <exception cref="EtcdTopologyException"><c>ControlPlaneHostDuplicate</c>, <c>PortInvalid</c>, <c>TimeoutInvalid</c>.</exception>
    public static void Check(EtcdTopology topology)
    {
        HashSet<string> seen = [];
        foreach (EtcdSshTarget host in topology.ControlPlaneHosts())
        {
            MemberRules.CheckPort(host.HostName, "SSH", host.Port);
            MemberRules.CheckTimeout(host.ConnectTimeout, host.HostName);
            if (!seen.Add(Endpoint(host, topology)))
            {
                throw new EtcdTopologyException(EtcdError.ControlPlaneHostDuplicate, host.HostName);
            }
        }
    }

    private static string Endpoint(EtcdSshTarget host, EtcdTopology topology) => EtcdUrls.HostAndPort(
        IpLiteral.Canonical(host.HostName.ToLowerInvariant()), host.Port ?? topology.Ssh.Port ?? EtcdSshTarget.DefaultPort);
}
