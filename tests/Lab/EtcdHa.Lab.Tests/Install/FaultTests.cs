using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>Other tests rely on the lab's injected faults, so each must have exactly its intended effect.</summary>
public sealed class FaultTests(LabCluster cluster) : LabTest(cluster)
{
    private const string Manifest = "/etc/kubernetes/manifests/etcd.yaml";

    private LabHost Host => Hosts[1];

    [LabFact]
    public Task An_unplugged_host_answers_neither_etcd_nor_SSH() => RequireAsync(Faults.Unplugged, healthy: 2, processes: 1, hasSsh: false);

    [LabFact]
    public Task SSH_can_be_blocked_while_etcd_is_healthy() => RequireAsync(Faults.WithoutSsh, healthy: 3, processes: 1, hasSsh: false);

    [LabFact]
    public Task Etcd_can_be_blocked_while_SSH_works() => RequireAsync(Faults.WithoutEtcdPorts, healthy: 2, processes: 1, hasSsh: true);

    [LabFact]
    public Task A_second_etcd_runs_beside_the_members()
        => RequireAsync(host => Faults.SecondEtcd(host, Cluster.Topology.ImageTag!), healthy: 3, processes: 2, hasSsh: true);

    [LabFact]
    public void A_member_can_be_added_with_etcdctl_outside_the_module()
    {
        string id = Etcdctl.AddMember(Host, Cluster.Topology, "infra9", "https://10.0.0.15:2380");

        Assert.Contains(
            $" {id} removed from cluster ",
            Etcdctl.Run(Host, Cluster.Topology, $"https://{Host.Address}:2379", "member remove " + id),
            StringComparison.Ordinal);
    }

    [LabFact]
    public async Task A_realistically_slow_kubelet_leaves_the_host_without_etcd_during_a_restart()
    {
        using IDisposable slow = Faults.SlowKubelet(Host);
        await using ClusterWatch observer = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);
        string manifest = Host.Root("cat " + Manifest) + "\n";

        Replace(manifest.Replace("snapshot-count=10000", "snapshot-count=10001", StringComparison.Ordinal));

        Assert.True(observer.Seen() is { MinHealthy: 2, MinProcesses: 2, MaxOnOneHost: 1, FailedWrites: 0 }, observer.Seen().ToString());

        // Other tests have restarted the original pod, so its back-off can last minutes at the real pace.
        slow.Dispose();
        Replace(manifest);
    }

    [LabTheory]
    [InlineData(nameof(ManifestForms.TwoWords), "^etcd .*--name infra1 ")]
    [InlineData(nameof(ManifestForms.OneDash), "^etcd .*-name=infra1 ")]
    [InlineData(nameof(ManifestForms.Environment), "^etcd $")]
    [InlineData(nameof(ManifestForms.ConfigurationFile), "^etcd --config-file=/etc/etcd/etcd.conf.yaml $")]
    public void A_manifest_in_another_form_starts_the_same_member(string form, string command)
    {
        string manifest = Host.Root("cat " + Manifest) + "\n";
        string other = form switch
        {
            nameof(ManifestForms.TwoWords) => ManifestForms.TwoWords(manifest),
            nameof(ManifestForms.OneDash) => ManifestForms.OneDash(manifest),
            nameof(ManifestForms.Environment) => ManifestForms.Environment(manifest),
            _ => WithConfiguration(manifest),
        };
        try
        {
            Replace(other);
            Assert.Matches(command, Host.Root("tr '\\0' ' ' < /proc/$(pgrep -x etcd)/cmdline"));
            RequireHealthy();
            Assert.Equal(
                Cluster.Built.Health.Select(h => h.MemberId).Order(),
                Run<EtcdEndpointHealth>("$topology | Test-EtcdClusterHealth -StagingPath $staging").Select(h => h.MemberId).Order());
        }
        finally
        {
            Replace(manifest);
            Host.Root("rm -rf /etc/etcd");
        }

        RequireHealthy();
    }

    private string WithConfiguration(string manifest)
    {
        (string other, string configuration) = ManifestForms.ConfigurationFile(manifest);
        Host.Root("mkdir -p /etc/etcd");
        Host.Write(ManifestForms.ConfigurationPath, configuration);
        return other;
    }

    // Returns once the new etcd runs.
    private void Replace(string manifest)
    {
        string before = Host.Root("pgrep -x etcd");
        Host.Write("/root/etcd.yaml", manifest);
        Host.Root($"""
            chmod 0600 /root/etcd.yaml
            mv /root/etcd.yaml {Manifest}
            for i in $(seq 300); do
                now=$(pgrep -x etcd || :)
                [ -z "$now" ] || [ "$now" = {before} ] || exit 0
                sleep 0.1
            done
            exit 1
            """);
    }

    private async Task RequireAsync(Func<LabHost, IDisposable> fault, int healthy, int processes, bool hasSsh)
    {
        await using ClusterWatch observer = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);
        using (fault(Host))
        {
            Assert.Equal(hasSsh, Host.AcceptsLogin(timeoutSec: hasSsh ? 20 : 2));
            int writes = observer.Seen().Writes;
            await observer.UntilAsync(now => now.MinHealthy <= healthy && now.MaxOnOneHost >= processes && now.Writes > writes + 10);
        }

        RequireHealthy();
        WatchReport seen = observer.Seen();
        Assert.True(
            seen.MinHealthy == healthy && seen.MaxOnOneHost == processes && seen is { MinProcesses: 3, FailedWrites: 0 }, seen.ToString());
    }
}
