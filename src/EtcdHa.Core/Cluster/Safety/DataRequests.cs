namespace EtcdHa.Core.Cluster.Safety;

/// <summary>A new UID for a cluster that has lost data.</summary>
/// <param name="Backups">Backups that may be the only evidence of the loss.</param>
internal sealed record AcceptDataLossRequest(IReadOnlyList<EtcdMember> Targets, IReadOnlyList<EtcdBackup> Backups)
    : ChangeRequest(ClusterOperation.Operate, Targets)
{
    public override FactParts Needs => FactParts.Quorum | FactParts.UidKeys;

    public override EtcdHaException? OwnRefusal(ClusterFacts facts)
    {
        EtcdTopology topology = facts.Topology;
        if (facts.View.Endpoint is null || facts.Quorum.ClusterId != facts.ClusterId)
        {
            return facts.EtcdFailure
                ?? new EtcdClusterException(EtcdError.MemberListUnavailable, topology, "the cluster has no quorum") { Subject = topology };
        }

        if (facts.Members.FirstOrDefault(host => !facts.IsHealthy(host.Member)) is { } down)
        {
            return new EtcdClusterException(EtcdError.DataLossMemberDown, down.Member) { Subject = down.Member };
        }

        return facts.RecordedHistory.With(Backups).LossOf(facts.ClusterId, facts.UidKeys) is null
            ? new EtcdClusterException(EtcdError.DataLossNotFound, topology) { Subject = topology }
            : null;
    }

    public override bool IsReady(ClusterFacts facts) => Targets.All(facts.CanChange);
}
