using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// Chooses which host stores the CA's private key, if the topology does not specify a host. In a new cluster, the first member's host gets
/// the key, as in the kubeadm HA etcd guide. In an existing cluster, no host is chosen, because the operator may have deliberately kept the
/// key off the hosts.
/// </summary>
internal static class CaKeyPlacement
{
    /// <summary>
    /// Checks whether EtcdHa may still choose which host stores the CA's private key. It may do so only if the topology has no caKeyHost
    /// and no cluster ID yet.
    /// </summary>
    public static bool MayChoose(EtcdTopology topology) => topology is { CaKeyHost: null, ClusterId: null };

    /// <summary>
    /// Chooses the host that gets the CA key when a new cluster is installed, and returns the topology with that host as caKeyHost. For an
    /// existing cluster, returns the topology unchanged.
    /// </summary>
    /// <param name="allFacts">The state of each host that was inspected.</param>
    public static EtcdTopology Choose(EtcdTopology topology, string stagingPath, IReadOnlyList<MemberFacts> allFacts)
        => Choose(topology, stagingPath, allFacts.Count(facts => IsNew(topology, facts.Member, facts.Etcd, HasCa(facts))));

    /// <summary>Chooses the host from the inspection of the cluster guard, which also covers the members that are not installed.</summary>
    public static EtcdTopology Choose(EtcdTopology topology, string stagingPath, ClusterFacts facts, Action<string> warn)
    {
        EtcdTopology chosen = Choose(topology, stagingPath, facts.Hosts.Count(h => IsNew(topology, h.Member, h.Etcd, h.Ca is not null)));
        if (chosen.CaKeyHost is null && facts.Hosts.Count < topology.Members.Count)
        {
            warn("The CA key is not copied to any host. EtcdHa copies the key automatically only for a new cluster. "
                + "A host could not be inspected, so the cluster may exist already. "
                + $"To copy the key, set caKeyHost: {topology.Members[0]} in the topology.");
        }

        return chosen;
    }

    /// <summary>
    /// Records in the operator's topology file which host got the CA key during an installation. Does nothing if the file already has a
    /// caKeyHost field.
    /// </summary>
    /// <param name="topology">The topology that the installation used and wrote into the staging folder.</param>
    public static void Record(EtcdTopology topology, string stagingPath, Action<string> warn)
    {
        if (topology is { CaKeyHost: { } host, Path: { } path } && LacksField(path, topology))
        {
            TopologyStore.Update(topology, stagingPath, copy => copy with { CaKeyHost = host }, warn);
        }
    }

    private static EtcdTopology Choose(EtcdTopology topology, string stagingPath, int newHosts)
    {
        bool isFirstBuild = !new StagingFolder(stagingPath).HasCertificates || newHosts == topology.Members.Count;
        return MayChoose(topology) && isFirstBuild ? topology with { CaKeyHost = DefaultHost(topology, stagingPath) } : topology;
    }

    private static bool LacksField(string path, EtcdTopology topology)
    {
        try
        {
            return TopologyStore.Load(path) is { CaKeyHost: null } file && file.Members.SequenceEqual(topology.Members);
        }
        catch (EtcdTopologyException)
        {
            // The operator's topology file was moved or damaged after the command read it, so do not write caKeyHost to that file. No
            // information is lost, because the staging folder also records which host has the CA key.
            return false;
        }
    }

    private static string DefaultHost(EtcdTopology topology, string stagingPath)
        => new StagingFolder(stagingPath).HasExternalCa(topology.Members[0]) ? EtcdTopology.NoCaKeyHost : topology.Members[0].Name;

    // Returns true if a host shows no sign of an earlier etcd installation. On the first member's host, an existing CA certificate counts
    // as such a sign. On the other hosts it does not count, because Copy-EtcdMemberFiles -Member may have copied the CA certificate there
    // before etcd was ever installed.
    private static bool IsNew(EtcdTopology topology, EtcdMember member, HostEtcd etcd, bool hasCa)
        => etcd is { IsEmpty: true, Stopped: null } && !(hasCa && member.Name == topology.Members[0].Name);

    private static bool HasCa(MemberFacts facts)
        => facts.State.Paths[facts.Member.PathOf(facts.Target.Topology, KubeadmCertificates.CaCertificateFile)].Kind != PathKind.Absent;
}
