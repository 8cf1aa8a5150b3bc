using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Commands judge a member as it will be at its next start.</summary>
[Collection<OwnCluster>]
public sealed class NextStartTests : IDisposable
{
    internal const string Manifest = "/etc/kubernetes/manifests/etcd.yaml";
    internal const string Stop = $"mv {Manifest} /root/; while pgrep -x etcd; do sleep 0.1; done";
    internal const string Start = $"mv /root/etcd.yaml {Manifest}";

    private readonly OwnClusters _clusters;
    private readonly LabSession _session = new();
    private string _staging = "";

    public NextStartTests(OwnClusters clusters) => _clusters = clusters;

    private EtcdTopology Topology => _session.Get<EtcdTopology>("topology").Single();

    public void Dispose() => _session.Dispose();

    [LabFact]
    public void The_data_directory_is_taken_from_the_host_path_of_the_volume()
    {
        const string Restored = "/var/lib/etcd.restored";
        LabHost host = Build();
        RunEtcdctl(host, "put before restore");
        RunEtcdctl(host, "snapshot save /var/lib/etcd/s.db");
        string token = host.Root($"sed -n 's/.*--initial-cluster-token=//p' {Manifest}");
        host.Root($"""
            podman exec etcd-etcd etcdutl snapshot restore /var/lib/etcd/s.db --data-dir /var/lib/etcd/new --name infra0 \
                --initial-cluster infra0=https://{host.Address}:2380 --initial-advertise-peer-urls https://{host.Address}:2380 \
                --initial-cluster-token {token} --bump-revision 1000 --mark-compacted
            {Stop}
            mv /var/lib/etcd/new {Restored}
            sed -i 's, path: /var/lib/etcd$, path: {Restored},' /root/etcd.yaml
            {Start}
            """);
        host.Settle();
        RunEtcdctl(host, "put after restore");
        string before = host.Sha256(Manifest) + host.Processes();

        Assert.NotEmpty(Errors("Install-EtcdCluster -Confirm:$false -AllowQuorumLoss -HealthTimeout 5"));
        Assert.Equal(before, host.Sha256(Manifest) + host.Processes());
        Assert.Equal(["DataDirectoryMismatch"], Errors("Restart-EtcdMember -Confirm:$false -AllowQuorumLoss -HealthTimeout 1"));
        Assert.Equal(["DataDirectoryMismatch"], Errors("Uninstall-EtcdCluster -Confirm:$false"));
        Assert.Equal(before, host.Sha256(Manifest) + host.Processes());

        // The old data has the same IDs, so a member that is down must not be started on it either.
        using (host.Inject("systemctl stop kubelet; podman pod rm --all --force --time 0", "systemctl start kubelet"))
        {
            Assert.Equal(["DataDirectoryMismatch"], Errors("Install-EtcdCluster -Confirm:$false -AllowQuorumLoss"));
        }

        host.Settle();
        _session.Set("staging", _staging + "-imported");
        _session.Run("$topology = $topology | Import-EtcdCluster -StagingPath $staging").RequireNoErrors();
        Assert.Equal(Restored, Topology.DataDir);
        Succeed("Install-EtcdCluster -Confirm:$false -AllowQuorumLoss -HealthTimeout 15");
        Assert.Equal("restore", RunEtcdctl(host, "get after --print-value-only"));

        _session.Set("backups", _staging + "-backups");
        EtcdSnapshot booted = _session
            .Run(
                "$topology | Backup-EtcdCluster $backups -StagingPath $staging "
                + "| Test-EtcdSnapshot -Topology $topology -StagingPath $staging -Boot")
            .RequireNoErrors().As<EtcdSnapshot>().Single();
        Assert.Equal((3, true), (booted.Keys, booted.Boot!.HasSameData));
    }

    [LabFact]
    public void Force_new_cluster_is_reported_blocks_a_join_and_is_removed_by_an_install()
    {
        LabHost first = Build();
        LabHost[] others = [.. LabEnvironment.Hosts().Skip(1)];
        first.Root($"sed -i 's/^    - etcd$/&\\n    - --force-new-cluster/' {Manifest}");
        first.Settle();
        Assert.Equal(["ForceNewClusterSet"], Errors($"Add-EtcdMember infra1={others[0].Address} -Confirm:$false"));
        Assert.Contains(
            _session.Run("$topology | Import-EtcdCluster -StagingPath \"$staging-imported\"").RequireNoErrors().Warnings,
            warning => warning.Contains("force-new-cluster", StringComparison.Ordinal)
                && !warning.Contains('\n', StringComparison.Ordinal));
        Assert.Contains("force-new-cluster", One<EtcdClusterStatus>("Get-EtcdCluster").Reason, StringComparison.Ordinal);
        Succeed("Install-EtcdCluster -Confirm:$false -AllowQuorumLoss -HealthTimeout 15");
        first.Root($"! grep force-new-cluster {Manifest}");
    }

    [LabFact]
    public void The_kubelet_of_a_Kubernetes_node_is_never_made_standalone()
    {
        LabHost host = Build();
        host.Root($"""
            printf 'spec:\n  containers:\n  - command:\n    - --etcd-servers=https://{host.Address}:2379\n' \
                > /etc/kubernetes/manifests/kube-apiserver.yaml
            cp /etc/kubernetes/kubelet-etcd.yaml /var/lib/kubelet/config.yaml
            touch /etc/kubernetes/kubelet.conf
            rm /etc/systemd/system/kubelet.service.d/20-*
            systemctl daemon-reload
            systemctl restart kubelet
            """);
        string before = host.Fingerprint();

        Assert.Equal(["ManagedByOtherTool"], ErrorsOf(_session.Run(
            "$topology | Import-EtcdCluster -StagingPath \"$staging-imported\" | Install-EtcdCluster -StagingPath \"$staging-imported\"")));
        Assert.Equal(["KubeletBelongsToCluster"], Errors("Install-EtcdCluster -Confirm:$false -AllowQuorumLoss"));
        Assert.Equal(["KubeletBelongsToCluster"], Errors("Uninstall-EtcdCluster -Confirm:$false"));
        host.Root("systemctl stop kubelet");
        Assert.Equal(["KubeletBelongsToCluster"], Errors("Install-EtcdKubeletService -Confirm:$false -AllowQuorumLoss"));
        Assert.Equal(before, host.Fingerprint());
        Assert.Contains(
            All<EtcdHostCheck>("Test-EtcdHost"), row => row is { Check: EtcdHostCheckKind.Kubelet, Severity: EtcdCheckSeverity.Error });
    }

    internal static string[] ErrorsOf(ScriptResult result)
        => [.. result.Errors.Append(result.Terminating?.ErrorRecord).Select(e => e?.FullyQualifiedErrorId.Split(',')[0]).OfType<string>()];

    private LabHost Build()
    {
        _staging = _clusters.Reset();
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(1);
        _session.Set("staging", _staging);
        _session.Set("topology", GuideRun.Run(hosts, _staging).Topology);
        return hosts[0];
    }

    private string RunEtcdctl(LabHost host, string command)
        => Etcdctl.Run(host, Topology, $"https://{host.Address}:2379", command);

    private ScriptResult Run(string command) => _session.Run($"$topology | {command} -StagingPath $staging");

    private void Succeed(string command)
    {
        ScriptResult result = Run(command);
        Assert.True(ErrorsOf(result).Length == 0, string.Join('\n', result.Errors) + result.Terminating?.Message);
    }

    private string[] Errors(string command) => ErrorsOf(Run(command));

    private IEnumerable<T> All<T>(string command) => Run(command).As<T>();

    private T One<T>(string command) => Assert.Single(Run(command).RequireNoErrors().As<T>());
}
