using System.Collections.Concurrent;
using System.Text;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Install;

/// <summary>Compares a topology with its hosts and with the cluster that runs there. Changes nothing.</summary>
internal sealed class ClusterComparer(ClusterContext context)
{
    /// <summary>Whether to skip querying etcd, and compare the topology only with the state of the hosts.</summary>
    public bool SkipsMembers { get; init; }

    /// <summary>Returns the differences, grouped by member in topology order; empty if there are none.</summary>
    /// <exception cref="EtcdCertificateException">etcd must be queried, but there is no client certificate.</exception>
    public async Task<IReadOnlyList<EtcdDifference>> CompareAsync(
        PlanRequest request, CancellationToken cancellationToken)
    {
        Task<ClusterView> observing = SkipsMembers
            ? Task.FromResult(ClusterView.NotQueried(request.Topology, "etcd was not queried"))
            : new ClusterObserver(request.Topology, context.Etcd, hosts: null, context.Clock).ObserveAsync([], cancellationToken);
        IReadOnlyList<InstallFacts> allFacts = await context.ObserveHostsAsync(request, HostComponent.ObserveAsync, cancellationToken);
        string image = EtcdImage.For(request.Topology);
        var digests = new ConcurrentDictionary<string, (string Digest, string Tool)>(StringComparer.Ordinal);
        await context.ForEachHostAsync(allFacts.Select(f => f.Member), async (member, token) =>
        {
            HostSession session = await context.Hosts.OpenAsync(member, token);
            KubeletFacts facts = allFacts.First(f => f.Member == member).Answer.Of(KubeletFacts.Query);
            if (await ImagePuller.DigestAsync(session, image, facts, token) is { } digest)
            {
                digests[member.Name] = digest;
            }
        }, cancellationToken);

        // The same image tag can have different digests on different hosts. Treat the digest that most hosts have as the expected one.
        // Each tool reports another kind of digest.
        Dictionary<string, string> most = digests.Values.GroupBy(d => d.Tool, d => d.Digest).ToDictionary(
            tool => tool.Key, tool => tool.Order(StringComparer.Ordinal).CountBy(d => d).MaxBy(count => count.Value).Key);
        ClusterView view = await observing;

        // A member that Stop-EtcdMember has stopped is reported as stopped, and not also as unhealthy.
        string[] stopped = [.. allFacts.Where(f => f.Etcd.Stopped is not null).Select(f => f.Member.Name)];
        EtcdEndpointHealth[] evaluated = [.. view.Answers.Where(r => !stopped.Contains(r.Member!.Name))];
        MembershipDifference[] members = [.. MembershipDifference.Find(request.Topology, request.Members[0], evaluated, view.MemberList)];
        var rows = new List<EtcdDifference>();
        foreach (InstallFacts facts in allFacts)
        {
            byte[] config = Encoding.UTF8.GetBytes(KubeadmConfigWriter.Write(request.Topology, facts.Member));
            var differences = new MemberDifferences(
                facts, facts.Target.Expected() with { KubeadmConfig = config }, context.Clock.GetUtcNow());
            IEnumerable<EtcdDifference> own = HostComponent.All.SelectMany(component => component.Compare(differences));
            if (await AwaitsUpgradeAsync(facts, cancellationToken))
            {
                context.Events.Warning(
                    $"{facts.Member} has not been upgraded yet, so its manifest and kubeadm configuration were not compared. "
                    + "To finish the upgrade or roll it back, follow Get-EtcdCluster.");
                own = own.Where(row => !DependsOnVersion(row, facts));
            }

            rows.AddRange(own);
            if (digests.TryGetValue(facts.Member.Name, out (string Digest, string Tool) found) && found.Digest != most[found.Tool])
            {
                string expected = $"{found.Tool}: {most[found.Tool]}, as on other hosts";
                rows.Add(differences.Row(EtcdDifferenceKind.Image, image, expected, $"{found.Tool}: {found.Digest}"));
            }

            rows.AddRange(members.Where(m => m.Member.Name == facts.Member.Name)
                .Select(m => differences.Row(EtcdDifferenceKind.Membership, m.Target, m.Expected, m.Actual)));
        }

        return rows;
    }

    // Until an interrupted upgrade is finished, a member's old image is not a difference from the topology.
    private async Task<bool> AwaitsUpgradeAsync(InstallFacts facts, CancellationToken cancellationToken)
    {
        if (facts.Etcd.Manifest is not { } manifest || ManifestDifference.ImageOf(manifest) == EtcdImage.For(facts.Target.Topology))
        {
            return false;
        }

        HostSession session = await context.Hosts.OpenAsync(facts.Member, cancellationToken);
        return (await session.QueryAsync(OperationRecord.Query, cancellationToken)).Any(record => record.Kind == OperationKind.Upgrade);
    }

    private static bool DependsOnVersion(EtcdDifference row, InstallFacts facts) => row.Kind switch
    {
        EtcdDifferenceKind.Image or EtcdDifferenceKind.Manifest or EtcdDifferenceKind.ManifestFlag => true,
        EtcdDifferenceKind.Process => facts.Etcd.IsRunning,
        _ => row.Kind == EtcdDifferenceKind.File && row.Target == facts.State.Resolve(MemberItems.KubeadmConfigPath),
    };
}
