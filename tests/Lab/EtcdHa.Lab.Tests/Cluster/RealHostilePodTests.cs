using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Lab.Tests.Outages;

namespace EtcdHa.Lab.Tests.Cluster;

/// <summary>Pods from a real API server pose as etcd and as the control plane, on a node whose static pods do not run as root.</summary>
public sealed class RealHostilePodTests
{
    private readonly LabHost _node = LabEnvironment.Hosts(1)[0];

    [LabFact]
    public void A_rootless_control_plane_is_restored_beside_hostile_Pods_unless_one_has_mounted_the_data()
    {
        const string Rollback = "T | Restore-EtcdCluster -BackupPath ./backups -ClusterName prod -Rollback";
        using var lab = RealLab.Start();
        _node.KubeadmInitStacked("featureGates: { RootlessControlPlane: true }");
        _node.Root("! pgrep -u root -x 'etcd|kube-apiserver'");
        string apiServer = _node.ApiServerProcess();
        StartPod("first", "etcd", "--data-dir=/var/lib/etcd", "/usr/share");
        StartPod("second", "kube-apiserver", "--etcd-servers=https://10.0.0.99:2379", "/usr/share");
        StartPod("third", "kube-controller-manager", "--leader-elect", "/usr/share");
        _node.Root(HostileUser.Start);
        string pods = _node.Root("pgrep -u root -x 'etcd|kube-apiserver|kube-controller'");

        using var folder = OperatorFolder.Import(lab.Folder, "");
        KubernetesOperator.RequireOk(folder);
        folder.Succeed("T | Backup-EtcdCluster ./backups");
        folder.Succeed(Rollback);

        _node.Root($"[ ! -e /proc/{apiServer} ]");
        Assert.Equal(pods, _node.Root("pgrep -u root -x 'etcd|kube-apiserver|kube-controller'"));
        _node.Root("until kubectl --kubeconfig /etc/kubernetes/admin.conf get --raw /readyz; do sleep 1; done", timeoutSec: 240);
        StartPod("with-data", "etcd", "--data-dir=/mounted", "/var/lib/etcd");
        Assert.Contains("Pod default/with-data", folder.Run(Rollback + " -WhatIf").Errors[0].ToString(), StringComparison.Ordinal);
    }

    // The lab has no pod network, and its images have no program that can wait under any name.
    private void StartPod(string name, string program, string flag, string mounted)
    {
        _node.Write("/root/pod.yaml", $$"""
            apiVersion: v1
            kind: Pod
            metadata: { name: {{name}} }
            spec:
              nodeName: {{_node.Name}}
              hostNetwork: true
              automountServiceAccountToken: false
              tolerations: [{ operator: Exists }]
              containers:
              - name: {{program}}
                image: {{_node.Root($"sed -n 's/^ *image: //p' {MemberData.Manifest}")}}
                command: [/{{program}}, -P, "--", "{{flag}}"]
                volumeMounts: [{ name: program, mountPath: /{{program}} }, { name: folder, mountPath: /mounted }]
              volumes:
              - { name: program, hostPath: { path: /usr/bin/catatonit } }
              - { name: folder, hostPath: { path: {{mounted}} } }
            """);
        _node.Root("until kubectl --kubeconfig /etc/kubernetes/admin.conf apply -f /root/pod.yaml; do sleep 1; done");
        _node.Kubectl($"wait --for=condition=ContainersReady --timeout=90s pod/{name}");
    }
}
