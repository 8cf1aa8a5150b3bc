using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Features.Membership;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Tests.Host.DataDirectory;

namespace EtcdHa.Core.Tests.Features.Membership;

[Integration]
public sealed class ClusterMembershipTests
{
    // This happens if another run replaced the member during the prompt, or if the new member's address belongs to an old member's host.
    [Fact]
    public async Task A_host_is_cleared_only_once_the_cluster_has_no_member_with_its_data()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        await using TestCluster cluster = await TestCluster.CreateAsync(3);
        await using ClusterHosts hosts = cluster.Connections();
        EtcdTopology topology = cluster.Topology;
        string wal = await GiveDataAsync(cluster);
        string[] ids = [EtcdIds.Hex(WalBytes.Ids.MemberId), "1", "2"];
        EtcdClusterMember[] members =
            [.. topology.Members.Select(
                (m, i) => new EtcdClusterMember(ids[i], m.Name, [m.PeerUrl(topology)], [m.ClientUrl(topology)], IsLearner: false))];
        var health = new FakeHealth { Leader = "infra1", Members = members };
        ClusterMembership membership = OfFirst(cluster, hosts, health);

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => membership.ClearHostAsync(isLeaving: false, token));

        Assert.Equal(("HostDataInUse", "manifest"), (error.ErrorId, cluster.Host.Read(MemberItems.ManifestPath)));
        Assert.True(File.Exists(cluster.Host[wal]));

        health.Members = members[1..];
        Assert.Equal(EtcdChange.MovedAside, (await membership.ClearHostAsync(isLeaving: false, token))?.Status);
        Assert.False(File.Exists(cluster.Host[wal]));
    }
    // Each move is valid by itself, but if all addresses change at once, no member finds its peers.
    [Fact]
    public async Task A_membership_change_is_refused_while_another_run_holds_the_host_locks()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        await using TestCluster cluster = await TestCluster.CreateAsync(3);
        await using ClusterHosts hosts = cluster.Connections();
        await using ClusterHosts others = cluster.Connections();
        await GiveDataAsync(cluster);
        others.Begin(TestHost.RunOf("20261126T104227Z-00000002"));
        await ClusterLock.AcquireAsync(others, cluster.Topology.Members, token);

        EtcdLockException error =
            await Assert.ThrowsAsync<EtcdLockException>(() => OfFirst(cluster, hosts, new FakeHealth()).LockAsync(token));

        Assert.Equal("HostLocked", error.ErrorId);
    }

    [Fact]
    public async Task A_move_is_refused_before_the_member_list_changes_if_one_peer_cannot_reach_the_new_address()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync(3);
        await using ClusterHosts hosts = cluster.Connections();
        await GiveDataAsync(cluster);

        // The hosts try the connection with bash. 124 is the exit code of a timeout.
        cluster["infra1"].Install("bash", "echo 'Connection refused' >&2; exit 1");
        cluster["infra2"].Install("bash", "exit 124");
        ClusterMembership membership = OfFirst(cluster, hosts, new FakeHealth { Change = change => Assert.Fail($"{change}") });

        await membership.RequireMovableAsync(EtcdIds.Hex(WalBytes.Ids.MemberId), TestContext.Current.CancellationToken);

        (EtcdMember peer, Exception error) = Assert.Single(cluster.Failures);
        Assert.Equal(("infra2", "PreflightFailed"), (peer.Name, Assert.IsType<EtcdHostException>(error).ErrorId));
    }

    [Fact]
    public async Task No_member_joins_while_another_member_has_force_new_cluster()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync(2);
        await using ClusterHosts hosts = cluster.Connections();
        cluster.Topology = cluster.Topology with { InitialClusterToken = "token" };
        EtcdTopology forced = cluster.Topology with { ExtraArgs = [new("force-new-cluster", "true")] };
        cluster["infra1"].Write(MemberItems.ManifestPath, EtcdManifest.Write(forced, forced.Members[1]));
        ClusterMembership membership = OfFirst(cluster, hosts, new FakeHealth { Change = change => Assert.Fail($"{change}") });

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(
            () => membership.RequireSafeJoinAsync(TestContext.Current.CancellationToken));

        Assert.Equal("ForceNewClusterSet", error.ErrorId);
    }

    // Gives the first member's host a manifest and data, and returns the path of the WAL file.
    private static async Task<string> GiveDataAsync(TestCluster cluster)
    {
        cluster.Host.Unit();
        cluster.Host.Write(MemberItems.ManifestPath, "manifest");
        string wal = cluster.Topology.DataDir + "/member/wal/0.wal";
        cluster.Host.Write(wal, "");
        await File.WriteAllBytesAsync(cluster.Host[wal], WalBytes.Head);
        return wal;
    }

    private static ClusterMembership OfFirst(TestCluster cluster, ClusterHosts hosts, FakeHealth health)
    {
        hosts.Begin(TestHost.RunOf("20261126T104227Z-00000003"));
        var settings = new OperationSettings { HealthTimeout = TimeSpan.FromSeconds(1) };
        return new ClusterMembership(cluster.Context(hosts, health) with { Settings = settings }, cluster.Member, new());
    }
}
