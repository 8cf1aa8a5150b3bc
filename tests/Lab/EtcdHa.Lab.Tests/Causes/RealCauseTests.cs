using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Lab.Tests.Outages;
using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Lab.Tests.Causes;

/// <summary>After each fault on a node of kubeadm init, a new operator imports the cluster and follows the first finding.</summary>
public sealed class RealCauseTests
{
    private const string Kill = "pkill -KILL -x etcd";

    private readonly LabHost _node = LabEnvironment.Hosts(1)[0];


    // The second row is kubernetes/kubeadm#2054: that command does not renew the kubelet's certificate.
    [LabTheory]
    [InlineData(":")]
    [InlineData("kubeadm certs renew all --config kubeadm-config.yaml")]
    public void Kubectl_works_again_after_all_certificates_have_expired(string firstAttempt)
    {
        using RealLab lab = Init();
        _node.Root($$"""
            cd /root
            { cat kubeadm-config.yaml; echo 'certificateValidityPeriod: 1s'; } > short.yaml
            kubeadm certs renew all --config short.yaml
            own=/var/lib/kubelet/pki/kubelet-client-current.pem
            { openssl x509 -in $own -CA /etc/kubernetes/pki/ca.crt -CAkey /etc/kubernetes/pki/ca.key -days 0; openssl pkey -in $own; } > pem
            cat pem > $own
            {{firstAttempt}}
            sleep 2
            pkill -KILL -x 'etcd|kube-apiserver'
            systemctl restart kubelet
            """);
        AwaitKubeletLog("Failed with result");

        Rescue(lab, CertificateExpired);

        _node.Root("until kubectl --kubeconfig /etc/kubernetes/kubelet.conf get node $(hostname); do sleep 1; done");
        _node.Root("grep kubelet-client-current.pem /etc/kubernetes/kubelet.conf");
    }

    [LabFact]
    public void A_restore_warns_if_the_Kubernetes_CA_is_not_the_one_in_the_snapshot()
    {
        const string Preview = "T | Restore-EtcdCluster -BackupPath ./backups -ClusterName prod -Rollback -WhatIf";
        using RealLab lab = Init();
        using var folder = OperatorFolder.Import(lab.Folder, "");
        folder.Succeed("T | Backup-EtcdCluster ./backups");
        Assert.DoesNotContain(folder.Succeed(Preview).Warnings, IsAboutCa);

        _node.Root("rm /etc/kubernetes/pki/ca.*; kubeadm init phase certs ca --config /root/kubeadm-config.yaml");

        Assert.Contains(folder.Succeed(Preview).Warnings, IsAboutCa);

        static bool IsAboutCa(string warning) => warning.Contains("The Kubernetes CA", StringComparison.Ordinal);
    }

    // The lab reaches the node at its own address, so the node starts with a second one.
    [LabFact]
    public void Kubectl_works_again_after_the_address_has_changed()
    {
        const string Old = "10.0.0.50";
        using var lab = RealLab.Start();
        string device = _node.Root($"ip -o address show to {_node.Address} | cut -d' ' -f2");
        _node.Root($"ip address add {Old}/24 dev {device}");
        (_node with { Address = Old }).KubeadmInitStacked();
        _node.Kubectl($"--server https://{Old}:6443 create configmap kept");
        _node.Root($"ip address delete {Old}/24 dev {device}; pkill -KILL -x 'etcd|kube-apiserver'");

        Rescue(lab, AddressMissing, EtcdActionCondition.ChangedElsewhere);

        Assert.DoesNotContain(Old, _node.Kubectl("get configmaps --all-namespaces -o yaml"), StringComparison.Ordinal);
    }

    [LabFact]
    public void Kubectl_works_again_after_each_fault_of_the_runtime_and_the_manifest()
    {
        using RealLab lab = Init();

        _node.Root($"systemctl stop containerd; {Kill}");
        Rescue(lab, RuntimeDown);

        // With cgroup v1, as in the lab, the mismatch does not stop etcd.
        _node.Root("""
            sed -i 's/SystemdCgroup = true/SystemdCgroup = false/' /etc/containerd/config.toml
            systemctl restart containerd
            """);
        Rescue(lab, CgroupDriverMismatch);

        EditManifest("-e 's|etcd:3.5.30-0|etcd:3.5.30-9|'");
        AwaitKubeletLog("ErrImagePull");
        Rescue(lab, ImageNotPulled, byHand: () => EditManifest("-e 's|etcd:3.5.30-9|etcd:3.5.30-0|'"));

        // The real threshold would take four minutes.
        EditManifest($"-e '/listen-metrics-urls/s/127.0.0.1/{_node.Address}/' -e 's/failureThreshold: 24/failureThreshold: 1/'");
        _node.Root("until grep -q 'received signal' /var/log/pods/*_etcd-*/etcd/1.log; do sleep 1; done", timeoutSec: 240);
        Rescue(lab, EtcdStoppedByKubelet);
    }

    // kubernetes/kubernetes#61815: the kubelet has deleted the images, and there is no registry.
    [LabFact]
    public void Kubectl_works_again_after_the_images_were_deleted_and_the_API_server_gets_time_to_recover()
    {
        const string Import = "/usr/lib/etcdha-lab/import-images";
        using RealLab lab = Init();
        _node.Root($"""
            ctr -n k8s.io images rm $(sed -n 's/^ *image: //p' {MemberData.Manifest})
            pkill -KILL -x 'etcd|kube-apiserver'
            until grep -qs 'Error creating leases' /var/log/pods/*/kube-apiserver/*.log; do sleep 1; done
            ctr -n k8s.io images rm $(sed -n 's/^ *image: //p' {ApiServer.Manifest})
            systemctl restart kubelet
            """, timeoutSec: 240);
        AwaitKubeletLog("Error syncing pod.*ErrImagePull.*kube-apiserver");
        KubernetesOperator rescuer = new(lab.Folder, _node);
        using OperatorFolder folder = rescuer.Import();

        RequireMissingImage("etcd");
        _node.Root($"{Import}; until curl -fs 127.0.0.1:2381/health; do sleep 1; done", timeoutSec: 240);
        EtcdFinding[] problems = RequireMissingImage("the API server");
        Assert.DoesNotContain(problems, finding => finding.Evidence.Contains("leases", StringComparison.Ordinal));

        // Otherwise, the API server may be ready before the status has finished.
        _node.Root($"{Import} control-plane & until pkill -STOP -x kube-apiserver; do sleep 0.1; done; wait", timeoutSec: 240);
        EtcdClusterStatus recovering = KubernetesOperator.ReadStatus(folder);
        Assert.Contains("recovering", recovering.Findings.Single(f => f.Id == ApiServerNotReady).Evidence, StringComparison.Ordinal);
        Assert.StartsWith("Wait", recovering.NextSteps[0].Description, StringComparison.Ordinal);

        _node.Root("pkill -CONT -x kube-apiserver");
        _node.Root("until kubectl --kubeconfig /etc/kubernetes/admin.conf get configmap kept; do sleep 2; done", timeoutSec: 240);
        rescuer.Rescue();

        EtcdFinding[] RequireMissingImage(string pod)
        {
            EtcdFinding[] found = [.. KubernetesOperator.ReadProblems(folder)];
            Assert.Equal(ImageNotPulled, found[0].Id);
            Assert.Matches($"an image for {pod}: .*, logged less than a minute ago", found[0].Evidence);
            Assert.Contains("import the image", found[0].Actions[0].Description, StringComparison.Ordinal);
            return found;
        }
    }

    [LabFact]
    public void Kubectl_works_again_after_each_fault_of_a_file()
    {
        using RealLab lab = Init();

        _node.Root($"rm /var/lib/kubelet/config.yaml; systemctl restart kubelet; {Kill}");
        Rescue(lab, KubeletDown);

        _node.Root($": > /etc/kubernetes/pki/etcd/peer.key; {Kill}");
        Rescue(lab, CertificateInvalid);

        EditManifest("-e 's|^    - etcd$|  - - etcd|'");
        _node.Root($"systemctl restart kubelet; {Kill}; while pgrep -x etcd; do sleep 1; done");
        Rescue(lab, ManifestInvalid, byHand: () => EditManifest("-e 's|^  - - etcd$|    - etcd|'"));

        _node.Root("echo 'KUBELET_EXTRA_ARGS=--resolv-conf=/missing' > /etc/default/kubelet; systemctl restart kubelet");
        _node.Root(Kill);
        AwaitKubeletLog("Error syncing pod.*/missing.*etcd-");
        Rescue(lab, PodNotStarted, byHand: () => _node.Root("rm /etc/default/kubelet; systemctl restart kubelet"));
    }

    [LabFact]
    public void A_node_joins_after_the_closed_peer_port_has_been_opened()
    {
        LabHost joining = LabEnvironment.Hosts(2)[1];
        using RealLab lab = Init();
        _node.Root(CauseTests.Rule("iif != lo tcp dport 2380 drop"));
        Assert.NotNull(Record.Exception(() => joining.KubeadmJoin(_node)));

        using var folder = OperatorFolder.Import(lab.Folder, "");
        Assert.Equal([_node.Name, joining.Name], folder.Succeed("(T).Members.Name").As<string>().Order());
        EtcdFinding[] findings = [.. folder.Succeed("(Get-EtcdCluster ./etcd.yaml).Findings").As<EtcdFinding>()];
        TestContext.Current.TestOutputHelper?.WriteLine(folder.Succeed("Get-EtcdCluster ./etcd.yaml | Out-String -Width 200").Text());
        Assert.Equal((PortBlocked, _node.Name), (findings[0].Id, findings[0].Members.Single()));
        ShellAdvice.Follow(findings[0].Actions[0].Description, [_node]);
        EtcdAction removal = findings.SelectMany(finding => finding.Actions).First(action => action.Cmdlet == "Remove-EtcdMember");
        Assert.Contains("sudo kubeadm reset", removal.Afterwards, StringComparison.Ordinal);
        folder.Succeed(removal.Command);
        joining.Root("kubeadm reset --force", timeoutSec: 240);
        joining.KubeadmJoin(_node);

        joining.Root("until kubectl --kubeconfig /etc/kubernetes/admin.conf get configmap kept; do sleep 2; done");
        folder.Succeed("T | Import-EtcdCluster -Refresh -AcceptChanges");
        Assert.Equal([true, true], folder.Succeed("(T | Test-EtcdClusterHealth -Wait).Healthy").As<bool>());
    }

    // kubernetes/kubeadm#1950.
    [LabFact]
    public void A_node_joins_after_the_loopback_peer_URL_of_the_first_node_has_been_updated()
    {
        LabHost joining = LabEnvironment.Hosts(2)[1];
        using RealLab lab = Init();
        _node.Root("""
            pki=/etc/kubernetes/pki/etcd
            tool() { nsenter -t "$(pgrep -x etcd)" -m -r /usr/local/bin/etcdctl --cacert $pki/ca.crt --cert $pki/peer.crt \
                --key $pki/peer.key "$@"; }
            tool member update "$(tool member list | cut -d, -f1)" --peer-urls http://localhost:2380
            """);
        KubernetesOperator rescuer = new(lab.Folder, _node);
        using (OperatorFolder early = rescuer.Import())
        {
            Assert.Equal([MemberListGuessed, PeerUrlDiffers], KubernetesOperator.ReadProblems(early).Select(finding => finding.Id));
        }

        Assert.NotNull(Record.Exception(() => joining.KubeadmJoin(_node)));

        using OperatorFolder other = new KubernetesOperator(lab.Folder, _node) { From = joining }.Import();
        using OperatorFolder folder = rescuer.Import();
        Assert.All([other, folder], one => Assert.Equal(
            [_node.Address, joining.Address], one.Succeed("(T).Members.Address").As<string>().Order()));
        EtcdAction update = KubernetesOperator.ReadStatus(folder).NextSteps[0];
        Assert.Contains("member/update", update.Description, StringComparison.Ordinal);
        ShellAdvice.Follow(update.Description, [_node]);
        EtcdAction removal = KubernetesOperator.ReadStatus(folder).NextSteps.First(action => action.Cmdlet == "Remove-EtcdMember");
        Assert.Contains("sudo kubeadm reset", removal.Afterwards, StringComparison.Ordinal);
        folder.Succeed(removal.Command);
        joining.Root("kubeadm reset --force", timeoutSec: 240);
        joining.KubeadmJoin(_node);

        joining.Root("until kubectl --kubeconfig /etc/kubernetes/admin.conf get configmap kept; do sleep 2; done");
        folder.Succeed("T | Import-EtcdCluster -Refresh -AcceptChanges");
        Assert.Equal([true, true], folder.Succeed("(T | Test-EtcdClusterHealth -Wait).Healthy").As<bool>());
        Assert.DoesNotContain(KubernetesOperator.ReadStatus(folder).Findings, finding => finding.Id == PeerUrlDiffers);
    }

    private RealLab Init()
    {
        var lab = RealLab.Start();
        _node.KubeadmInitStacked();
        _node.Kubectl("create configmap kept");
        return lab;
    }

    private void AwaitKubeletLog(string words)
        => _node.Root($"until journalctl -u kubelet | grep -q '{words}'; do sleep 1; done", timeoutSec: 240);

    private void EditManifest(string expressions)
        => _node.Root($"sed {expressions} {MemberData.Manifest} > /root/etcd.yaml; mv /root/etcd.yaml {MemberData.Manifest}");

    private void Rescue(RealLab lab, EtcdFindingId cause, EtcdActionCondition condition = EtcdActionCondition.None, Action? byHand = null)
    {
        Assert.Equal(cause, new KubernetesOperator(lab.Folder, _node) { Answers = condition, ByHand = byHand }.Rescue()[0]);
        _node.Kubectl("get configmap kept");
    }
}
