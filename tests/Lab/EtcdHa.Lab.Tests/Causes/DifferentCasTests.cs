using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Causes;

[Collection<OwnCluster>]
public sealed class DifferentCasTests(OwnClusters clusters)
{
    // As if "kubeadm init phase certs etcd-ca" had run on each host.
    [LabFact]
    public void The_status_names_a_CA_for_each_host_and_its_steps_lead_to_a_healthy_cluster()
    {
        var cluster = new HandBuiltCluster(clusters);
        cluster.Stop(HandBuiltCluster.OpenSsl + $"""
            openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=etcd-ca -days 3650 -keyout etcd/ca.key -out etcd/ca.crt 2>/dev/null
            issue etcd/server /CN=$(hostname) DNS:$(hostname),DNS:localhost,IP:$ip,IP:127.0.0.1,IP:::1 etcd/ca 365
            issue etcd/peer /CN=$(hostname) DNS:$(hostname),DNS:localhost,IP:$ip,IP:127.0.0.1,IP:::1 etcd/ca 365
            issue etcd/healthcheck-client /CN=kube-etcd-healthcheck-client '' etcd/ca 365
            issue apiserver-etcd-client /CN=kube-apiserver-etcd-client '' etcd/ca 365
            mv $m {MemberData.Manifest}
            until pgrep -x etcd; do sleep 0.1; done
            """);
        using OperatorFolder folder = cluster.Import();

        EtcdClusterStatus status = folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single();

        Assert.Equal(EtcdFindingId.HostsDiffer, status.Findings[0].Id);
        foreach (EtcdAction step in status.NextSteps.Where(step => step.Timing == EtcdActionTiming.Now && step.Cmdlet.Length > 0))
        {
            folder.Succeed(step.Command);
        }

        Assert.Equal([true], folder.Succeed("T | Test-EtcdClusterHealth -Wait -Quiet").As<bool>());
        cluster.Hosts[2].Ctl("ctl get kept | grep yes");
    }
}
