using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Core.Engine;

/// <summary>Queries a member through the other members' hosts. Only the workstation may be cut off from it.</summary>
/// <param name="reachable">The members from whose hosts to connect.</param>
/// <param name="timeout">A dead member costs this time.</param>
internal sealed class UnreachableProbe(
    EtcdTopology topology, IEtcdClusterClient etcd, IReadOnlyList<EtcdMember> reachable, TimeSpan timeout)
{
    /// <summary>Checks whether the member's etcd answers any of the hosts with one of the cluster IDs.</summary>
    public async Task<bool> AnswersAsync(EtcdMember member, IEnumerable<string?> clusterIds, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        string?[] answers = await Task.WhenAll(reachable.Select(from => FactLimits.OrAsync(AskAsync(from), _ => null)));
        return answers.OfType<string>().Any(clusterIds.Contains);

        async Task<string?> AskAsync(EtcdMember from)
            => await etcd.CallFromAsync(topology, from, member, LostHostProbe.ReadClusterId(timeout), limit.Token);
    }
}
