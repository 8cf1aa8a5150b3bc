using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Maintenance;
using EtcdHa.Core.Status.Views;
using EtcdHa.Core.Tests.Engine;
using Etcdserverpb;
using Google.Protobuf;

namespace EtcdHa.Core.Tests.Features.Maintenance;

/// <summary>Real members whose databases become full or inconsistent.</summary>
[Integration]
public sealed class EtcdMaintenanceTests
{
    private const int Quota = 4 << 20;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_full_database_is_compacted_and_defragmented_and_accepts_writes_again()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync(arguments: $"--quota-backend-bytes={Quota}");
        EtcdTopology topology = cluster.Topology;
        await cluster.RunMaintenanceAsync(async (hosts, health, quorumGuard, events) =>
        {
            // One key is overwritten repeatedly, so almost all of the database is history.
            EtcdClusterException full = await Assert.ThrowsAsync<EtcdClusterException>(async () =>
            {
                for (int i = 0; i < 100; i++)
                {
                    await health.CallAsync(topology, topology.Members[0], Put("a", 125_000), Token);
                }
            });
            Assert.Contains("database space exceeded", full.Message, StringComparison.Ordinal);
            IReadOnlyList<RaisedAlarm> raised = await ListAsync(health, quorumGuard);
            Assert.All(raised, alarm => Assert.Equal(EtcdAlarmKind.NoSpace, alarm.Alarm));
            Assert.All(raised, alarm => Assert.NotNull(alarm.Member));

            var alarms = new ClusterAlarms(new(topology, cluster.StagingPath, hosts, health) { Events = events }, quorumGuard);
            EtcdClusterException still = await Assert.ThrowsAsync<EtcdClusterException>(() => alarms.ClearAsync(raised, Token));
            Assert.Equal("DatabaseQuotaExceeded", still.ErrorId);
            Assert.NotEmpty(await ListAsync(health, quorumGuard));

            EtcdOperation cleared = await cluster.RunAsync(context => new ClearAlarmsProcedure(context, keepRevisions: 2));

            Assert.Empty(cleared.Errors);
            Assert.Equal(3, cleared.Details.Count);
            Assert.Empty(await ListAsync(health, quorumGuard));
            ClusterView view = await quorumGuard.ObserveAsync(topology.Members, Token);
            Assert.All(topology.Members, m => Assert.InRange(Defragmentation.Of(view, m).SizeBefore, 1, Quota / 4));
            Assert.All(topology.Members, m => Assert.Equal(Quota, Defragmentation.Of(view, m).Quota));
            await health.CallAsync(topology, topology.Members[0], Put("b", 125_000), Token);
        });
    }

    [Fact]
    public async Task A_snapshot_without_keys_still_matches_the_members_after_the_first_write()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync(size: 1);
        EtcdTopology topology = cluster.Topology;
        await cluster.RunMaintenanceAsync(async (_, etcd, quorumGuard, _) =>
        {
            string path = Path.Combine(cluster.StagingPath, "empty.db");
            EtcdSnapshot snapshot = await SnapshotDownload.SaveAsync(etcd, topology, topology.Members[0], path, null, Token);
            await etcd.CallAsync(topology, topology.Members[0], Put("a", 10), Token);

            snapshot = await SnapshotVerifier.CompareAsync(
                etcd, await quorumGuard.ObserveAsync([], Token), snapshot, text => Assert.Fail($"{text}"), Token);

            Assert.Equal(EtcdSnapshotHashCheck.Match, snapshot.HashCheck);
        });
    }

    [Fact]
    [Soak]
    public async Task A_database_that_stays_full_keeps_its_alarm_and_a_snapshot_shows_what_fills_it()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync(arguments: $"--quota-backend-bytes={Quota}");
        EtcdTopology topology = cluster.Topology;
        await cluster.RunMaintenanceAsync(async (hosts, health, quorumGuard, events) =>
        {
            await health.CallAsync(topology, topology.Members[0], Put("/registry/pods/a", 10), Token);
            EtcdOperationError? still = null;
            int count = 0;
            for (int round = 0; still is null; round++)
            {
                Assert.True(round < 9, "It is never full.");
                await Assert.ThrowsAsync<EtcdClusterException>(async () =>
                {
                    for (; count < 100; count++)
                    {
                        await health.CallAsync(topology, topology.Members[0], Put($"/registry/events/{count}", 125_000), Token);
                    }
                });
                still = (await cluster.RunAsync(context => new ClearAlarmsProcedure(context, keepRevisions: 2))).Errors.SingleOrDefault();
            }

            Assert.Equal("DatabaseQuotaExceeded", still.ErrorId);
            Assert.EndsWith("| Test-EtcdSnapshot -Usage", still.RecommendedAction, StringComparison.Ordinal);
            Assert.NotEmpty(await ListAsync(health, quorumGuard));

            string path = Path.Combine(cluster.StagingPath, "full.db");
            await SnapshotDownload.SaveAsync(health, topology, topology.Members[0], path, null, Token);
            IReadOnlyList<EtcdSnapshotUsage> usage = SnapshotVerifier.ReadUsage(path, Token);
            Assert.True(usage[0] is { Name: "events", Keys: >= 10 and < 100, Size: > Quota / 2 });
            Assert.Contains(usage, row => row is { Name: "pods", Keys: 1 });
        });
    }

    [Fact]
    public async Task A_corrupt_member_is_named_and_the_alarm_stays_and_only_that_member_may_be_removed()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync(arguments: "--experimental-corrupt-check-time=1s");
        EtcdTopology topology = cluster.Topology;
        await cluster.RunMaintenanceAsync(async (hosts, health, quorumGuard, events) =>
        {
            await health.CallAsync(topology, topology.Members[0], Put("a", 100), Token);
            Assert.Equal(
                [EtcdDataState.Consistent, EtcdDataState.Consistent, EtcdDataState.Consistent], await CompareAsync(health, quorumGuard));

            await cluster.CorruptAsync(1, new string('a', 100), new string('b', 100));
            IReadOnlyList<RaisedAlarm> raised;
            do
            {
                await Task.Delay(200, Token);
                raised = (await quorumGuard.ObserveAsync([], Token)).Endpoint is null ? [] : await ListAsync(health, quorumGuard);
            }
            while (raised.Count == 0);
            Assert.All(raised, alarm => Assert.Equal(EtcdAlarmKind.Corrupt, alarm.Alarm));
            await cluster.WaitAsync(rows => rows.All(r => r.HasQuorum == true));
            Assert.Equal(
                [EtcdDataState.Consistent, EtcdDataState.Inconsistent, EtcdDataState.Consistent], await CompareAsync(health, quorumGuard));

            var alarms = new ClusterAlarms(new(topology, cluster.StagingPath, hosts, health) { Events = events }, quorumGuard);
            EtcdClusterException refused = await Assert.ThrowsAsync<EtcdClusterException>(() => alarms.ClearAsync(raised, Token));
            Assert.Equal("DataInconsistent", refused.ErrorId);
            Assert.Matches("infra1[^;]*differs from the majority", refused.Message);
            Assert.True(ErrorAdvice.Applies(refused));
            Assert.NotEmpty(await ListAsync(health, quorumGuard));

            // Removing a good member would leave two different hashes without a majority.
            ClusterView view = await quorumGuard.ObserveAsync([], Token);
            refused = await Assert.ThrowsAsync<EtcdClusterException>(() => RemoveAsync(topology.Members[2]));
            Assert.Equal(EtcdQuorumReason.DataCorrupt, Assert.IsType<EtcdQuorumDecision>(refused.Subject).Reason);
            Assert.Equal(2, (await RemoveAsync(topology.Members[1])).Quorum.Voters);

            Task<ClusterView> RemoveAsync(EtcdMember member)
                => quorumGuard.ChangeMembersAsync(
                    new MemberRemoved(view.Find(member)!.Id!), new Disruption(EtcdQuorumAction.Remove, member), Token);
        });
    }

    private static async Task<IEnumerable<EtcdDataState>> CompareAsync(EtcdClusterClient health, QuorumGuard quorumGuard)
        => (await DataComparison.CompareAsync(health, await quorumGuard.ObserveAsync([], Token), Token)).Select(row => row.State);

    private static async Task<IReadOnlyList<RaisedAlarm>> ListAsync(EtcdClusterClient health, QuorumGuard quorumGuard)
        => await ClusterAlarms.ListAsync(health, await quorumGuard.ObserveAsync([], Token), Token);

    internal static EtcdCall<bool> Put(string key, int size)
        => new(EtcdError.ClusterNotWritable, "put", HangGuard.Limit, async (connection, limit) =>
        {
            await connection.Kv.PutAsync(
                new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8(new string('a', size)) },
                cancellationToken: limit);
            return true;
        });
}
