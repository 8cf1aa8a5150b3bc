using EtcdHa.Core.Cluster.Facts;

namespace EtcdHa.Core.Cluster.Rules;

/// <summary>Creates deleted keys again through etcd's API. It changes no member, so it needs only a quorum.</summary>
internal sealed record RestoreObjectsRequest() : ChangeRequest(ClusterOperation.Operate, [])
{
    public override FactParts Needs => FactParts.Quorum;

    public override EtcdHaException? OwnRefusal(ClusterFacts facts) => NoQuorumRefusal(facts);

    public override string? WhyNotReady(ClusterFacts facts) => MissingLocks(facts);
}
