using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.Etcd;
using static EtcdHa.EtcdMemberState;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>The state of a member, from etcd's member list and the member's host.</summary>
public sealed class MemberStatusesTests
{
    private const ulong Cluster = 0xC;
    private const string Manifest = "manifest";

    private static readonly EtcdMember Member = new("infra2", "10.0.0.8");

    private static readonly EtcdTopology Topology =
        new() { KubernetesVersion = "v1.36.3", Members = [new("infra0", "10.0.0.6"), new("infra1", "10.0.0.7"), Member] };

    private static readonly EtcdQuorumMember DownEntry =
        new() { Name = "infra2", Id = "2", Member = Member, ServingState = EtcdServingState.NotServing, Reason = "connection refused" };

    private static readonly EtcdEndpointHealth FollowerHealth =
        new() { Endpoint = "", Healthy = true, HasQuorum = false, Took = default, RaftIndex = 90 };

    private static readonly (EtcdMemberState State, EtcdQuorumMember? Entry, HostEtcd? Host, string Log)[] Cases =
    [
        (Healthy, DownEntry with { ServingState = EtcdServingState.Serving }, Host(2), ""),
        (Down, DownEntry, Host(2), "no space left on device"),
        (Down, DownEntry, Host(2) with { Manifest = null }, ""),
        (Down, DownEntry, Host(2) with { IsKubeletRunning = false }, ""),
        (Stopped, DownEntry, Host(2) with { Manifest = null, Stopped = Manifest }, ""),
        (DataLost, DownEntry, Host(null) with { Manifest = null, Stopped = Manifest }, ""),
        (Unknown, DownEntry with { ServingState = EtcdServingState.Unknown }, null, ""),

        // Unfinished joins.
        (CatchingUp, DownEntry with { IsLearner = true, Health = FollowerHealth }, Host(2), ""),
        (NotStarted, DownEntry with { Name = "2", IsLearner = true }, Host(null) with { Manifest = null }, ""),
        (StartFailed, DownEntry with { Name = "2", IsLearner = true }, Host(null), "member count is unequal"),

        // Data problems that a start cannot fix.
        (DataLost, DownEntry, Host(null), ""),
        (DataLost, DownEntry, Host(1), ""),

        // The member is in the topology, but not in the member list.
        (NotAdded, null, Host(null) with { Manifest = null }, ""),
        (NotAdded, null, Host(2) with { DataIds = new(2, 0xD) }, ""),
    ];

    [Fact]
    public void The_state_follows_from_the_member_list_and_the_host() => Assert.All(Cases, row =>
    {
        EtcdMemberStatus found = MemberState.Determine(View(row.Entry, row.Host), Member, row.Entry, row.Log);

        Assert.Equal((row.State, "infra2"), (found.State, found.Name));
        Assert.Contains(row.Log, found.Reason, StringComparison.Ordinal);
    });

    // The log of etcd 3.5.30 if its own name or the number of members is wrong.
    [Theory]
    [InlineData("discovery failed: couldn't find local name \"infra2\" in the initial cluster configuration")]
    [InlineData("discovery failed: error validating peerURLs {ClusterID:c Members:[]}: member count is unequal")]
    public void A_learner_with_a_wrong_initial_cluster_is_StartFailed_and_the_etcd_log_is_quoted(string log)
    {
        EtcdQuorumMember learner = DownEntry with { Name = "2", IsLearner = true };

        EtcdMemberStatus found = MemberState.Determine(View(learner, Host(null)), Member, learner, log);

        Assert.Equal(StartFailed, found.State);
        Assert.Contains(log, found.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_removed_member_whose_host_keeps_starting_etcd_is_reported_as_Removed()
    {
        EtcdMemberStatus found = MemberState.Determine(View(null, Host(2)), Member, null, "");

        Assert.Equal((Removed, EtcdContainerState.Starting), (found.State, found.Container));
    }

    [Theory]
    [InlineData("tocommit(317) is out of range [lastIndex(0)]. Was the raft log corrupted, truncated, or lost?")]
    [InlineData("discovery failed: member 2 has already been bootstrapped")]
    public void A_member_whose_etcd_log_shows_wiped_data_is_reported_as_DataLost(string log)
    {
        EtcdMemberStatus found = MemberState.Determine(View(DownEntry, Host(2)), Member, DownEntry, log);

        Assert.Equal(DataLost, found.State);
        Assert.Contains(log, found.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_member_that_only_the_cluster_lists_is_reported_as_NotInTopology_with_its_ID()
    {
        EtcdQuorumMember entry = DownEntry with { Name = "web", Id = "5a", Member = null, PeerUrls = ["https://10.0.0.9:2380"] };

        EtcdMemberStatus found = MemberState.Determine(View(entry, null), null, entry, "");

        Assert.Equal((NotInTopology, "web", "5a", null), (found.State, found.Name, found.MemberId, found.Member));
    }

    [Fact]
    public void The_status_of_a_learner_shows_its_lag_behind_the_leader()
    {
        EtcdQuorumMember learner = DownEntry with { IsLearner = true, Health = FollowerHealth };
        EtcdQuorumMember leader = DownEntry with { Name = "infra0", IsLeader = true, Health = FollowerHealth with { RaftIndex = 120 } };
        ClusterView view = View(learner, Host(2));
        view = view with { Quorum = view.Quorum with { Members = [leader, learner] } };

        EtcdMemberStatus found = MemberState.Determine(view, Member, learner, "");

        Assert.Equal((EtcdMemberRole.Learner, 30ul, EtcdDataOwner.ThisMember), (found.Role, found.Lag, found.Data));
    }

    [Fact]
    public void The_leader_has_no_lag_although_a_follower_has_answered_later()
    {
        EtcdQuorumMember leader = DownEntry with { IsLeader = true, Health = FollowerHealth };
        EtcdQuorumMember follower = DownEntry with { Name = "infra0", Health = FollowerHealth with { RaftIndex = 120 } };
        ClusterView view = View(leader, Host(2));
        view = view with { Quorum = view.Quorum with { Members = [follower, leader] } };

        Assert.Equal(0ul, MemberState.Determine(view, Member, leader, "").Lag);
    }

    // A host with a manifest and no running etcd. dataOf is the member ID in its data; null means no data.
    private static HostEtcd Host(ulong? dataOf)
        => new(
            [], [], IsKubeletRunning: true, Manifest,
            new DataOwnership(dataOf is null ? EtcdDataOwner.None : EtcdDataOwner.ThisCluster, ""))
        {
            DataIds = dataOf is { } id ? new WalMetadata(id, Cluster) : null,
        };

    private static ClusterView View(EtcdQuorumMember? entry, HostEtcd? host) => new()
    {
        Quorum = new EtcdQuorum { Topology = Topology, ClusterId = "c", IsMemberListKnown = true, Members = entry is null ? [] : [entry] },
        Hosts = host is null ? new Dictionary<string, HostEtcd>() : new Dictionary<string, HostEtcd> { [Member.Name] = host },
    };
}
