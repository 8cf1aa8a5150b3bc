using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>The lab test of the README's test command.</summary>
[Collection<OwnCluster>]
[RealStabilityPeriod]
public sealed class LifecycleTests(OwnClusters clusters)
{
    private const string ServerCertificate = "/etc/kubernetes/pki/etcd/server.crt";

    [LabFact]
    [Smoke]
    public async Task A_cluster_from_the_guide_keeps_its_data_through_renewal_replacement_backup_and_restore()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(4);
        LabHost failed = hosts[2];
        LabHost spare = hosts[3];
        LabHost[] members = [hosts[0], hosts[1], spare];
        using var folder = OperatorFolder.Create(Path.Combine(clusters.Reset(), "operator"));

        IEnumerable<EtcdEndpointHealth> health = folder.Succeed(OperatorFolder.GuideSteps).As<EtcdEndpointHealth>();
        Assert.Equal([true, true, true], health.Select(row => row.Healthy));
        hosts[0].Ctl("ctl put kept before-the-backup");

        string[] oldCertificates = [.. hosts.Take(3).Select(host => host.Sha256(ServerCertificate))];
        await WithoutFailedWritesAsync(hosts.Take(3), folder, "T | Update-EtcdCertificate");
        Assert.Empty(hosts.Take(3).Select(host => host.Sha256(ServerCertificate)).Intersect(oldCertificates));

        MemberData.LoseHost(failed);
        hosts[0].Ctl("ctl put probe 1 --command-timeout=30s");
        await WithoutFailedWritesAsync(hosts.Take(2), folder, $"T | Repair-EtcdMember -Member {failed.Name} -Address {spare.Address}");
        Assert.Equal("before-the-backup", spare.Kept());
        Assert.DoesNotContain(failed.Address, hosts[0].Ctl("ctl member list"), StringComparison.Ordinal);

        Assert.True(folder.Succeed("T | Backup-EtcdCluster ./backups").As<EtcdBackup>().Single().IsVerified);
        hosts[0].Ctl("ctl put kept after-the-backup");
        MemberData.LoseHost(members);
        folder.Succeed("T | Restore-EtcdCluster -BackupPath ./backups -ClusterName \"$(T)\"");

        Assert.All(members, host => Assert.Equal("before-the-backup", host.Kept()));
        Assert.All(members, host => host.Ctl("ctl put probe 2"));
        folder.RequireNoDrift();
    }

    private static async Task WithoutFailedWritesAsync(IEnumerable<LabHost> members, OperatorFolder folder, string script)
    {
        LabHost[] watched = [.. members];
        await using ClusterWatch watch = await ClusterWatch.StartAsync(watched, folder.Staging);
        folder.Succeed(script);
        WatchReport seen = watch.Seen();
        Assert.True(seen.FailedWrites == 0 && seen.MinHealthy == watched.Length, seen.ToString());
    }
}
