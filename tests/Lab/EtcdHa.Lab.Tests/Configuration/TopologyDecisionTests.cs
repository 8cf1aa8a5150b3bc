using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>Later commands follow what the topology records: the CA key's host and the kubelet settings.</summary>
[Collection<OwnCluster>]
public sealed class TopologyDecisionTests(OwnClusters clusters) : IDisposable
{
    private const string CaKey = "/etc/kubernetes/pki/etcd/ca.key";
    private const string KubeletConfig = "/etc/kubernetes/kubelet-etcd.yaml";
    private const string OldEtcd = "-KubernetesVersion v1.31.14 -ImageTag 3.5.16-0 -EncryptionAlgorithm ECDSA-P256";

    private readonly LabSession _session = new();
    private string _staging = "";

    [LabFact]
    public void Repair_does_not_copy_the_CA_key_if_the_topology_names_no_CA_key_host()
    {
        IReadOnlyList<LabHost> hosts = Build(3, GuideRun.DefaultTopology);

        // This is what Install-EtcdCluster -ExcludeCaKey left before the topology had the field.
        hosts[0].Root($"rm {CaKey}");
        string file = Path.Combine(_staging, "topology.yaml");
        File.WriteAllLines(file, [.. File.ReadAllLines(file).Where(line => !line.StartsWith("caKeyHost:", StringComparison.Ordinal))]);
        Run("$topology = Import-EtcdTopology $staging/topology.yaml");

        Run("$topology | Stop-EtcdMember -Member infra0 -StagingPath $staging -Confirm:$false");
        Change("Repair-EtcdMember -Member infra0 -SkipSnapshot");

        Assert.Empty(WithCaKey(hosts));
        RequireNoDrift();
    }

    [LabFact]
    public void An_upgrade_works_after_the_member_with_the_CA_key_was_renamed_and_removed()
    {
        IReadOnlyList<LabHost> hosts = Build(4, OldEtcd);
        Change("Set-EtcdMember -Member infra0 -NewName first");
        Assert.Equal(["infra0"], WithCaKey(hosts));
        RequireNoDrift();

        Change("Remove-EtcdMember -Member first");
        Change("Update-EtcdCluster -EtcdVersion 3.5.30");

        Assert.Empty(WithCaKey(hosts));
        Assert.Contains("caKeyHost: none", File.ReadAllLines(Path.Combine(_staging, "topology.yaml")));
        RequireNoDrift();
    }

    [LabFact]
    public void Later_commands_keep_the_CA_key_off_the_hosts_and_keep_the_kubelet_settings()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(2);
        Build(1, OldEtcd + " -ExcludeCaKey -KubeletSettings @{ maxPods = 17 } -ThroughSsh");
        RequireNoDrift();

        Change("Update-EtcdCluster -EtcdVersion 3.5.30 -AllowQuorumLoss");
        Change($"Add-EtcdMember {hosts[1].Name}={hosts[1].Address}");
        hosts[1].Root(
            $"rm /etc/kubernetes/manifests/etcd.yaml; while pgrep -x etcd; do sleep 0.1; done; rm -r /var/lib/etcd/member {KubeletConfig}");
        Change("Restore-EtcdCluster -FromMember infra0 -ClusterName 'infra0,infra1'");

        Assert.Empty(WithCaKey(hosts));
        Assert.All(hosts, host => Assert.Contains("maxPods: 17", host.Root($"cat {KubeletConfig}"), StringComparison.Ordinal));
        RequireNoDrift();
    }

    public void Dispose() => _session.Dispose();

    private static string[] WithCaKey(IEnumerable<LabHost> hosts)
        => [.. hosts.Where(host => host.Root($"ls {CaKey} 2>/dev/null || :").Length > 0).Select(host => host.Name)];

    private IReadOnlyList<LabHost> Build(int members, string parameters)
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(members);
        _staging = clusters.Reset();
        _session.Set("topology", GuideRun.Run(hosts, _staging, parameters).Topology);
        _session.Set("staging", _staging);
        return hosts;
    }

    private ScriptResult Run(string script) => _session.Run(script, TimeSpan.FromMinutes(4)).RequireNoErrors();

    private void Change(string command) => Run($"$topology = @($topology | {command} -StagingPath $staging -Confirm:$false)[-1].Topology");

    private void RequireNoDrift() => Assert.Empty(Run("$topology | Compare-EtcdCluster -StagingPath $staging").Output);
}
