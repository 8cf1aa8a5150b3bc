using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.Sessions;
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
        [.. Topology.Members.Select(
            (m, i) => new EtcdClusterMember($"{i}", m.Name, [m.PeerUrl(Topology)], [m.ClientUrl(Topology)], IsLearner: false))];

    [Fact]
    public async Task A_learner_addition_whose_response_is_lost_is_not_sent_again()
    {
        ClusterView added = await ChangeAsync(new LearnerAdded(NewUrl), EtcdQuorumAction.Add, MakeAndLose);

        Assert.Equal("add https://10.0.0.9:2380 as a learner", Assert.Single(_sent));
        Assert.Equal((4, 3), (added.Quorum.Members.Count, added.Quorum.Voters));
    }

    [Fact]
    public async Task A_promotion_whose_response_is_lost_is_not_sent_again()
    {
        Make(new LearnerAdded(NewUrl));

        ClusterView promoted = await ChangeAsync(new LearnerPromoted("9"), EtcdQuorumAction.Promote, MakeAndLose);

        Assert.Equal("promote learner 9", Assert.Single(_sent));
        Assert.Equal(4, promoted.Quorum.Voters);
    }

    [Fact]
    public async Task A_refused_change_is_retried_and_a_completed_change_is_not_sent_again()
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
    public async Task A_change_that_etcd_keeps_refusing_fails_with_the_reason_from_etcd()
    {
        EtcdClusterException refused = await Assert.ThrowsAsync<EtcdClusterException>(() => ChangeAsync(
            new LearnerAdded(NewUrl), EtcdQuorumAction.Add,
            _ => throw new EtcdClusterException(
                EtcdError.MembershipChangeFailed, "infra0", "etcdserver: too many learner members in cluster")));

        Assert.Contains("too many learner members", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(10_000)]
    public async Task A_member_list_with_an_impossible_size_counts_as_unknown(int count)
    {
        EtcdClusterMember[] lie =
            [.. Enumerable.Range(0, count).Select(i => new EtcdClusterMember($"{i:x}", "", [], [], IsLearner: false))];
        ClusterView view = await new ClusterObserver(Topology, new FakeHealth { Members = [.. lie] }, _hosts, TimeProvider.System)
            .ObserveAsync([], TestContext.Current.CancellationToken);

        Assert.Equal((false, 3), (view.Quorum.IsMemberListKnown, view.Quorum.Voters));
    }

    [Fact]
    public async Task A_change_whose_precondition_no_longer_holds_is_refused()
    {
        var quorumGuard = new QuorumGuard(
            Topology, _hosts, new FakeHealth { Members = _members }, new OperationSettings { StabilityPeriod = TimeSpan.Zero },
            OperationLog.Silent, TimeProvider.System);

        EtcdClusterException refused = await Assert.ThrowsAsync<EtcdClusterException>(() => quorumGuard.ChangeMembersAsync(
            new MemberRemoved("2"), new Disruption(EtcdQuorumAction.Remove, []), TestContext.Current.CancellationToken,
            view => view.Find(Topology.Members[2]) is { ServingState: EtcdServingState.Serving }
                ? new(EtcdError.MemberAlreadyHealthy, "infra2")
                : null));

        Assert.Equal("MemberAlreadyHealthy", refused.ErrorId);
    }

    public ValueTask DisposeAsync() => _hosts.DisposeAsync();

    private Task<ClusterView> ChangeAsync(MemberChange change, EtcdQuorumAction step, Action<MemberChange> outcome)
    {
        var health = new FakeHealth { Members = _members };
        health.Change = sent =>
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
        };
        var settings = new OperationSettings
        {
            HealthTimeout = TimeSpan.FromMilliseconds(300),
            StabilityPeriod = TimeSpan.Zero,
            PollInterval = TimeSpan.FromMilliseconds(1),
        };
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
        LearnerAdded added => [.. _members, new("9", "", added.PeerUrls, [], IsLearner: true)],
        LearnerPromoted promoted => [.. _members.Select(m => m.Id == promoted.Id ? m with { IsLearner = false } : m)],
        MemberRemoved removed => [.. _members.Where(m => m.Id != removed.Id)],
        _ => throw new NotSupportedException(),
    };

    [Fact]
    public async Task Data_is_consistent_only_if_the_hashes_of_a_majority_match_at_the_same_revision()
    {
        // Each member is at a different revision. The hashes are compared at the lowest of them.
        Assert.Equal(
            [Consistent, Consistent, Consistent],
            await CompareAsync((m, revision) => new(revision == 10 ? 7 : (uint)Newest(m), 5, Newest(m))));
        Assert.Equal([NoMajority, NoMajority, NoMajority], await CompareAsync((m, _) => new((uint)Newest(m), 5, Newest(m))));
        Assert.Equal([Consistent, Inconsistent, Consistent], await CompareAsync((m, _) => new(m.Name == "infra1" ? 1u : 2u, 5, Newest(m))));

        // Two members differ, and the third does not answer.
        Assert.Equal([NoMajority, NoMajority, Unknown], await CompareAsync(
            (m, _) => m.Name == "infra2"
                ? throw new EtcdClusterException(EtcdError.EtcdHashFailed, m, "timed out")
                : new(m.Name == "infra1" ? 1u : 2u, 5, Newest(m))));
    }

    [Fact]
    public async Task Members_that_never_reach_the_newest_revision_are_not_consistent()
    {
        Assert.Equal(
            [Consistent, Inconsistent, Consistent], await CompareAsync((m, _) => new(7, 0, m.Name == "infra1" ? 1 : 21), catchesUp: false));
        Assert.Equal(
            [NoMajority, NoMajority, NoMajority], await CompareAsync((m, _) => new(7, 0, m.Name == "infra0" ? 21 : 1), catchesUp: false));
    }

    [Fact]
    public async Task Hashes_with_different_compact_revisions_do_not_count_as_inconsistent()
    {
        Assert.Equal([Unknown, Unknown, Unknown], await CompareAsync((m, _) => new((uint)Newest(m), Newest(m), Newest(m))));
        int answers = 0;
        Assert.Equal(
            [Consistent, Consistent, Consistent],
            await CompareAsync((m, _) => answers++ < 6 ? new((uint)Newest(m), Newest(m), Newest(m)) : new(7, 5, Newest(m))));
    }

    [Fact]
    public async Task A_host_that_is_lost_during_a_data_comparison_makes_only_its_own_member_Unknown()
        => Assert.Equal([Consistent, Unknown, Consistent], await CompareAsync((m, _) => m.Name == "infra1"
            ? throw new EtcdSshException(EtcdError.SshConnectionLost, "10.0.0.7") : new(7, 5, Newest(m))));

    private static long Newest(EtcdMember member) => 10 + member.Name[^1] - '0';

    private async Task<IEnumerable<EtcdDataState>> CompareAsync(Func<EtcdMember, long, EtcdDataHash> hash, bool catchesUp = true)
    {
        // The second query is a linearizable read after the hashes. It makes a lagging member catch up.
        var health = new FakeHealth();
        health.Hash = (m, revision) => catchesUp && health.QueryCount > 1
            ? hash(m, revision) with { LatestRevision = 12 }
            : hash(m, revision);
        ClusterView view = await new ClusterObserver(Topology, health, _hosts, TimeProvider.System)
            .ObserveAsync([], TestContext.Current.CancellationToken);
        return (await DataComparison.CompareAsync(health, view, TestContext.Current.CancellationToken)).Select(row => row.State);
    }
}
