using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests.Profiles;

/// <summary>The everyday commands, from the installation to a rollback. The data is checked with etcdctl.</summary>
internal static class ClusterLife
{
    private const string ServerCertificate = "/etc/kubernetes/pki/etcd/server.crt";

    /// <summary>Leaves a healthy cluster on the lab's first three hosts, and a backup in <c>./backups</c>.</summary>
    /// <param name="run">Runs a script in an <see cref="OperatorFolder"/> whose cluster is not installed yet.</param>
    public static void Live(Func<string, ScriptResult> run)
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();

        Succeed("T | Install-EtcdCluster");
        RequireOk();
        Assert.NotEmpty(Succeed("T | Get-EtcdLog").Output);

        Put("before-the-backup");
        EtcdBackup backup = Succeed("T | Backup-EtcdCluster ./backups").As<EtcdBackup>().Single();
        Assert.True(backup.IsVerified);
        Put("after-the-backup");

        Succeed("T | Register-EtcdBackupSchedule -Interval 24h -KeepLast 2");
        Assert.True(Succeed("T | Copy-EtcdBackup ./scheduled").As<EtcdBackup>().Single().IsVerified);

        string[] oldCertificates = [.. hosts.Select(host => host.Sha256(ServerCertificate))];
        Succeed("T | Update-EtcdCertificate");
        Assert.Empty(hosts.Select(host => host.Sha256(ServerCertificate)).Intersect(oldCertificates));

        // The scheduled backup is newer, so the restore would refuse to choose from the folder.
        Succeed($"T | Restore-EtcdCluster -BackupPath '{backup.Path}' -Rollback -ClusterName \"$(T)\"");
        Assert.All(hosts, host => Assert.Equal("before-the-backup", host.Kept()));
        RequireOk();

        ScriptResult Succeed(string script) => run(script).RequireNoErrors();

        void Put(string value) => hosts[0].Ctl($"ctl put kept {value} --command-timeout=30s");

        void RequireOk()
        {
            EtcdClusterStatus status = Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single();
            Assert.Equal((EtcdClusterState.Ok, "", hosts.Count), (status.State, status.Reason, status.Healthy));
        }
    }
}
