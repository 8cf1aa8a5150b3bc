using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>An API server's lease in etcd shows that Kubernetes depends on the cluster.</summary>
[Collection<OwnCluster>]
public sealed class ClusterInUseTests(OwnClusters clusters)
{
    private const string Lease = "ctl put /registry/masterleases/10.0.0.21 lease";

    private static LabHost First => LabEnvironment.Hosts()[0];

    [LabFact]
    public void A_cluster_in_use_is_uninstalled_only_with_its_name_but_the_lease_in_a_restored_backup_does_not_count()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        First.Ctl(Lease);
        folder.Succeed("T | Backup-EtcdCluster ./backups");

        Assert.Equal("ClusterInUse", folder.ErrorOf("T | Uninstall-EtcdCluster"));
        Assert.Equal("ClusterNameMismatch", folder.ErrorOf("T | Uninstall-EtcdCluster -ClusterName other"));
        folder.Succeed("T | Test-EtcdClusterHealth -ErrorAction Stop");
        folder.Succeed("T | Uninstall-EtcdCluster -ClusterName \"$(T)\"");

        folder.Succeed("T | Restore-EtcdCluster -BackupPath ./backups -ClusterName \"$(T)\"; T | Uninstall-EtcdCluster");
    }

    [LabFact]
    public void A_renewal_fails_if_it_leaves_out_the_API_servers_that_use_the_cluster()
    {
        const string Renew = "T | Update-EtcdCertificate -Within 30d";
        using var folder = OperatorFolder.Build(clusters.Reset());
        folder.Succeed(Renew);
        First.Ctl(Lease);
        string old = First.Sha256("/etc/kubernetes/pki/etcd/server.crt");

        Assert.Equal("ApiServersNotListed", folder.ErrorOf(Renew));
        Assert.Equal("ApiServersNotListed", folder.ErrorOf("T | Update-EtcdCertificate"));

        Assert.NotEqual(old, First.Sha256("/etc/kubernetes/pki/etcd/server.crt"));
        File.AppendAllText(folder.TopologyFile, "controlPlane: []\n");
        folder.Succeed(Renew);
    }
}
