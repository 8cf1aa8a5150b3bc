using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Outages;

/// <summary>Kubernetes has started again on empty data, and no record or backup shows the earlier data.</summary>
public sealed class EmptiedClusterTests
{
    private readonly LabHost _node = LabEnvironment.Hosts(1)[0];

    [LabFact]
    public void An_emptied_node_is_reported_on_every_workstation_until_its_data_is_confirmed()
    {
        using var lab = RealLab.Start();
        _node.KubeadmInitStacked();
        KubernetesOperator rescuer = new(lab.Folder, _node);
        _node.Kubectl("delete configmap kubeadm-config --namespace kube-system");
        using (OperatorFolder before = rescuer.Import())
        {
            Assert.False(ReportsLoss(before));
        }

        _node.Root(
            """
            systemctl stop kubelet
            pkill -KILL -x 'etcd|kube-apiserver'
            while pgrep -x etcd; do sleep 0.2; done
            rm -r /var/lib/etcd/member
            systemctl start kubelet
            until curl -fks https://127.0.0.1:6443/readyz; do sleep 1; done
            """,
            timeoutSec: 240);
        using OperatorFolder folder = rescuer.Import();
        using OperatorFolder colleague = rescuer.Import();
        Assert.True(ReportsLoss(folder));

        folder.Succeed("Backup-EtcdCluster ./etcd.yaml ./emptied.db");
        Assert.True(ReportsLoss(folder));

        folder.Succeed("Confirm-EtcdClusterData ./etcd.yaml -ClusterName prod");
        Assert.False(ReportsLoss(colleague));
    }

    private static bool ReportsLoss(OperatorFolder folder)
        => KubernetesOperator.ReadStatus(folder).Findings.Any(finding => finding.Id == EtcdFindingId.ClusterDataLost);
}
