using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.EtcdDataState;

namespace EtcdHa.Core.Tests.Cluster.Etcd;

/// <summary>Membership changes with late or lost responses and temporary refusals, and the comparison of the members' data.</summary>
public sealed class MemberChangeTests : IAsyncDisposable
{
    private const string NewUrl = "https://10.0.0.9:2380";

    private static readonly EtcdTopology Topology = new()
    {
        KubernetesVersion = "v1.36.3",
        Members = [new("infra0", "10.0.0.6"), new("infra1", "10.0.0.7"), new("infra2", "10.0.0.8")],
        InitialClusterToken = "t",
    };

    // No host is contacted, because all members answer.
    private readonly ClusterHosts _hosts = new(null!, _ => throw new NotSupportedException());
    private readonly List<string> _sent = [];

    private List<EtcdClusterMember> _members =
        [.. Topology.Members.Select((m, i) => new EtcdClusterMember($"{i}", m.Name, [m.PeerUrl(Topology)], [m.ClientUrl(Topology)], IsLearner: false))];

    [Fact]
    public async Task Fault49_A_change_whose_answer_is_lost_is_seen_in_the_list_and_not_sent_again()
    {
        ClusterView added = await ChangeAsync(new LearnerAdded(NewUrl), EtcdQuorumAction.Add, MakeAndLose);

        Assert.Equal("add https://10.0.0.9:2380 as a learner", Assert.Single(_sent));
        Assert.Equal((4, 3), (added.Quorum.Members.Count, added.Quorum.Voters));
    }

    [Fact]
    public async Task Fault50_A_learner_that_votes_though_the_answer_was_lost_is_not_let_vote_again()
    {
        Make(new LearnerAdded(NewUrl));

        ClusterView promoted = await ChangeAsync(new LearnerPromoted("9"), EtcdQuorumAction.Promote, MakeAndLose);

        Assert.Equal("promote learner 9", Assert.Single(_sent));
        Assert.Equal(4, promoted.Quorum.Voters);
    }

    [Fact]
    public async Task What_is_done_already_is_not_sent_and_a_refusal_that_may_pass_is_tried_again()
    {
        int refusals = 2;
        void Refuse(MemberChange change)
        {
            if (refusals-- > 0)
            {
                throw new EtcdClusterException(EtcdError.MembershipChangeFailed, "infra0", "etcdserver: unhealthy cluster");
            }

            Make(change);
        }

        await ChangeAsync(new MemberRemoved("2"), EtcdQuorumAction.Remove, Refuse);
        await ChangeAsync(new MemberRemoved("2"), EtcdQuorumAction.Remove, Refuse);

        Assert.Equal(Enumerable.Repeat("remove member 2", 3), _sent);
    }

    [Fact]
    public async Task A_change_that_etcd_goes_on_refusing_ends_with_its_reason()
    {
        EtcdClusterException refused = await Assert.ThrowsAsync<EtcdClusterException>(() => ChangeAsync(
            new LearnerAdded(NewUrl), EtcdQuorumAction.Add,
            _ => throw new EtcdClusterException(EtcdError.MembershipChangeFailed, "infra0", "etcdserver: too many learner members in cluster")));

        Assert.Contains("too many learner members", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(10_000)]
    public async Task A_list_that_no_cluster_can_have_is_not_believed(int count)
    {
        EtcdClusterMember[] lie = [.. Enumerable.Range(0, count).Select(i => new EtcdClusterMember($"{i:x}", "", [], [], IsLearner: false))];
        ClusterView view = await new ClusterObserver(Topology, new FakeHealth { Members = [.. lie] }, _hosts, TimeProvider.System)
            .ObserveAsync([], TestContext.Current.CancellationToken);

        Assert.Equal((false, 3), (view.Quorum.IsMemberListKnown, view.Quorum.Voters));
    }

    [Fact]
    public async Task What_must_not_be_any_more_is_not_sent()
    {
        var quorumGuard = new QuorumGuard(Topology, _hosts, new FakeHealth { Members = _members }, new OperationSettings { StabilityPeriod = TimeSpan.Zero }, OperationLog.Silent, TimeProvider.System);

        EtcdClusterException refused = await Assert.ThrowsAsync<EtcdClusterException>(() => quorumGuard.ChangeMembersAsync(
            new MemberRemoved("2"), new Disruption(EtcdQuorumAction.Remove, []), TestContext.Current.CancellationToken,
            view => view.Find(Topology.Members[2]) is { ServingState: EtcdServingState.Serving } ? new(EtcdError.MemberAlreadyHealthy, "infra2") : null));

        Assert.Equal("MemberAlreadyHealthy", refused.ErrorId);
    }

    public ValueTask DisposeAsync() => _hosts.DisposeAsync();

    private Task<ClusterView> ChangeAsync(MemberChange change, EtcdQuorumAction step, Action<MemberChange> outcome)
    {
        FakeHealth health = null!;
        health = new FakeHealth
        {
            Members = _members,
            Change = sent =>
            {
                _sent.Add(sent.ToString());
                try
                {
                    outcome(sent);
                }
                finally
                {
                    health.Members = _members;
                }
            },
        };
        var settings = new OperationSettings { HealthTimeout = TimeSpan.FromMilliseconds(300), StabilityPeriod = TimeSpan.Zero, PollInterval = TimeSpan.FromMilliseconds(1) };
        var quorumGuard = new QuorumGuard(Topology, _hosts, health, settings, OperationLog.Silent, TimeProvider.System);
        return quorumGuard.ChangeMembersAsync(change, new Disruption(step, []), TestContext.Current.CancellationToken);
    }

    private void MakeAndLose(MemberChange change)
    {
        Make(change);
        throw new EtcdClusterException(EtcdError.MembershipChangeFailed, "infra0", "context deadline exceeded");
    }

    private void Make(MemberChange change) => _members = change switch
    {
        LearnerAdded added => [.. _members, new("9", "", [added.PeerUrl], [], IsLearner: true)],
        LearnerPromoted promoted => [.. _members.Select(m => m.Id == promoted.Id ? m with { IsLearner = false } : m)],
        MemberRemoved removed => [.. _members.Where(m => m.Id != removed.Id)],
        _ => throw new NotSupportedException(),
    };

    [Fact]
    public async Task Data_is_the_same_only_where_hashes_of_one_revision_and_compaction_are()
    {
        // Each member is at a different revision. The hashes are compared at the lowest of them.
        Assert.Equal([Consistent, Consistent, Consistent], await CompareAsync((m, revision) => new(revision == 10 ? 7 : (uint)Newest(m), 5, Newest(m))));
        Assert.Equal([NoMajority, NoMajority, NoMajority], await CompareAsync((m, _) => new((uint)Newest(m), 5, Newest(m))));
        Assert.Equal([Consistent, Inconsistent, Consistent], await CompareAsync((m, _) => new(m.Name == "infra1" ? 1u : 2u, 5, Newest(m))));

        // Two members differ, and the third does not answer.
        Assert.Equal([NoMajority, NoMajority, Unknown], await CompareAsync(
            (m, _) => m.Name == "infra2" ? throw new EtcdClusterException(EtcdError.EtcdHashFailed, m, "timed out") : new(m.Name == "infra1" ? 1u : 2u, 5, Newest(m))));
    }

    [Fact]
    public async Task D2_Members_that_never_get_the_newest_revision_do_not_have_the_same_data()
    {
        Assert.Equal([Consistent, Inconsistent, Consistent], await CompareAsync((m, _) => new(7, 0, m.Name == "infra1" ? 1 : 21), catchesUp: false));
        Assert.Equal([NoMajority, NoMajority, NoMajority], await CompareAsync((m, _) => new(7, 0, m.Name == "infra0" ? 21 : 1), catchesUp: false));
    }

    [Fact]
    public async Task Fault80_Hashes_of_other_compactions_are_no_difference()
    {
        Assert.Equal([Unknown, Unknown, Unknown], await CompareAsync((m, _) => new((uint)Newest(m), Newest(m), Newest(m))));
        int answers = 0;
        Assert.Equal([Consistent, Consistent, Consistent], await CompareAsync((m, _) => answers++ < 6 ? new((uint)Newest(m), Newest(m), Newest(m)) : new(7, 5, Newest(m))));
    }

    [Fact]
    public async Task A_host_that_is_lost_while_data_is_compared_leaves_its_member_unknown_only()
        => Assert.Equal([Consistent, Unknown, Consistent], await CompareAsync((m, _) => m.Name == "infra1"
            ? throw new EtcdSshException(EtcdError.SshConnectionLost, "10.0.0.7") : new(7, 5, Newest(m))));

    private static long Newest(EtcdMember member) => 10 + member.Name[^1] - '0';

    private async Task<IEnumerable<EtcdDataState>> CompareAsync(Func<EtcdMember, long, EtcdDataHash> hash, bool catchesUp = true)
    {
        // The second query is a linearizable read after the hashes. It makes a lagging member catch up.
        FakeHealth health = null!;
        health = new() { Hash = (m, revision) => catchesUp && health.Questions > 1 ? hash(m, revision) with { LatestRevision = 12 } : hash(m, revision) };
        ClusterView view = await new ClusterObserver(Topology, health, _hosts, TimeProvider.System).ObserveAsync([], TestContext.Current.CancellationToken);
        return (await DataComparison.CompareAsync(health, view, TestContext.Current.CancellationToken)).Select(row => row.State);
    }
}
