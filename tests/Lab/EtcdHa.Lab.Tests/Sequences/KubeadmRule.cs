using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>Rule h, for a stacked cluster: kubeadm's files never change, and the API servers return after a restore.</summary>
internal sealed class KubeadmRule
{
    private readonly Dictionary<LabHost, HostFacts> _original = [];

    public static void RequireApiServers(Observation now, TopologyFile topology)
    {
        foreach (HostFacts host in topology.Members.Select(member => now[member.Host]).Where(host => host.IsReachable))
        {
            ViolationException.ThrowIf(!host.HasApiServer, "h", $"{host.Host} does not have the API server's manifest back");
        }
    }

    public void HostWasReinstalled(LabHost host) => _original.Remove(host);

    public void Check(Observation now)
    {
        foreach (HostFacts host in now.Hosts.Values.Where(host => host.IsReachable))
        {
            if (host.KubeadmFiles.Length > 0)
            {
                _original.TryAdd(host.Host, host);
            }

            if (!_original.TryGetValue(host.Host, out HostFacts? original))
            {
                continue;
            }

            string[] changed = [.. original.KubeadmFiles.Except(host.KubeadmFiles), .. host.KubeadmFiles.Except(original.KubeadmFiles)];
            ViolationException.ThrowIf(changed.Length > 0, "h", $"kubeadm's files on {host.Host} differ: {string.Join(' ', changed)}");
            ViolationException.ThrowIf(
                host.ManifestHash.Length > 0 && host.ManifestHash != original.ManifestHash,
                "h",
                $"etcd's manifest on {host.Host} differs in more than the --initial-cluster flags");
        }
    }
}
