using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Documents.Snapshots;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Tests.Staging;

namespace EtcdHa.Core.Tests.Features.Restore;

/// <summary>Which clusters and sources a restore refuses, and what it verifies.</summary>
public sealed class ClusterRestoreTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Integration]
    [Fact]
    public async Task A_cluster_that_regains_its_quorum_during_the_prompt_is_not_stopped()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync();
        int[] away = [1, 2];
        foreach (int member in away)
        {
            cluster.Signal(member, "STOP");
            Directory.Move(cluster[member]["/var/lib/etcd/member/wal"], cluster[member]["/var/lib/away"]);
        }

        // These hosts do not pass the preflight checks, so the test calls the checks and the first action itself.
        await cluster.RunMaintenanceAsync(async (hosts, health, quorumGuard, events) =>
        {
            var context = new ClusterContext(cluster.Topology, cluster.StagingPath, hosts, health) { Events = events };
            RestoreRequest request = new(cluster.Topology.Members) { ClusterName = $"{cluster.Topology}", Survivor = "infra0" };
            using var restore = new ClusterRestore(context, request, quorumGuard);
            RestoreState shown = await restore.ObserveAsync(Token);
            await restore.Checks.RequireQuorumLostAsync(shown, planned: null, Token);
            foreach (int member in away)
            {
                Directory.Move(cluster[member]["/var/lib/away"], cluster[member]["/var/lib/etcd/member/wal"]);
                cluster.Signal(member, "CONT");
            }

            await cluster.RequireHealthyAsync();
            EtcdClusterException error = await Assert.ThrowsAsync<EtcdClusterException>(() => restore.StopSurvivorAsync(shown, Token));

            Assert.Equal("ClusterHasQuorum", error.ErrorId);
            Assert.True(cluster.IsSameProcess(0));
        });
    }

    [Fact]
    public void Each_restore_starts_above_all_earlier_revisions_even_if_the_clock_is_behind()
    {
        var now = new DateTimeOffset(2026, 12, 24, 0, 0, 0, TimeSpan.Zero);
        long seen = 900_000_000;
        foreach (long? snapshot in new long?[] { 500, 500, null, 400 })
        {
            long revision = snapshot ?? seen;
            long first = revision + RestoreRevisions.After(revision, now).BumpFor(revision);
            Assert.True(first > seen, $"{first} after {seen}");
            now = now.AddSeconds(60);
            seen = first + (60 * 50_000);
        }

        Assert.Equal(seen + 1_000_000_000, 400 + RestoreRevisions.After(seen, DateTimeOffset.UnixEpoch).BumpFor(400));
    }

    [Theory]
    [InlineData(long.MaxValue)]
    [InlineData(long.MaxValue - 1_000_000_002)]
    public void A_revision_that_no_cluster_can_have_reached_does_not_raise_that_of_the_restored_cluster(long claimed)
    {
        DateTimeOffset now = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

        Assert.Equal(RestoreRevisions.After(400, now).First, RestoreRevisions.After(claimed, now).First);
    }

    [Fact]
    public void The_restored_cluster_lists_the_planned_members_and_no_others()
    {
        EtcdTopology topology = Samples.Guide() with { InitialClusterToken = "new" };
        EtcdQuorumMember[] all =
        [
            .. topology.Members.Reverse().Select(m => new EtcdQuorumMember
            {
                Name = m.Name, Id = EtcdIds.Hex(EtcdIds.MemberId(topology, m)), PeerUrls = [m.PeerUrl(topology)], ServingState = default,
            }),
        ];
        EtcdQuorum planned = new() { Topology = topology, Members = all, IsMemberListKnown = true };
        EtcdQuorumMember old = all[0] with { Id = "1" };
        EtcdQuorumMember[][] others = [all[1..], [old, .. all], [old, .. all[1..]], [all[0] with { IsLearner = true }, .. all[1..]]];

        ClusterRestore.RequirePlanned(planned);
        Assert.All(
            others.Select(list => planned with { Members = list }),
            found => Assert.Equal("RestoreMemberListMismatch", ErrorOf(() => ClusterRestore.RequirePlanned(found))));
    }

    [Theory, InlineData(0, null), InlineData(32, null), InlineData(8192, "SnapshotRejected")]
    public void A_snapshot_without_a_checksum_needs_SkipHashCheck_and_a_damaged_snapshot_is_always_refused(int cut, string? whenAllowed)
    {
        using var files = new TemporaryFolder();
        File.WriteAllBytes(files["a.db"], SnapshotReaderTests.Bytes("3.5.30")[..^cut]);
        using var file = OpenSnapshot.Of(files["a.db"], Token);

        string? Error(bool skipsHash) => ErrorOf(() => RestoreSource.Of(file, new([]) { SkipsHashCheck = skipsHash }, Token));

        Assert.Equal(cut == 0 ? null : "SnapshotRejected", Error(skipsHash: false));
        Assert.Equal(whenAllowed, Error(skipsHash: true));
    }

    [Fact]
    [Integration]
    public async Task A_damaged_survivor_database_is_refused_and_its_download_is_deleted()
    {
        using var files = new TemporaryFolder();
        string folder = Directory.CreateDirectory(files["staging"]).FullName;
        byte[] bytes = SnapshotReaderTests.Bytes("3.5.30")[..^32];
        bytes.AsSpan(8192).Clear();
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/var/lib/etcd/db", "");
        await File.WriteAllBytesAsync(host["/var/lib/etcd/db"], bytes, Token);
        RemoteFile database = await RemoteFile.OpenAsync(host.Session, "/var/lib/etcd/db", Token);

        EtcdClusterException error = await Assert.ThrowsAsync<EtcdClusterException>(
            () => new RestoreSource("infra0").FetchAsync(database, folder, Token));

        Assert.Equal("SurvivorDataCorrupt", error.ErrorId);
        Assert.Empty(Directory.GetFiles(folder));
    }

    private static string? ErrorOf(Action action) => ((EtcdClusterException?)Record.Exception(action))?.ErrorId;
}
