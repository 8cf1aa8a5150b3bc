using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Core.Host;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Features.Maintenance;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Features.Restore;

[Integration]
public sealed class RecoveryOptionsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Fault76_The_newest_data_comes_first_a_survivors_or_a_snapshots()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync(size: 1);
        (EtcdTopology topology, EtcdMember member) = (cluster.Topology, cluster.Topology.Members[0]);
        await cluster.CareAsync(async (hosts, health, _, _) =>
        {
            EtcdSnapshot older = await WriteAndSaveAsync("older");
            EtcdSnapshot same = await WriteAndSaveAsync("same");
            EtcdSnapshot newer = same with { Path = "newer", Revision = 500 };
            EtcdSnapshot foreign = same with { Path = "foreign", Revision = 900, Members = [new("1", "a") { PeerUrls = ["https://a:1"] }] };
            cluster.Signal(0, "KILL");
            File.SetLastWriteTimeUtc(older.Path, DateTime.UtcNow.AddHours(1));
            var options = new RecoveryOptions(new(topology, cluster.StagingPath, hosts, health));

            EtcdRecoveryOption[] found = [.. (await options.FindAsync([foreign, older, newer], Token)).Skip(1)];

            Assert.Equal(["newer", "infra0", older.Path, "foreign"], found.Select(o => o.Source));
            Assert.Equal((same.Revision, same.ConsistentIndex, same.Term), (found[1].Revision, found[1].Index, found[1].Term));
            Assert.Matches($@"\b{older.Revision}\b.*\b500\b", found[2].DataLoss);
            Assert.Equal([2, 3, 4, null], found.Select(o => o.Number));
            Assert.Equal((EtcdRecoveryMethod.None, ""), (found[3].Method, found[3].Command));

            cluster[0].Write("/var/lib/etcd/member/snap/db", "damaged");
            Assert.Equal([older.Path, "infra0"], (await options.FindAsync([older], Token)).Skip(1).Select(o => o.Source));

            async Task<EtcdSnapshot> WriteAndSaveAsync(string name)
            {
                for (int i = 0; i < 10; i++)
                {
                    await health.CallAsync(topology, member, EtcdMaintenanceTests.Put(name, 100_000), Token);
                }

                return await SnapshotDownload.SaveAsync(health, topology, member, Path.Combine(cluster.StagingPath, name), null, Token);
            }
        });
    }

    [Theory]
    [InlineData("infra2", true)]
    [InlineData("infra1, infra2", false)]
    public async Task A_restore_option_names_the_unreachable_hosts_and_leaves_out_only_a_minority(string unreachable, bool isLeftOut)
    {
        await using TestCluster cluster = await TestCluster.CreateAsync(3);
        await using var hosts = new ClusterHosts(
            new Partitioned(cluster, unreachable), member => new(member.Address, 22, "ubuntu", [], [], EtcdHostKeyPolicy.Strict, null, TimeSpan.FromSeconds(5)));
        var snapshot = new EtcdSnapshot
        {
            Path = "/backup.db",
            Length = 1,
            Sha256 = "",
            Members = [.. cluster.Topology.Members.Select(m => new EtcdSnapshotMember("1", m.Name) { PeerUrls = [$"https://{m.Address}:2380"] })],
        };
        var options = new RecoveryOptions(cluster.Context(hosts, new FakeHealth { Answers = _ => false }));

        EtcdRecoveryOption restore = Assert.Single(await options.FindAsync([snapshot], Token), o => o.Method == EtcdRecoveryMethod.RestoreFromSnapshot);

        Wording.Mentions(restore.Description, unreachable);
        Assert.Equal(isLeftOut, restore.Command.Contains("-LostMember " + unreachable, StringComparison.Ordinal));
    }

    private sealed class Partitioned(TestCluster cluster, string unreachable) : ISshConnector
    {
        public Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
            => unreachable.Contains(cluster.Topology.Members.First(m => m.Address == target.HostName).Name, StringComparison.Ordinal)
                ? Task.FromException<ISshTransport>(new EtcdSshException(EtcdError.SshHostUnreachable, target.HostName, "timed out", "", ""))
                : cluster.Ssh.ConnectAsync(target, cancellationToken);
    }
}
