using EtcdHa.Lab.Tests.Causes;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Lab.Tests.Outages;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests.ControlPlane;

/// <summary>Real Kubernetes that can reach its etcd only through HAProxy.</summary>
public sealed class LoadBalancerTests
{
    private const string Restore = "T | Restore-EtcdCluster -BackupPath ./before.db -ClusterName prod";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    private readonly LabHost _member = LabEnvironment.Hosts()[0];
    private readonly LabHost _controlPlane = LabEnvironment.Hosts()[1];

    [LabFact]
    public void Kubernetes_has_current_data_after_each_operation_and_keeps_its_load_balancer()
    {
        using var lab = RealLab.Start();
        using LoadBalancer balancer = new(_member);
        Build(lab);
        using var folder = OperatorFolder.Import(lab.Folder + "/colleague");
        folder.Succeed($"T | Import-EtcdCluster -AddControlPlane ubuntu@{_controlPlane.Address}");
        KubernetesOperator.RequireOk(folder);
        Assert.Equal([true], folder.Succeed("T | Test-EtcdExternalConfig -Quiet").As<bool>());
        _controlPlane.Kubectl("create configmap kept");
        Run("T | Update-EtcdExternalConfig");

        folder.Succeed("T | Backup-EtcdCluster -Path ./before.db");
        _controlPlane.Kubectl("delete configmap kept");
        Run("Compare-EtcdSnapshot ./before.db -Topology ./etcd.yaml -Namespace default -Name kept | Restore-EtcdObject");

        RequireRestarts(() => Run($"{Restore} -Rollback"));
        Run("T | Update-EtcdCertificate");
        Run("T | Update-EtcdCertificateAuthority -AllowQuorumLoss");

        // The load balancer cannot be identified before this restore.
        RequireRestarts(() =>
        {
            _member.Root(
                $"mv {MemberData.Manifest} /root; while pgrep -x etcd; do sleep 1; done; rm -r /var/lib/etcd/member", timeoutSec: 90);
            Run(Restore);
        });

        void Run(string command)
        {
            ScriptResult result = folder.Succeed($". {{ {command} }} | Out-String -Width 200", Timeout);
            TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', [.. result.Output, .. result.Warnings]));
            RequireCurrentData();
        }
    }

    private void Build(RealLab lab)
    {
        using var owner = OperatorFolder.Build(lab.Folder + "/owner", $"{_member.Name}={_member.Address}");
        owner.Succeed($"""
            T | Update-EtcdCertificate -Name etcd/server -AddSan {LoadBalancer.Address}
            T | New-EtcdExternalConfig ./kubeadm-config.yaml
            T | Copy-EtcdClientFiles ubuntu@{_controlPlane.Address}
            """);
        _member.Root(CauseTests.Rule($"ip saddr {_controlPlane.Address} tcp dport 2379 reject with tcp reset"));
        string configuration = File.ReadAllText(owner.Path + "/kubeadm-config.yaml");
        _controlPlane.KubeadmInit(configuration.Replace($"https://{_member.Address}:2379", LoadBalancer.Url, StringComparison.Ordinal));
    }

    private void RequireRestarts(Action restore)
    {
        _controlPlane.Kubectl("create configmap undone");
        string[] before = Processes();

        restore();

        Assert.DoesNotContain("undone", KubernetesClient.CachedConfigMaps(_controlPlane));
        Assert.Empty(Processes().Intersect(before));

        string[] Processes() => _controlPlane.Root("pgrep -x 'kube-(apiserver|controller|scheduler)'").Split('\n');
    }

    private void RequireCurrentData()
    {
        string name = $"probe-{Guid.NewGuid():N}";
        LabClock.Poll(60, () => _controlPlane.TryRoot("kubectl --kubeconfig /etc/kubernetes/admin.conf get --raw /readyz").ExitCode, code
            => code == 0);
        _controlPlane.Kubectl($"create configmap {name}");
        IReadOnlyList<string> cached = LabClock.Poll(10, () => KubernetesClient.CachedConfigMaps(_controlPlane), all => all.Contains(name));

        Assert.Contains(name, cached);
        Assert.Contains("kept", cached);
        Assert.Contains($"--etcd-servers={LoadBalancer.Url}\n", _controlPlane.Root($"cat {ApiServer.Manifest}"), StringComparison.Ordinal);
        string configuration = _controlPlane.Kubectl("-n kube-system get configmap kubeadm-config -o yaml");
        Assert.Contains(LoadBalancer.Url, configuration, StringComparison.Ordinal);
        Assert.DoesNotContain(_member.Address, configuration, StringComparison.Ordinal);
    }
}
