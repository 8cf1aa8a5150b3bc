using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Status.Diagnosis;
using static EtcdHa.EtcdDataState;

namespace EtcdHa.Core.Tests.Cluster.Quorum;

public sealed class DataComparisonTests
{
    private static readonly ClusterView View = ModelFacts.Of(new([ModelHost.Healthy, ModelHost.Healthy, ModelHost.Healthy])).View;

    private static EtcdTopology Topology => View.Quorum.Topology with { ClusterId = "c" };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(500, 400, 600, 0)]
    [InlineData(500, 400, 120, 0)]
    [InlineData(500, 0, 900, 800)]
    public async Task Members_that_stay_compacted_to_different_revisions_have_different_data(
        long oldRevision, long oldCompaction, long newRevision, long newCompaction)
    {
        FakeHealth health = new()
        {
            Hash = (member, revision) => member.Name == "infra0"
                ? HashAt(revision, new(1, oldCompaction, oldRevision))
                : HashAt(revision, new(2, newCompaction, newRevision)),
        };

        Assert.Equal([NoMajority, NoMajority, NoMajority], await CompareAsync(health));
    }

    [Fact]
    public async Task A_member_that_applies_writes_and_a_compaction_late_has_the_same_data()
    {
        FakeHealth health = new();
        health.Hash = (member, revision) => HashAt(revision, IsLate(member) ? new(1, 0, 100) : new(2, 300, 900));

        Assert.All(await CompareAsync(health), state => Assert.True(state is Consistent or Unknown));

        // A linearizable read returns only when the member has caught up.
        bool IsLate(EtcdMember member) => member.Name == "infra0" && health.QueryCount == 0;
    }

    [Fact]
    public async Task Hashes_at_different_revisions_are_not_compared()
    {
        int calls = 0;
        FakeHealth health = new() { Hash = (_, _) => ++calls <= 3 ? throw Failure("timed out") : new((uint)calls, 0, calls) };

        Assert.Equal([Unknown, Unknown, Unknown], await CompareAsync(health));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public async Task The_health_check_fails_for_all_members_if_their_data_differs(uint hashOfFirst, bool isHealthy)
    {
        FakeHealth health = new() { Hash = (member, _) => new(member.Name == "infra0" ? hashOfFirst : 1, 0, 50) };
        EtcdEndpointHealth[] rows = [.. (await health.CheckAsync(Topology, Token)).Select(row => row with { Topology = Topology })];

        IReadOnlyList<EtcdEndpointHealth> judged = await HealthAgreement.ApplyAsync(health, rows, HangGuard.Limit, Assert.Fail, Token);

        Assert.Equal([isHealthy, isHealthy, isHealthy], judged.Select(row => row.Healthy));
    }

    [Fact]
    public async Task The_health_check_names_different_data_also_if_the_members_answer_only_reads()
    {
        FakeHealth health = new()
        {
            EditRow = row => row with { Healthy = false, Error = "timed out" },
            Hash = (member, _) => new(member.Name == "infra0" ? 2u : 1u, 0, 50),
        };
        IReadOnlyList<EtcdEndpointHealth> rows = await health.CheckAsync(Topology, Token);

        IReadOnlyList<EtcdEndpointHealth> judged = await HealthAgreement.ApplyAsync(health, rows, HangGuard.Limit, Assert.Fail, Token);

        Assert.All(judged, row => Assert.Equal("the data on infra0 differs from that on infra1, infra2; timed out", row.Error));
    }

    [Fact]
    public async Task The_health_check_hashes_equal_data_once_at_the_highest_revision()
    {
        List<long> revisions = [];
        FakeHealth health = new()
        {
            Hash = (_, revision) =>
            {
                revisions.Add(revision);
                return new(1, 0, 60);
            },
        };
        EtcdEndpointHealth[] rows = [.. (await health.CheckAsync(Topology, Token)).Select((row, i) => row with { Revision = 48 + i })];

        IReadOnlyList<EtcdEndpointHealth> judged = await HealthAgreement.ApplyAsync(health, rows, HangGuard.Limit, Assert.Fail, Token);

        Assert.All(judged, row => Assert.True(row.Healthy));
        Assert.Equal([50, 50, 50], revisions);
    }

    [Theory]
    [InlineData(50, true)]
    [InlineData(40, false)]
    public async Task The_health_check_hashes_a_large_database_only_if_a_member_stays_behind(long revisionAfterRead, bool isHealthy)
    {
        int hashes = 0;
        FakeHealth health = new()
        {
            Key = new(null, revisionAfterRead),
            Hash = (member, _) =>
            {
                Interlocked.Increment(ref hashes);
                return new(member.Name == "infra0" ? 2u : 1u, 0, 50);
            },
        };
        EtcdEndpointHealth[] rows =
        [
            .. (await health.CheckAsync(Topology, Token))
                .Select((row, i) => row with { Topology = Topology, DbSize = 2L << 30, Revision = i == 0 ? 40 : 50 }),
        ];

        IReadOnlyList<EtcdEndpointHealth> judged = await HealthAgreement.ApplyAsync(health, rows, HangGuard.Limit, Assert.Fail, Token);

        Assert.Equal([isHealthy, isHealthy, isHealthy], judged.Select(row => row.Healthy));
        Assert.Equal(isHealthy, hashes == 0);
    }

    [Fact]
    public async Task A_member_that_stays_behind_fails_the_health_check_also_if_the_hashes_take_too_long()
    {
        FakeHealth health = new() { Key = new(null, 40), Hash = (_, _) => throw new OperationCanceledException() };
        IReadOnlyList<EtcdEndpointHealth> checks = await health.CheckAsync(Topology, Token);
        EtcdEndpointHealth[] rows = [.. checks.Select((row, i) => row with { Revision = i == 0 ? 40 : 50 })];

        IReadOnlyList<EtcdEndpointHealth> judged = await HealthAgreement.ApplyAsync(health, rows, HangGuard.Limit, _ => { }, Token);

        Assert.All(judged, row => Assert.Equal("a read through the quorum left infra0 at a lower revision", row.Error));
    }

    [Fact]
    public async Task The_health_check_fails_if_the_members_agree_on_another_cluster_ID_than_the_topology()
    {
        FakeHealth health = new() { EditRow = row => row with { ClusterId = "bb" } };
        IReadOnlyList<EtcdEndpointHealth> rows = await health.CheckAsync(Topology with { ClusterId = "aa" }, Token);

        IReadOnlyList<EtcdEndpointHealth> judged = await HealthAgreement.ApplyAsync(health, rows, HangGuard.Limit, Assert.Fail, Token);

        Assert.All(
            judged, row => Assert.StartsWith("the cluster ID is bb, but your files have aa", row.Error, StringComparison.Ordinal));
        Assert.DoesNotContain(judged, row => row.Healthy);
    }

    private static EtcdDataHash HashAt(long revision, EtcdDataHash data)
        => revision > 0 && revision < data.CompactRevision ? throw Failure("mvcc: required revision has been compacted") : data;

    private static EtcdClusterException Failure(string reason) => new(EtcdError.EtcdHashFailed, "endpoint", reason);

    private static async Task<EtcdDataState[]> CompareAsync(FakeHealth health)
        => [.. (await DataComparison.CompareAsync(health, View, Token)).Select(row => row.State)];
}
