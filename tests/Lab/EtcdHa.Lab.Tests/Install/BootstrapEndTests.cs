using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;
using static EtcdHa.Lab.Tests.Lab.MemberData;

namespace EtcdHa.Lab.Tests;

/// <summary>The guide's single steps end like Install-EtcdCluster: with a UID, and with bootstrapping off.</summary>
[Collection<OwnCluster>]
public sealed class BootstrapEndTests(OwnClusters clusters)
{
    private const string Prepare = "T | Install-EtcdKubeletService | New-EtcdKubeadmConfig | New-EtcdCertificateSet | Copy-EtcdMemberFiles";
    private const string Unfinished = "ls /var/lib/etcdha/unfinished 2>/dev/null || :";

    private static IReadOnlyList<LabHost> Hosts => LabEnvironment.Hosts();

    [LabFact]
    [Integration]
    public void After_the_pipeline_two_wiped_members_do_not_start_an_empty_cluster()
    {
        using OperatorFolder folder = Create();

        folder.Succeed(OperatorFolder.GuideSteps);

        Assert.Empty(folder.Questions);
        RequireFinished(folder);
        string[] processes = [.. Hosts.Select(host => host.Processes())];
        folder.Succeed(OperatorFolder.GuideSteps);
        Assert.Equal(processes, Hosts.Select(host => host.Processes()));

        Hosts[0].Ctl("ctl put kept survivor");
        Hosts[0].Root($"mv {Manifest} /var/tmp; while pgrep -x etcd; do sleep 0.1; done");
        LoseData(Hosts[1], Hosts[2]);
        Assert.All(Hosts.Skip(1), host => host.Root("""
            until grep -qs 'cannot fetch cluster info' /var/log/pods/*/etcd/*.log; do sleep 0.2; done
            [ ! -e /var/lib/etcd/member/wal ]
            """));
        Hosts[0].Root($"mv /var/tmp/etcd.yaml {Manifest}");

        Assert.Equal([false], folder.Run("T | Test-EtcdClusterHealth -Quiet").As<bool>());
        Assert.Contains(
            folder.Succeed("(Get-EtcdCluster ./etcd.yaml).NextSteps").As<EtcdAction>(),
            step => step.Command.Contains("-FromMember infra0", StringComparison.Ordinal));
    }

    [LabFact]
    public void Only_the_flag_differs_from_the_first_manifests_also_after_an_edit_and_without_a_staging_folder()
    {
        using OperatorFolder folder = Create();
        Dictionary<string, string> first = folder.Succeed($"{Prepare} | New-EtcdStaticPodManifest").As<EtcdStaticPodManifest>()
            .ToDictionary(manifest => manifest.Member.Name, manifest => manifest.Content);
        Directory.Delete(folder.Staging, recursive: true);

        folder.Succeed("T | Install-EtcdStaticPod -Member infra0");
        Assert.Equal(first["infra0"], Hosts[0].Root($"cat {Manifest}") + "\n");
        Assert.Equal(["Installation", "", ""], Hosts.Select(host => host.Root(Unfinished)));
        first["infra0"] = "# initial-cluster-state=new is from the guide\n"
            + first["infra0"].Replace("    - etcd\n", "    - etcd\n    - --max-wals=7\n", StringComparison.Ordinal);
        Hosts[0].Write(Manifest, first["infra0"]);
        folder.Succeed("T | Install-EtcdStaticPod -Member infra1; T | Install-EtcdStaticPod -Member infra2");

        Assert.Empty(folder.Questions);
        RequireFinished(folder);
        Assert.All(Hosts, host => Assert.Equal(
            first[host.Name].Replace("--initial-cluster-state=new", "--initial-cluster-state=existing", StringComparison.Ordinal),
            host.Root($"cat {Manifest}") + "\n"));
    }

    // The pauses make the first quorum form at different points of the last command's inspection.
    [LabTheory]
    [InlineData(0)]
    [InlineData(500)]
    [InlineData(1000)]
    [InlineData(4000)]
    public void The_last_of_three_single_members_finishes_the_installation(int pause)
    {
        using OperatorFolder folder = Create();
        folder.Succeed(Prepare);

        folder.Succeed($"0..2 | ForEach-Object {{ T | Install-EtcdStaticPod -Member infra$_; Start-Sleep -Milliseconds {pause} }}");

        Assert.Empty(folder.Questions);
        RequireFinished(folder);
    }

    [LabTheory]
    [InlineData("Install-EtcdStaticPod")]
    [InlineData("Install-EtcdCluster -SkipPreflight")]
    public async Task The_last_member_of_a_cluster_with_clients_needs_one_confirmation_and_no_write_fails(string command)
    {
        using OperatorFolder folder = Create();
        folder.Succeed($"{Prepare}; T | Install-EtcdStaticPod -Member infra0, infra1 | Test-EtcdClusterHealth -Wait");
        await using ClusterWatch watch = await ClusterWatch.StartAsync(Hosts, folder.Staging);

        folder.Succeed($"T | {command} -Member infra2");

        Assert.Contains("disable-bootstrap", Assert.Single(folder.Questions), StringComparison.Ordinal);
        Assert.True(watch.Seen() is { MinHealthy: 2, FailedWrites: 0 }, watch.Seen().ToString());
        RequireFinished(folder);
    }

    [LabFact]
    [RealStabilityPeriod]
    public async Task A_manifest_that_is_edited_while_another_member_restarts_keeps_the_edit()
    {
        const string Manifest = "/etc/kubernetes/manifests/etcd.yaml";
        using OperatorFolder folder = Create();
        folder.Succeed($"{Prepare}; T | Install-EtcdStaticPod -Member infra0, infra1 | Test-EtcdClusterHealth -Wait");
        Hosts[0].Ctl("ctl put client write");

        Task installation = Task.Run(() => folder.Succeed("T | Install-EtcdStaticPod -Member infra2"));
        LabHost[] waiting = [Hosts[0], Hosts[1]];
        while (waiting.Length == 2 && !installation.IsCompleted)
        {
            waiting = [.. waiting.Where(host => host.Root($"cat {Manifest}").Contains("state=new", StringComparison.Ordinal))];
        }

        LabHost edited = Assert.Single(waiting);
        edited.Root($"echo '# edited by hand' >> {Manifest}");
        await installation;

        Assert.Contains("# edited by hand", edited.Root($"cat {Manifest}"), StringComparison.Ordinal);
        RequireFinished(folder);
    }

    [LabFact]
    public void A_cluster_that_does_not_become_healthy_is_an_error_with_the_cause_and_a_second_run_finishes()
    {
        using OperatorFolder folder = Create();
        folder.Succeed(Prepare);

        using (Faults.StoppedKubelet(Hosts[2]))
        {
            ScriptResult failed = folder.Run("T | Install-EtcdStaticPod -HealthTimeout 600");
            Assert.Contains("kubelet", Assert.Single(failed.Errors).ToString(), StringComparison.Ordinal);
            Assert.All(Hosts, host => Assert.Equal("Installation", host.Root(Unfinished)));
        }

        folder.Succeed("T | Test-EtcdClusterHealth -Wait");
        Assert.All(Hosts, host => Assert.Equal("new", StateOf(host)));
        Assert.Equal([EtcdClusterState.Degraded], folder.Succeed("(T | Get-EtcdCluster).State").As<EtcdClusterState>());
        folder.Succeed("T | Install-EtcdStaticPod");

        Assert.Empty(folder.Questions);
        RequireFinished(folder);
    }

    [LabFact]
    public void An_interrupted_step_is_finished_by_the_next_run()
    {
        using var interrupter = new Interrupter(Hosts) { Folder = OperatorFolder.Create(clusters.Reset() + "/operator") };
        interrupter.Folder.Succeed(Prepare);
        interrupter.Moments = [0, 1, 2, 3, 4];

        interrupter.Interrupt("Install-EtcdStaticPod", beforeRun: () => { });

        RequireFinished(interrupter.Folder);
    }

    [LabFact]
    public void A_topology_can_keep_the_flag_of_the_guide_until_DisableBootstrap_changes_it()
    {
        using OperatorFolder folder = Create();
        File.AppendAllText(folder.TopologyFile, "keepBootstrap: true\n");

        folder.Succeed(OperatorFolder.GuideSteps);
        File.AppendAllText(folder.TopologyFile, "extraArgs:\n  max-wals: '7'\n");
        folder.Succeed("T | Install-EtcdCluster -SkipPreflight");

        Assert.All(Hosts, host => Assert.Equal("new", StateOf(host)));
        Assert.Equal(EtcdFindingSeverity.Info, BootstrapFinding(folder)?.Severity);
        folder.Succeed("T | Install-EtcdCluster -SkipPreflight -DisableBootstrap");
        RequireFinished(folder);
    }

    [LabTheory]
    [InlineData(OperatorFolder.GuideSteps)]
    [InlineData("T | Install-EtcdCluster -SkipPreflight")]
    public void An_installed_cluster_that_can_bootstrap_is_degraded_until_the_advised_command_has_run(string installation)
    {
        using OperatorFolder folder = Create();
        folder.Succeed(installation);
        WhileStopped(Hosts, "sed -i s/state=existing/state=new/ /var/tmp/etcd.yaml");
        folder.Succeed("T | Test-EtcdClusterHealth -Wait");

        Assert.Equal([EtcdClusterState.Degraded], folder.Succeed("(T | Get-EtcdCluster).State").As<EtcdClusterState>());
        folder.Succeed(Assert.Single(BootstrapFinding(folder)!.Actions).Command);

        RequireFinished(folder);
        Assert.Equal([EtcdClusterState.Ok], folder.Succeed("(T | Get-EtcdCluster).State").As<EtcdClusterState>());
    }

    private static string StateOf(LabHost host) => host.Root("pgrep -ax etcd | sed 's/.*--initial-cluster-state=//; s/ .*//'");

    private static EtcdFinding? BootstrapFinding(OperatorFolder folder) => folder.Succeed("(T | Get-EtcdCluster).Findings")
        .As<EtcdFinding>().SingleOrDefault(finding => finding.Id == EtcdFindingId.BootstrapEnabled);

    private static void RequireFinished(OperatorFolder folder)
    {
        Assert.All(Hosts, host => Assert.Equal(("existing", ""), (StateOf(host), host.Root(Unfinished))));
        string uid = folder.Succeed("(T).ClusterUid").As<string>().Single();
        Assert.Equal(uid, Hosts[0].Ctl("ctl get /etcdha/cluster-uid --print-value-only"));
        Assert.All(Hosts, host => Assert.Contains(uid, host.Root("cat /var/lib/etcdha/clusters/*"), StringComparison.Ordinal));
    }

    // With PowerShell's default preference, so that the prompts are those of an operator.
    private OperatorFolder Create()
    {
        OperatorFolder folder = OperatorFolder.Create(clusters.Reset());
        folder.Succeed("$global:ConfirmPreference = 'High'");
        return folder;
    }
}
