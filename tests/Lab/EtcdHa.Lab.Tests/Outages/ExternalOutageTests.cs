using EtcdHa.Lab.Tests.Causes;
using EtcdHa.Lab.Tests.Lab;
using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Lab.Tests.Outages;

/// <summary>Real Kubernetes does not work, although its external etcd is healthy.</summary>
public sealed class ExternalOutageTests
{
    private const string KillApiServer = "pkill -KILL -x kube-apiserver || :";

    private readonly LabHost _member = LabEnvironment.Hosts()[0];
    private readonly LabHost _controlPlane = LabEnvironment.Hosts()[1];

    // kubernetes/kubernetes#86864 and #93161.
    [LabFact]
    public void Kubectl_works_again_after_each_link_to_etcd_has_broken()
    {
        using var lab = RealLab.Start();
        using OperatorFolder owner = Build(lab, _controlPlane);
        KubernetesOperator.RequireOk(owner);
        _controlPlane.KubeadmInit(Configuration(owner));
        KubernetesOperator.RequireOk(owner);
        KubernetesOperator rescuer = new(lab.Folder, _controlPlane) { Answers = EtcdActionCondition.ControlPlaneIsOfThisCluster };

        string expired = _member.Root(
            "cd /etc/kubernetes/pki; openssl x509 -in apiserver-etcd-client.crt -CA etcd/ca.crt -CAkey etcd/ca.key -days 0");
        _controlPlane.Write("/etc/kubernetes/pki/apiserver-etcd-client.crt", expired + "\n");
        _controlPlane.Root($"sleep 2; {KillApiServer}");
        Assert.Contains(CertificateExpired, rescuer.Rescue());

        _controlPlane.Kubectl("-n kube-system get configmap kubeadm-config -o yaml "
            + $"| sed s/{_member.Address}:2379/10.0.0.99:2379/ | kubectl --kubeconfig /etc/kubernetes/admin.conf replace -f -");
        SetEndpoint("10.0.0.99:2379");
        Assert.Contains(ApiServerEndpointsWrong, rescuer.Rescue());

        _member.Root(CauseTests.Rule($"ip saddr {_controlPlane.Address} tcp dport 2379 reject with tcp reset"));
        _controlPlane.Root(KillApiServer);
        rescuer = new(lab.Folder, _controlPlane) { From = _controlPlane, ByHand = () => _member.Root("nft delete table inet filter") };
        Assert.Equal([ApiServerNotReady], rescuer.Rescue());
    }

    [LabFact]
    public async Task A_cluster_is_Ok_behind_a_load_balancer_with_another_prefix_and_under_load()
    {
        using var lab = RealLab.Start();
        using OperatorFolder owner = Build(lab, _controlPlane);
        _member.Root("""
            nft add table ip balancer
            nft add chain ip balancer incoming '{ type nat hook prerouting priority -100; }'
            nft add rule ip balancer incoming tcp dport 12379 redirect to :2379
            """);
        _controlPlane.KubeadmInit(Configuration(owner).Replace(":2379", ":12379", StringComparison.Ordinal)
            + "apiServer:\n  extraArgs: [{ name: etcd-prefix, value: /other/prefix }]\n");
        await using var client = new KubernetesClient(_controlPlane);

        foreach (LabHost host in (LabHost[])[_member, _controlPlane])
        {
            KubernetesOperator colleague = new(lab.Folder, _controlPlane) { From = host };
            using OperatorFolder folder = colleague.Import();
            KubernetesOperator.RequireOk(folder);
            Assert.Equal([$"{_controlPlane.Address}: ready"], colleague.ReadStatusWithControlPlane(folder).ApiServers);
            KubernetesOperator.RequireOk(folder);
        }

        owner.Succeed($"T | Restart-EtcdMember -Member {_member} -AllowQuorumLoss");
        KubernetesOperator.RequireOk(owner);
    }

    [LabFact]
    public void Kubectl_works_again_after_an_undecodable_value_and_a_second_manifest()
    {
        using var lab = RealLab.Start();
        using OperatorFolder owner = Build(lab, _controlPlane);
        _controlPlane.KubeadmInit(Configuration(owner));
        KubernetesOperator rescuer = new(lab.Folder, _controlPlane)
        {
            Answers = EtcdActionCondition.DataIsUnwanted | EtcdActionCondition.ControlPlaneIsOfThisCluster,
        };

        string etcdctl = $"""
            pki=/etc/kubernetes/pki/etcd
            nsenter -t "$(pgrep -x etcd)" -m -r /usr/local/bin/etcdctl --cacert $pki/ca.crt --cert $pki/peer.crt --key $pki/peer.key \
                --endpoints https://{_member.Address}:2379
            """;
        _member.Root($"{etcdctl} put /registry/configmaps/default/bad garbage; sleep 3");

        // Outside the hold after a salvage, only the runbook leads to the deletion.
        KubernetesOperator reader = new(lab.Folder, _controlPlane)
        {
            Answers = EtcdActionCondition.ControlPlaneIsOfThisCluster,
            ByHand = () => _member.Root($"{etcdctl} del /registry/configmaps/default/bad; sleep 70", timeoutSec: 120),
        };
        Assert.Equal([ObjectsUnreadable], reader.Rescue());

        _controlPlane.Root($"sed s/:2379/:9/ {ApiServer.Manifest} > {ApiServer.Manifest}.bak; systemctl restart kubelet; {KillApiServer}");
        Assert.Equal([ApiServerNotReady], rescuer.Rescue());
    }

    // kubernetes/kubeadm#2612.
    [LabFact]
    public void The_drop_in_of_the_guide_is_named_after_kubeadm_init_on_an_etcd_host()
    {
        using var lab = RealLab.Start();
        using OperatorFolder owner = Build(lab, _member);
        _member.Write("/root/kubeadm-config.yaml", Configuration(owner));
        _member.Root(
            """
            /usr/lib/etcdha-lab/import-images control-plane
            kubeadm init --config /root/kubeadm-config.yaml --ignore-preflight-errors=all \
                --skip-phases=addon,upload-config/kubelet,mark-control-plane
            """,
            timeoutSec: 360);
        KubernetesOperator rescuer = new(lab.Folder, _member);
        using OperatorFolder folder = rescuer.Import();

        EtcdClusterStatus status = KubernetesOperator.ReadStatus(folder);

        Assert.Equal(EtcdManager.EtcdHa, status.Topology.ManagedBy);
        Assert.Contains(
            folder.Run("(T | Test-EtcdHost).Finding").As<string>(),
            text => text.Contains("kubeadm's kubeconfig", StringComparison.Ordinal));
        ShellAdvice.Follow(
            status.Findings.Single(f => f is { Id: KubeadmConfigDiffers, IsProblem: true }).Actions[0].Description, [_member]);
        _member.Root("until kubectl --kubeconfig /etc/kubernetes/admin.conf get node $(hostname); do sleep 2; done", timeoutSec: 180);
        rescuer.Rescue();
    }

    private static string Configuration(OperatorFolder owner) => File.ReadAllText(owner.Path + "/kubeadm-config.yaml");

    private OperatorFolder Build(RealLab lab, LabHost controlPlane)
    {
        var owner = OperatorFolder.Build(lab.Folder + "/owner", $"{_member.Name}={_member.Address}");
        owner.Succeed($"T | New-EtcdExternalConfig ./kubeadm-config.yaml; T | Copy-EtcdClientFiles ubuntu@{controlPlane.Address}");
        return owner;
    }

    private void SetEndpoint(string endpoint) => _controlPlane.Root($"""
        sed 's|--etcd-servers=.*|--etcd-servers=https://{endpoint}|' {ApiServer.Manifest} > /root/edited
        mv /root/edited {ApiServer.Manifest}
        sleep 2
        {KillApiServer}
        """);
}
