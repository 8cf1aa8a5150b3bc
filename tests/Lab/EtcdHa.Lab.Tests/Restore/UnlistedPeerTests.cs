using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>Members that were added by hand, so that only the manifest of the topology's one member names them.</summary>
[Collection<OwnCluster>]
public sealed class UnlistedPeerTests(OwnClusters clusters)
{
    [LabFact]
    public void A_restore_is_refused_while_the_peers_in_the_manifest_run_and_a_refresh_finds_them()
    {
        string root = clusters.Reset();
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using var folder = OperatorFolder.Build(root + "/operator", $"infra0={hosts[0].Address}");
        EtcdBackup backup = folder.Succeed("T | Backup-EtcdCluster ./backups").As<EtcdBackup>().Single();
        hosts[0].Root("cp ~ubuntu/kubeadmcfg.yaml /run/kubeadmcfg.yaml");
        using var colleague = OperatorFolder.Empty(root + "/colleague");
        colleague.Succeed($"Copy-Item -Recurse '{folder.Path}/etcd*' .");
        colleague.Succeed(string.Join("; ", hosts.Skip(1).Select(host => $"T | Add-EtcdMember {host.Name}={host.Address}")));
        using IDisposable blocked = Firewall.DropBetweenHosts($"ip saddr {hosts[0].Address} tcp dport 2380");
        string peers = string.Join(',', hosts.Select(host => $"{host.Name}=https://{host.Address}:2380"));
        MemberData.WhileStopped([hosts[0]], $"""
            rm -rf /var/lib/etcd/member /var/log/pods/*; cat /run/kubeadmcfg.yaml > ~ubuntu/kubeadmcfg.yaml
            sed -i 's|--initial-cluster=.*|--initial-cluster={peers}|' /var/tmp/etcd.yaml
            """);
        hosts[1].Settle();

        Assert.Equal("RestoreOriginalRunning", folder.ErrorOf($"T | Restore-EtcdCluster -BackupPath '{backup.Path}' -ClusterName infra0"));
        folder.ConfirmRefresh(answer: true);
        folder.Succeed("T | Import-EtcdCluster -Refresh");
        Assert.Equal([3], folder.Succeed("(T).Members.Count").As<int>());
    }
}
