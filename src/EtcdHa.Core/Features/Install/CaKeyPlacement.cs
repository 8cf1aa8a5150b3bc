using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// Chooses the host for the CA key if the topology names none. Only a first installation makes this choice, and it picks the first member,
/// as the kubeadm guide does. An existing cluster may have been built without the key on purpose, so its hosts never get the key by
/// default.
/// </summary>
internal static class CaKeyPlacement
{
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Returns whether the topology has neither a CA key host nor a cluster ID.</summary>
    public static bool MayChoose(EtcdTopology topology) => topology is { CaKeyHost: null, ClusterId: null };

    /// <summary>
    /// Returns the topology with the CA key host set if this is a first installation. Otherwise, returns the topology unchanged.
    /// </summary>
    /// <param name="allFacts">The hosts that were inspected.</param>
    public static EtcdTopology Choose(EtcdTopology topology, string stagingPath, IReadOnlyList<MemberFacts> allFacts)
    {
        // If the CA does not exist yet, the cluster is new. Otherwise, the cluster is new only if every host was inspected and is new.
        bool isFirstBuild = !new StagingFolder(stagingPath).HasCertificates || (allFacts.Count == topology.Members.Count && allFacts.All(IsNew));
        return MayChoose(topology) && isFirstBuild ? topology with { CaKeyHost = DefaultHost(topology, stagingPath) } : topology;
    }

    /// <summary>Inspects all hosts, chooses as <see cref="Choose"/> does, and records the choice.</summary>
    public static async Task<EtcdTopology> ChooseAndRecordAsync(
        EtcdTopology topology, string stagingPath, ClusterHosts hosts, Action<string> warn, CancellationToken cancellationToken)
    {
        MemberFacts?[] allFacts = await Task.WhenAll(topology.Members.Select(InspectAsync));
        EtcdTopology chosen = Choose(topology, stagingPath, [.. allFacts.OfType<MemberFacts>()]);
        if (chosen.CaKeyHost is { } host)
        {
            return TopologyRecorder.Record(topology, stagingPath, copy => copy with { CaKeyHost = host }, warn);
        }

        if (allFacts.Contains(null))
        {
            warn("The CA key is not copied: a host could not be inspected, so the cluster may exist already. To copy the key, set "
                + $"caKeyHost: {topology.Members[0]} in the topology.");
        }

        return topology;

        Task<MemberFacts?> InspectAsync(EtcdMember member)
        {
            HostQuery<HostEtcd> etcd = HostEtcd.Query(topology, member);
            var query = new HostQuery<MemberFacts>("", answer => new(
                new(topology, member, hosts.NameOf(member), stagingPath), answer, answer.Of(etcd), new Dictionary<string, string>()))
            {
                Steps = [new PendingFileStep(CaCertificatePath(topology), "", 0)],
                Needs = [etcd],
            };
            return hosts.TryQueryAsync(member, query, QueryTimeout, cancellationToken);
        }
    }

    /// <summary>
    /// Writes the CA key host that a run chose into the operator's topology file, unless the file already has that field.
    /// </summary>
    /// <param name="topology">The topology of the run. The run wrote it into the staging folder.</param>
    public static void Record(EtcdTopology topology, string stagingPath, Action<string> warn)
    {
        if (topology is { CaKeyHost: { } host, Path: { } path } && LacksField(path, topology))
        {
            TopologyRecorder.Record(topology, stagingPath, copy => copy with { CaKeyHost = host }, warn);
        }
    }

    private static bool LacksField(string path, EtcdTopology topology)
    {
        try
        {
            return TopologyStore.Load(path) is { CaKeyHost: null } file && file.Members.SequenceEqual(topology.Members);
        }
        catch (EtcdTopologyException)
        {
            // The file was moved or damaged after it was imported. The choice is still recorded in the staging folder.
            return false;
        }
    }

    private static string DefaultHost(EtcdTopology topology, string stagingPath)
        => new StagingFolder(stagingPath).HasExternalCa(topology.Members[0]) ? EtcdTopology.NoCaKeyHost : topology.Members[0].Name;

    // Only the first member's CA certificate counts, because Copy-EtcdMemberFiles -Member may copy to the other hosts first.
    private static bool IsNew(MemberFacts facts) => facts.Etcd is { IsEmpty: true, Stopped: null }
        && (facts.Member.Name != facts.Target.Topology.Members[0].Name
            || facts.State.Paths[CaCertificatePath(facts.Target.Topology)].Kind == PathKind.Absent);

    private static string CaCertificatePath(EtcdTopology topology)
        => UnixPath.Join(topology.CertificatesDirectory, KubeadmCertificates.CaCertificateFile);
}
