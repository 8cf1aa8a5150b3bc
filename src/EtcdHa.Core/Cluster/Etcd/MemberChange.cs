using System.Globalization;
using Etcdserverpb;
using ClusterClient = Etcdserverpb.Cluster.ClusterClient;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>A change of who a cluster's members are. An answer may be lost though the change was made: so each knows what the list of
/// members looks like then.</summary>
internal abstract record MemberChange
{
    public abstract bool IsDone(IReadOnlyList<EtcdQuorumMember> members);

    public abstract Task SendAsync(ClusterClient cluster, CancellationToken cancellationToken);

    private protected static ulong Number(string id) => ulong.Parse(id, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
}

/// <summary>A member is added that does not vote yet. etcd 3.3 and older do not know such, and would let it vote at once.</summary>
internal sealed record LearnerAdded(string PeerUrl) : MemberChange
{
    public override bool IsDone(IReadOnlyList<EtcdQuorumMember> members) => members.Any(m => m.PeerUrls.Contains(PeerUrl));

    public override Task SendAsync(ClusterClient cluster, CancellationToken cancellationToken) => cluster.MemberAddAsync(
        new MemberAddRequest { PeerURLs = { PeerUrl }, IsLearner = true }, cancellationToken: cancellationToken).ResponseAsync;

    public override string ToString() => $"add {PeerUrl} as a learner";
}

/// <summary>A learner votes from now on.</summary>
internal sealed record LearnerPromoted(string Id) : MemberChange
{
    public override bool IsDone(IReadOnlyList<EtcdQuorumMember> members) => members.Any(m => m.Id == Id && !m.IsLearner);

    public override Task SendAsync(ClusterClient cluster, CancellationToken cancellationToken)
        => cluster.MemberPromoteAsync(new MemberPromoteRequest { ID = Number(Id) }, cancellationToken: cancellationToken).ResponseAsync;

    public override string ToString() => $"let learner {Id} vote";
}

/// <summary>A member's peers reach it elsewhere from now on. It must vote: some etcd 3.5 and 3.6 let a learner vote by this.</summary>
internal sealed record MemberMoved(string Id, string PeerUrl) : MemberChange
{
    public override bool IsDone(IReadOnlyList<EtcdQuorumMember> members) => members.Any(m => m.Id == Id && m.PeerUrls.Contains(PeerUrl));

    public override Task SendAsync(ClusterClient cluster, CancellationToken cancellationToken) => cluster.MemberUpdateAsync(
        new MemberUpdateRequest { ID = Number(Id), PeerURLs = { PeerUrl } }, cancellationToken: cancellationToken).ResponseAsync;

    public override string ToString() => $"member {Id} is at {PeerUrl}";
}

/// <summary>A member leaves; its etcd, where one runs, ends by itself and is never let in again.</summary>
internal sealed record MemberRemoved(string Id) : MemberChange
{
    public override bool IsDone(IReadOnlyList<EtcdQuorumMember> members) => members.All(m => m.Id != Id);

    public override Task SendAsync(ClusterClient cluster, CancellationToken cancellationToken)
        => cluster.MemberRemoveAsync(new MemberRemoveRequest { ID = Number(Id) }, cancellationToken: cancellationToken).ResponseAsync;

    public override string ToString() => $"remove member {Id}";
}
