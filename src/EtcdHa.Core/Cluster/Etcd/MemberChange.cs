using System.Globalization;
using Etcdserverpb;
using ClusterClient = Etcdserverpb.Cluster.ClusterClient;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>
/// A change to etcd's member list. etcd may apply it even though the response is lost, so each change can check whether it is done.
/// </summary>
internal abstract record MemberChange
{
    public abstract bool IsDone(IReadOnlyList<EtcdQuorumMember> members);

    public abstract Task SendAsync(ClusterClient cluster, CancellationToken cancellationToken);

    private protected static ulong Number(string id) => ulong.Parse(id, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
}

/// <summary>Adds a learner. Do not send it to etcd 3.3 or older, which has no learners and would add a voter.</summary>
internal sealed record LearnerAdded(params IReadOnlyList<string> PeerUrls) : MemberChange
{
    public override bool IsDone(IReadOnlyList<EtcdQuorumMember> members) => members.Any(m => m.PeerUrls.Contains(PeerUrls[0]));

    public override Task SendAsync(ClusterClient cluster, CancellationToken cancellationToken) => cluster.MemberAddAsync(
        new MemberAddRequest { PeerURLs = { PeerUrls }, IsLearner = true }, cancellationToken: cancellationToken).ResponseAsync;

    public override string ToString() => $"add {string.Join(',', PeerUrls)} as a learner";
}

/// <summary>Promotes a learner to a voter.</summary>
internal sealed record LearnerPromoted(string Id) : MemberChange
{
    public override bool IsDone(IReadOnlyList<EtcdQuorumMember> members) => members.Any(m => m.Id == Id && !m.IsLearner);

    public override Task SendAsync(ClusterClient cluster, CancellationToken cancellationToken)
        => cluster.MemberPromoteAsync(new MemberPromoteRequest { ID = Number(Id) }, cancellationToken: cancellationToken).ResponseAsync;

    public override string ToString() => $"promote learner {Id}";
}

/// <summary>
/// Changes a member's peer URL. Send it only for a voter, because some etcd 3.5 and 3.6 releases promote a learner when its peer URL
/// changes.
/// </summary>
internal sealed record MemberMoved(string Id, IReadOnlyList<string> PeerUrls) : MemberChange
{
    public override bool IsDone(IReadOnlyList<EtcdQuorumMember> members)
        => members.Any(m => m.Id == Id && m.PeerUrls.Contains(PeerUrls[0]));

    public override Task SendAsync(ClusterClient cluster, CancellationToken cancellationToken) => cluster.MemberUpdateAsync(
        new MemberUpdateRequest { ID = Number(Id), PeerURLs = { PeerUrls } }, cancellationToken: cancellationToken).ResponseAsync;

    public override string ToString() => $"set the peer URL of member {Id} to {string.Join(',', PeerUrls)}";
}

/// <summary>Removes a member. If the member's etcd is running, it exits on its own, and it can never rejoin with the same ID.</summary>
internal sealed record MemberRemoved(string Id) : MemberChange
{
    public override bool IsDone(IReadOnlyList<EtcdQuorumMember> members) => members.All(m => m.Id != Id);

    public override Task SendAsync(ClusterClient cluster, CancellationToken cancellationToken)
        => cluster.MemberRemoveAsync(new MemberRemoveRequest { ID = Number(Id) }, cancellationToken: cancellationToken).ResponseAsync;

    public override string ToString() => $"remove member {Id}";
}
