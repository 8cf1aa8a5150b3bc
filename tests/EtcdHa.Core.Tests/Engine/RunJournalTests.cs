using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Tests.Transport.Ssh;

namespace EtcdHa.Core.Tests.Engine;

/// <summary>SSH drops while a host is being locked. A run begins with all its locks and its journal, or not at all.</summary>
[Integration]
public sealed class RunJournalTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(0, null)] // The lock request does not reach the host.
    [InlineData(null, 0)] // The host takes the lock, but the response is lost.
    public async Task After_one_dropped_connection_the_run_still_gets_its_locks_and_its_journal(int? inputEnd, int? outputEnd)
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        var drop = new SshFault { BreakInputAt = inputEnd, BreakOutputAt = outputEnd };
        FaultySshConnector ssh = new(cluster.Host.Shell) { OnCommand = command => command == 1 ? drop : null };

        await BeginAsync(cluster, ssh, async () =>
        {
            Assert.Equal(2, ssh.Connections);
            Assert.Single(WorkstationJournal.Read(cluster.StagingPath));
            Assert.Equal("StagingLocked", Assert.Throws<EtcdLockException>(() => StagingLock.Take(cluster.StagingPath)).ErrorId);
            EtcdLockException locked = await Assert.ThrowsAsync<EtcdLockException>(() => cluster.Host.Session.AcquireLockAsync(Token));
            Assert.Equal("HostLocked", locked.ErrorId);
        });
    }

    [Fact]
    public async Task If_every_connection_drops_the_run_does_not_begin_and_creates_no_staging_folder()
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        FaultySshConnector ssh = new(cluster.Host.Shell) { OnCommand = _ => new SshFault { BreakInputAt = 0 } };

        await Assert.ThrowsAsync<EtcdSshException>(() => BeginAsync(cluster, ssh, () => Task.CompletedTask));

        Assert.False(Directory.Exists(cluster.StagingPath));
    }

    private static async Task BeginAsync(TestCluster cluster, FaultySshConnector ssh, Func<Task> begun)
    {
        HostRun hostRun = TestHost.RunOf("20261126T104227Z-00000002");
        await using var hosts = new ClusterHosts(ssh, _ => TestHost.Target);
        using var journal = new RunJournal(hostRun, TimeProvider.System);
        hosts.Begin(hostRun);
        await journal.BeginAsync(
            cluster.StagingPath, isRequired: true, token => ClusterLock.AcquireAsync(hosts, cluster.Topology.Members, token), Token);
        await begun();
    }
}
