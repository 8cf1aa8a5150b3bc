using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>Rule d: the CA key is only where the topology says.</summary>
internal sealed class CaKeyRule(bool hasCaKeyHost)
{
    // The module deletes nothing, so a host that was allowed to have the key may keep its copy.
    private readonly HashSet<LabHost> _allowed = [];

    public void Check(Observation now, TopologyFile topology)
    {
        foreach (HostFacts host in now.Hosts.Values)
        {
            // An interrupted repair has set up the member's new host before the topology has the new address.
            bool isNamed = topology.CaKeyHost is { } name
                && (topology.Members.Contains(new(name, host.Host)) || host.CertificateName == name);
            if (hasCaKeyHost && isNamed)
            {
                _allowed.Add(host.Host);
            }
            else if (host.CaKeyFiles.Length == 0)
            {
                _allowed.Remove(host.Host);
            }

            ViolationException.ThrowIf(
                host.CaKeyFiles.Length > 0 && !_allowed.Contains(host.Host), "d",
                $"{host.Host} has the CA key in {host.CaKeyFiles}, but caKeyHost is {(hasCaKeyHost ? topology.CaKeyHost : "none")}");
        }
    }
}
