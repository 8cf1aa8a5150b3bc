using System.Collections.Concurrent;
using System.Text;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Features.Install;

/// <summary>Compares a topology with its hosts and with the cluster that runs there. Changes nothing.</summary>
internal sealed class ClusterComparer(ClusterContext context)
{
    /// <summary>Whether to compare only the hosts, without querying etcd.</summary>
    public bool SkipsMembers { get; init; }

    /// <returns>The differences, grouped by member in topology order; empty if there are none.</returns>
    /// <exception cref="EtcdCertificateException">etcd must be queried, but there is no client certificate.</exception>
    public async Task<IReadOnlyList<EtcdDifference>> CompareAsync(
        PlanRequest request, CancellationToken cancellationToken)
    {
        Task<(IReadOnlyList<EtcdEndpointHealth>, IReadOnlyList<EtcdClusterMember>?)> asking = QueryAsync(
            request.Topology, cancellationToken);
        IReadOnlyList<MemberFacts> allFacts = await context.ObserveHostsAsync(request, InstallProcedure.ObserveAsync, cancellationToken);
        string image = EtcdImage.For(request.Topology);
        var digests = new ConcurrentDictionary<string, string>(StringComparer.Ordinal);
        await context.ForEachHostAsync(allFacts.Select(l => l.Member), async (member, token) =>
        {
            HostSession session = await context.Hosts.OpenAsync(member, token);
            KubeletFacts facts = allFacts.First(l => l.Member == member).Answer.Of(KubeletFacts.Query);
            if (await ImagePuller.DigestAsync(session, image, facts, token) is { } digest)
            {
                digests[member.Name] = $"{digest.Tool}: {digest.Digest}";
            }
        }, cancellationToken);

        // A tag does not identify the image content, so expect the digest that most hosts have.
        string? most = digests.Values.Order(StringComparer.Ordinal).GroupBy(d => d).MaxBy(g => g.Count())?.Key;
        (IReadOnlyList<EtcdEndpointHealth> answers, IReadOnlyList<EtcdClusterMember>? list) = await asking;

        // Skip the health of stopped members: the host comparison already reports them as stopped.
        string[] stopped = [.. allFacts.Where(l => l.Etcd.Stopped is not null).Select(l => l.Member.Name)];
        EtcdEndpointHealth[] judged = [.. answers.Where(r => !stopped.Contains(r.Member!.Name))];
        MembershipDifference[] members = [.. MembershipDifference.Find(request.Topology, request.Members[0], judged, list)];
        var rows = new List<EtcdDifference>();
        foreach (MemberFacts look in allFacts)
        {
            byte[] config = Encoding.UTF8.GetBytes(KubeadmConfigWriter.Write(request.Topology, look.Member));
            var differences = new MemberDifferences(
                look, look.Target.Expected() with { KubeadmConfig = config }, context.Clock.GetUtcNow());
            IEnumerable<EtcdDifference> own = InstallProcedure.OnHosts.SelectMany(phase => phase.Compare(differences));
            if (await UnfinishedUpgradeAsync(look, cancellationToken) is { } finish)
            {
                context.Events.Warning(
                    $"{look.Member} has not been upgraded yet, so its manifest and kubeadm configuration were not compared. "
                    + $"To finish the upgrade, run {finish}. To roll it back, run Update-EtcdCluster -Undo.");
                own = own.Where(row => !DependsOnVersion(row, look));
            }

            rows.AddRange(own);
            if (digests.TryGetValue(look.Member.Name, out string? digest) && digest != most)
            {
                rows.Add(differences.Row(EtcdDifferenceKind.Image, image, $"{most}, as on other hosts", digest));
            }

            rows.AddRange(members.Where(m => m.Member.Name == look.Member.Name)
                .Select(m => differences.Row(EtcdDifferenceKind.Membership, m.Target, m.Expected, m.Actual)));
        }

        return rows;
    }

    // Returns the command that finishes a pending upgrade of this member. A member that has not been upgraded yet is not drift.
    private async Task<string?> UnfinishedUpgradeAsync(MemberFacts look, CancellationToken cancellationToken)
    {
        if (look.Etcd.Manifest is not { } manifest || ManifestDifference.ImageOf(manifest) == EtcdImage.For(look.Target.Topology))
        {
            return null;
        }

        HostSession session = await context.Hosts.OpenAsync(look.Member, cancellationToken);
        return (await session.QueryAsync(OperationRecord.Query, cancellationToken)).GetValueOrDefault(OperationKind.Upgrade);
    }

    private static bool DependsOnVersion(EtcdDifference row, MemberFacts look) => row.Kind switch
    {
        EtcdDifferenceKind.Image or EtcdDifferenceKind.Manifest or EtcdDifferenceKind.ManifestFlag => true,
        EtcdDifferenceKind.Process => look.Etcd.Own.Count > 0,
        _ => row.Kind == EtcdDifferenceKind.File && row.Target == look.State.Resolve(MemberSteps.KubeadmConfigPath),
    };

    private async Task<(IReadOnlyList<EtcdEndpointHealth>, IReadOnlyList<EtcdClusterMember>?)> QueryAsync(
        EtcdTopology topology, CancellationToken cancellationToken)
    {
        if (SkipsMembers)
        {
            return ([], null);
        }

        IReadOnlyList<EtcdEndpointHealth> rows = await context.Etcd.CheckAsync(topology, cancellationToken);
        return (rows, rows.FirstOrDefault(r => r.HasQuorum == true) is { } endpoint
            ? await context.Etcd.MembersAsync(topology, endpoint.Member!, cancellationToken)
            : null);
    }
}
