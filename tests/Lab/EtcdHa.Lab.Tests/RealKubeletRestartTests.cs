using System.Globalization;
using System.Text.RegularExpressions;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>A changed manifest under real kubelets, which EtcdHa restarts so that they start the new pod at once.</summary>
public sealed class RealKubeletRestartTests
{
    private const string Apply = "Install-EtcdCluster -SkipPreflight";

    private static IReadOnlyList<LabHost> Hosts => LabEnvironment.Hosts();

    [LabFact]
    [RealStabilityPeriod]
    public async Task Ten_rolling_changes_lose_no_write_and_no_host_ever_has_two_etcd_processes()
    {
        using var lab = RealLab.Start();
        using var folder = OperatorFolder.Build(lab.Folder);
        await using ClusterWatch watch = await ClusterWatch.StartAsync(Hosts, folder.Staging);

        for (int change = 1; change <= 10; change++)
        {
            string[] kubelets = Kubelets();
            ChangeFlag(folder, change);
            Assert.All(kubelets.Zip(Kubelets()), kubelet => Assert.NotEqual(kubelet.First, kubelet.Second));
        }

        WatchReport seen = watch.Seen();
        Assert.True(seen is { MinHealthy: >= 2, MaxOnOneHost: 1, FailedWrites: 0 }, seen.ToString());

        // Each write raises the version of the watch's key.
        Assert.All(Hosts, host => Assert.True(VersionOfWatchedKey(host) >= seen.Writes, seen.ToString()));
        TestContext.Current.TestOutputHelper?.WriteLine(seen.ToString());
    }

    [LabFact]
    public void A_stopped_runtime_ends_the_waits_of_a_first_installation_and_a_second_run_finishes()
    {
        const string Prepare = "T | Install-EtcdKubeletService | New-EtcdKubeadmConfig | New-EtcdCertificateSet | Copy-EtcdMemberFiles";
        using var lab = RealLab.Start();
        using var folder = OperatorFolder.Create(lab.Folder);

        Containerd("stop");
        ScriptResult unconfigured = folder.Run("T | Install-EtcdKubeletService");
        Assert.Single(unconfigured.Warnings, warning => warning.Contains("no running container runtime", StringComparison.Ordinal));
        Assert.Matches("did not start within (?!30 s).*containerd", unconfigured.Errors[0].ToString().ReplaceLineEndings(" "));

        Containerd("start");
        folder.Succeed(Prepare);
        Containerd("stop");
        ScriptResult blocked = folder.Run("T | Install-EtcdStaticPod -HealthTimeout 20");
        Assert.Contains("containerd.service is inactive", blocked.Errors[0].ToString(), StringComparison.Ordinal);
        Assert.StartsWith("MemberBlocked,", blocked.Errors[0].FullyQualifiedErrorId, StringComparison.Ordinal);

        Containerd("start");
        folder.Succeed($"{Prepare} | Install-EtcdStaticPod | Test-EtcdClusterHealth -Wait");

        static void Containerd(string verb) => Parallel.ForEach(Hosts, host => host.Root($"systemctl {verb} containerd"));
    }

    [LabFact]
    public async Task A_rolling_change_that_is_killed_at_each_step_is_finished_by_the_next_run()
    {
        using var lab = RealLab.Start();
        using var interrupter = new Interrupter(Hosts) { Folder = OperatorFolder.Build(lab.Folder) };
        WorkstationFiles.Copy(interrupter.Folder.Staging, lab.Folder + "-watch");
        await using ClusterWatch watch = await ClusterWatch.StartAsync(Hosts, lab.Folder + "-watch");
        string[] steps = ["is starting: .*etcd.yaml", "waiting for etcd", "etcd has exited", "has finished: .*etcd.yaml"];

        for (int step = 0; step < steps.Length; step++)
        {
            string pattern = steps[step];
            SetFlag(interrupter.Folder, step);
            interrupter.KillAt = line => Regex.IsMatch(line.Text, pattern);
            interrupter.Interrupt(Apply, beforeRun: () => { });
            RequireFlag(step);
        }

        Assert.True(watch.Seen() is { MinHealthy: >= 2, MaxOnOneHost: 1, FailedWrites: 0 }, watch.Seen().ToString());
    }

    [LabFact]
    public void An_upgrade_that_is_killed_before_the_restart_of_the_kubelet_is_finished_by_the_next_run()
    {
        using var lab = RealLab.Start();
        Parallel.ForEach(Hosts, host => host.Root("/usr/lib/etcdha-lab/import-images etcd/3.5.16-0"));
        using var interrupter = new Interrupter(Hosts) { Folder = OperatorFolder.Build(lab.Folder, imageTag: "3.5.16-0") };
        interrupter.KillAt = line => line.Text.Contains("waiting for etcd", StringComparison.Ordinal);

        interrupter.Interrupt("Update-EtcdCluster -EtcdVersion 3.5.30", beforeRun: () => { });

        IEnumerable<EtcdEndpointHealth> health = interrupter.Folder.Succeed("T | Test-EtcdClusterHealth").As<EtcdEndpointHealth>();
        Assert.Equal(["3.5.30", "3.5.30", "3.5.30"], health.Select(row => row.Version));
    }

    [LabTheory]
    [InlineData("echo 'broken: [' >> /etc/kubernetes/kubelet-etcd.yaml")]
    [InlineData(": > /var/lib/kubelet/pki/kubelet.key")]
    [InlineData("echo garbage > /var/lib/kubelet/cpu_manager_state")]
    public void A_kubelet_whose_files_are_broken_on_disk_is_not_restarted_and_its_member_comes_back(string damage)
    {
        using var lab = RealLab.Start();
        using var folder = OperatorFolder.Build(lab.Folder);
        Hosts[1].Root(damage);
        string[] before = Kubelets();

        // Install-EtcdCluster would repair the kubelet's configuration. The restarts run into the crash back-off.
        SetFlag(folder, 1);
        folder.Succeed("T | Install-EtcdStaticPod");
        folder.Succeed("1..2 | ForEach-Object { T | Restart-EtcdMember -Member infra1 }");

        RequireFlag(1);
        Assert.Equal([false, true, false], before.Zip(Kubelets(), (one, other) => one == other));
        Assert.Equal([true], folder.Succeed("T | Test-EtcdClusterHealth -Quiet").As<bool>());
    }

    // The oldest and the newest version that conda-forge has.
    [LabTheory]
    [InlineData("1.17.2", "3.4.23-0")]
    [InlineData("1.34.3", "3.5.30-0")]
    public async Task The_pipeline_and_a_rolling_change_work_with_other_kubelets(string version, string imageTag)
    {
        using var lab = RealLab.Start(version);
        Parallel.ForEach(Hosts, host => host.Root($"/usr/lib/etcdha-lab/import-images etcd/{imageTag}"));
        using var folder = OperatorFolder.Empty(lab.Folder);
        folder.Succeed($"""
            New-EtcdTopology {string.Join(", ", Hosts.Select(host => $"{host}={host.Address}"))} -KubernetesVersion v{version} `
                -ImageTag {imageTag} -SshUser ubuntu -IdentityFile $env:ETCDHA_LAB_KEY -KnownHostsFile $env:ETCDHA_LAB_KNOWN_HOSTS |
                Export-EtcdTopology ./etcd.yaml
            """);
        folder.Succeed(OperatorFolder.GuideSteps);
        Assert.All(Hosts, host => Assert.Contains("cluster-state=existing", host.Root("pgrep -ax etcd"), StringComparison.Ordinal));
        await using ClusterWatch watch = await ClusterWatch.StartAsync(Hosts, folder.Staging);

        ChangeFlag(folder, 1);

        // Unlike later ones, the kubelet 1.17 starts the new pod before the old one has stopped, so a host can have two processes.
        Assert.True(watch.Seen() is { MinHealthy: >= 2, FailedWrites: 0 }, watch.Seen().ToString());
        TestContext.Current.TestOutputHelper?.WriteLine(watch.Seen().ToString());
    }

    private static string[] Kubelets() => [.. Hosts.Select(host => host.Root("systemctl show -p MainPID kubelet"))];

    private static void ChangeFlag(OperatorFolder folder, int value)
    {
        SetFlag(folder, value);
        folder.Succeed("T | Install-EtcdCluster");
        RequireFlag(value);
    }

    private static void SetFlag(OperatorFolder folder, int value)
    {
        string[] others = [.. File.ReadLines(folder.TopologyFile).Where(line => !line.Contains("max-wals", StringComparison.Ordinal))];
        File.WriteAllLines(folder.TopologyFile, [.. others, $"extraArgs: {{max-wals: '1{value}'}}"]);
    }

    private static void RequireFlag(int value)
        => Assert.All(Hosts, host => Assert.Contains($"--max-wals=1{value} ", host.Root("pgrep -ax etcd"), StringComparison.Ordinal));

    private static int VersionOfWatchedKey(LabHost host) => int.Parse(
        host.Root($"""
            cd /etc/kubernetes/pki/etcd
            /usr/lib/etcdha-lab/etcdctl --cacert ca.crt --cert peer.crt --key peer.key --endpoints https://{host.Address}:2379 \
                get /etcdha-lab/watch -w fields | sed -n 's/^"Version" : //p'
            """),
        CultureInfo.InvariantCulture);
}
