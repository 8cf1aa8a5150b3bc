using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>Chooses the CA key's host for a topology that names none. Only a first build chooses, and it takes the first member as the
/// kubeadm guide does. An existing cluster may have been built without the key on purpose, so its hosts never get it by default.</summary>
internal static class CaKeyPlacement
{
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(30);

    /// <summary>True if the topology names no host for the key and does not show that the cluster exists.</summary>
    public static bool MayChoose(EtcdTopology topology) => topology is { CaKeyHost: null, ClusterId: null };

    /// <summary>The topology with the choice made, if the hosts show a first build. Otherwise the same topology.</summary>
    /// <param name="looks">The hosts that were inspected.</param>
    public static EtcdTopology Choose(EtcdTopology topology, string stagingPath, IReadOnlyList<MemberFacts> looks)
    {
        // A CA that is still to be created belongs to a new cluster. Otherwise any host may show that the cluster exists.
        bool isFirstBuild = !new StagingFolder(stagingPath).HasCertificates || (looks.Count == topology.Members.Count && looks.All(IsNew));
        return MayChoose(topology) && isFirstBuild ? topology with { CaKeyHost = DefaultHost(topology, stagingPath) } : topology;
    }

    /// <summary>Inspects all hosts, chooses as <see cref="Choose"/> does, and records the choice.</summary>
    public static async Task<EtcdTopology> ChooseAndRecordAsync(
        EtcdTopology topology, string stagingPath, ClusterHosts hosts, Action<string> warn, CancellationToken cancellationToken)
    {
        MemberFacts?[] looks = await Task.WhenAll(topology.Members.Select(InspectAsync));
        EtcdTopology chosen = Choose(topology, stagingPath, [.. looks.OfType<MemberFacts>()]);
        if (chosen.CaKeyHost is { } host)
        {
            return TopologyRecorder.Record(topology, stagingPath, copy => copy with { CaKeyHost = host }, warn);
        }

        if (looks.Contains(null))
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
            return hosts.TryQueryAsync(member, query, AnswerTime, cancellationToken);
        }
    }

    /// <summary>Writes the choice of a run into the operator's topology file, if that file does not have the field yet.</summary>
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
            // The file was moved or broken after it was imported. The staging folder has the choice.
            return false;
        }
    }

    private static string DefaultHost(EtcdTopology topology, string stagingPath)
        => new StagingFolder(stagingPath).HasExternalCa(topology.Members[0]) ? EtcdTopology.NoCaKeyHost : topology.Members[0].Name;

    // Certificates on another host do not count: Copy-EtcdMemberFiles -Member may reach the first member last.
    private static bool IsNew(MemberFacts facts) => facts.Etcd is { IsNone: true, Stopped: null }
        && (facts.Member.Name != facts.Target.Topology.Members[0].Name
            || facts.State.Paths[CaCertificatePath(facts.Target.Topology)].Kind == PathKind.Absent);

    private static string CaCertificatePath(EtcdTopology topology)
        => UnixPath.Join(topology.CertificatesDirectory, KubeadmCertificates.CaCertificateFile);
}
