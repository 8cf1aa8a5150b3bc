using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Tests.Transport.Ssh;

namespace EtcdHa.Core.Tests.Features.Backup;

public sealed class SnapshotVerifierTests
{
    [Fact]
    public async Task A_snapshot_with_authentication_enabled_is_refused_for_booting_before_any_host_is_contacted()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        EtcdSnapshot snapshot = SnapshotVerifier.Read(Golden.PathOf("snapshots/3.5.30/snapshot.db"), token) with { IsAuthEnabled = true };
        EtcdTopology topology = Samples.Guide();
        await using var hosts = new ClusterHosts(
            new FakeSshConnector(_ => throw new InvalidOperationException("A host was asked.")), _ => TestHost.Target);

        EtcdStagingException error = await Assert.ThrowsAsync<EtcdStagingException>(
            () => SnapshotVerifier.BootAsync(hosts, topology, topology.Members[0], snapshot, RunEvents.Silent, token));

        Assert.Equal("SnapshotAuthEnabled", error.ErrorId);
    }

    [Fact]
    public async Task A_snapshot_of_a_newer_etcd_is_refused_for_booting_before_any_host_is_contacted()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        EtcdSnapshot snapshot = SnapshotVerifier.Read(Golden.PathOf("snapshots/3.6.14/snapshot.db"), token);
        EtcdTopology topology = Samples.Guide("v1.33.13");
        await using var hosts = new ClusterHosts(
            new FakeSshConnector(_ => throw new InvalidOperationException("A host was asked.")), _ => TestHost.Target);

        EtcdClusterException error = await Assert.ThrowsAsync<EtcdClusterException>(
            () => SnapshotVerifier.BootAsync(hosts, topology, topology.Members[0], snapshot, RunEvents.Silent, token));

        Assert.Equal("SnapshotVersionTooNew", error.ErrorId);
    }
}
