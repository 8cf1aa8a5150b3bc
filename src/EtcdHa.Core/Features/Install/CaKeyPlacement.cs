using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// Chooses the host that stores the CA key, if the topology names none. In a new cluster it is the first member's host, as in the kubeadm
/// guide. In an existing cluster none is chosen, because the operator may have kept the key off the hosts on purpose.
/// </summary>
internal static class CaKeyPlacement
{
    public static bool MayChoose(EtcdTopology topology) => topology is { CaKeyHost: null, ClusterId: null };

    /// <summary>Sets caKeyHost for a new cluster. Returns the topology of an existing cluster unchanged.</summary>
    public static EtcdTopology Choose(EtcdTopology topology, string stagingPath, IReadOnlyList<InstallFacts> allFacts)
        => Choose(topology, stagingPath, allFacts.Count(facts => IsNew(topology, facts.Member, facts.Etcd, HasCa(facts))));

    /// <summary>Chooses the host from the inspection of the cluster guard, which also covers the members that are not installed.</summary>
    public static EtcdTopology Choose(EtcdTopology topology, string stagingPath, ClusterFacts facts, Action<Message> warn)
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

    /// <summary>Writes caKeyHost to the topology file, unless the file already has that field.</summary>
    /// <param name="topology">The topology that the installation used and wrote into the staging folder.</param>
    public static void Record(EtcdTopology topology, string stagingPath, Action<Message> warn)
    {
        if (topology is { CaKeyHost: { } host, Path: { } path } && LacksField(path, topology))
        {
            TopologyRecorder.Update(topology, stagingPath, copy => copy with { CaKeyHost = host }, warn);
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
            return TopologyFiles.Load(path) is { CaKeyHost: null } file && file.Members.SequenceEqual(topology.Members);
        }
        catch (EtcdTopologyException)
        {
            // The file was moved or damaged after the command read it. Nothing is lost, because the staging folder also records caKeyHost.
            return false;
        }
    }

    private static string DefaultHost(EtcdTopology topology, string stagingPath)
        => topology.Members.Any(new StagingFolder(stagingPath).HasExternalCa) ? EtcdTopology.NoCaKeyHost : topology.Members[0].Name;

    // A CA certificate shows an earlier installation only on the first member's host. Copy-EtcdMemberFiles -Member may have copied it to
    // the other hosts before etcd was ever installed.
    private static bool IsNew(EtcdTopology topology, EtcdMember member, HostEtcd etcd, bool hasCa)
        => etcd is { IsEmpty: true, Stopped: null } && !(hasCa && member.Name == topology.Members[0].Name);

    private static bool HasCa(InstallFacts facts)
        => facts.State.Paths[facts.Member.PathOf(facts.Target.Topology, KubeadmCertificates.CaCertificateFile)].Kind != PathKind.Absent;
}
