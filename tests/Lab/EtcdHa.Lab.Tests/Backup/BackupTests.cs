using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

public sealed class BackupTests(LabCluster cluster) : LabTest(cluster)
{
    [LabFact]
    public async Task A_backup_taken_during_writes_is_verified_and_can_be_restored_with_etcdctl()
    {
        LabHost host = Hosts[0];
        Etcdctl.Run(host, Cluster.Topology, $"https://{host.Address}:2379", "put backup/before kept");
        Session.Set("backups", Path.Combine(Cluster.Folder, "backups"));
        EtcdBackup backup;
        await using (ClusterWatch observer = await ClusterWatch.StartAsync(Hosts, Cluster.Staging))
        {
            backup = Run<EtcdBackup>("$topology | Backup-EtcdCluster $backups -StagingPath $staging").Single();
            Assert.True(observer.Seen() is { FailedWrites: 0 }, observer.Seen().ToString());
        }

        Assert.Equal((true, true, EtcdSnapshotHashCheck.Match), (backup.IsVerified, backup.IsComplete, backup.Snapshot.HashCheck));
        Assert.Equal(Hosts.Select(h => h.Root("cat /etc/kubernetes/manifests/etcd.yaml")), Hosts.Select(
            h => File.ReadAllText(Path.Combine(Path.ChangeExtension(backup.Path, ".cluster"), "manifests", h.Name + ".yaml"))
                .TrimEnd('\n')));

        // Restore the backup in a container that has only a loopback interface.
        using IDisposable drill = host.Inject("mkdir /root/drill", "rm -r /root/drill");
        host.Write("/root/drill/base64", Convert.ToBase64String(File.ReadAllBytes(backup.Path)));
        host.Write("/root/drill/start", """
            cd /drill
            etcdctl snapshot restore backup.db --data-dir data || exit
            etcd --data-dir data &
            until etcdctl endpoint health; do sleep 0.2; done
            etcdctl get backup/before --print-value-only > found
            """);
        host.Root($"""
            base64 -d /root/drill/base64 > /root/drill/backup.db
            timeout 40 podman run --rm --network none -v /root/drill:/drill {backup.Images[0].Image} sh /drill/start 2>&1
            """);
        Assert.Equal("kept", host.Root("cat /root/drill/found"));
    }

    [LabFact]
    public void A_backup_whose_copy_command_fails_is_kept_and_the_failure_is_reported()
    {
        Session.Set("backups", Path.Combine(Cluster.Folder, "copied"));
        ScriptResult result = Run("$topology | Backup-EtcdCluster $backups -StagingPath $staging -CopyScript { cp $args[0] /nowhere/ }");
        Assert.StartsWith("BackupCopyFailed,", result.Errors[^1].FullyQualifiedErrorId, StringComparison.Ordinal);
        EtcdBackup backup = result.As<EtcdBackup>().Single();
        Assert.Equal((false, true), (backup.IsCopied, backup.IsVerified));
        Assert.Equal(backup.Path, Run<EtcdBackup>("Get-EtcdBackup $backups").Single().Path);
    }
}
