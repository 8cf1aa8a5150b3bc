using System.Management.Automation;
using System.Text;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>A running cluster stays available during every command. A ClusterWatch checks that with reads and writes.</summary>
public sealed class RunningClusterTests(LabCluster cluster) : LabTest(cluster)
{
    private const string Manifest = "/etc/kubernetes/manifests/etcd.yaml";

    private static readonly TimeSpan ScriptTimeout = TimeSpan.FromMinutes(5);

    // Two members have hand-written manifests. Each gets an extra flag, because a manifest that differs only in form is not replaced.
    [LabFact]
    public async Task Manifests_with_flags_in_any_form_are_replaced_one_member_at_a_time_and_no_write_fails()
    {
        string own = Hosts[0].Root($"cat {Manifest}") + "\n";
        Rewrite(Hosts[0], ManifestForms.TwoWords(WithExtraFlag(own)));
        Rewrite(Hosts[1], ManifestForms.Environment(WithExtraFlag(Hosts[1].Root($"cat {Manifest}") + "\n")));

        await using ClusterWatch observer = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);
        int requested = Session.Questions.Count;
        IReadOnlyList<EtcdStaticPod> pods = Run<EtcdStaticPod>("$topology | Install-EtcdStaticPod -StagingPath $staging", ScriptTimeout);

        // A step asks once before it restarts running members, and does not ask if there is nothing to restart.
        Run("$topology | Install-EtcdStaticPod -StagingPath $staging", ScriptTimeout).RequireNoErrors();
        Assert.Equal(requested + 1, Session.Questions.Count);
        RequireUp(observer);
        Assert.Equal(
            [EtcdChange.Updated, EtcdChange.Updated, EtcdChange.Unchanged],
            pods.OrderBy(p => p.Member.Name, StringComparer.Ordinal).Select(p => p.Status));
        Assert.Equal(
            own.Replace("cluster-state=new", "cluster-state=existing", StringComparison.Ordinal), Hosts[0].Root($"cat {Manifest}") + "\n");

        static string WithExtraFlag(string manifest)
            => manifest.Replace("    - etcd\n", "    - etcd\n    - --max-wals=7\n", StringComparison.Ordinal);
    }

    // Each member is down for 14 s, and its old etcd keeps answering for a while after the manifest has changed.
    [LabFact]
    public async Task A_rolling_change_waits_for_slow_kubelets_and_no_write_fails()
    {
        const string Install = "Install-EtcdStaticPod -SkipFileCheck -StagingPath $staging";
        Session.Set("changed", Cluster.Topology with { ExtraArgs = [new EtcdNameValue("quota-backend-bytes", "4294967296")] });
        await using ClusterWatch observer = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);
        using (new InjectedFault(() => Run<EtcdStaticPod>($"$topology | {Install}", ScriptTimeout)))
        using (Faults.SlowKubelet(Hosts[0]))
        using (Faults.SlowKubelet(Hosts[1]))
        using (Faults.SlowKubelet(Hosts[2]))
        {
            Run<EtcdStaticPod>($"$changed | {Install}", ScriptTimeout);

            RequireUp(observer);
            Assert.All(Hosts, host => Assert.Contains("=4294967296", host.Root("pgrep -ax etcd"), StringComparison.Ordinal));
        }
    }

    [LabFact]
    public async Task A_topology_that_would_change_the_identity_of_a_running_member_is_refused()
    {
        string[] before = [.. Hosts.Select(h => h.Processes())];
        await using ClusterWatch observer = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);
        EtcdTopology topology = Cluster.Topology;
        foreach ((EtcdTopology changed, string refusal) in ((EtcdTopology, string)[])
            [
                (topology with { DataDir = "/var/lib/etcd-other" }, "DataDirectoryMismatch,"),
                (topology with { PeerPort = 2390 }, "LocalStateStale,"),
                (topology with { ExtraArgs = [new EtcdNameValue("wal-dir", "/var/lib/etcd/log")] }, "MemberIdentityConflict,"),
            ])
        {
            Session.Set("changed", changed);
            foreach (string command in
                (string[])["Get-EtcdPlan", "Install-EtcdStaticPod -SkipFileCheck", "Install-EtcdCluster -SkipPreflight -Confirm:$false"])
            {
                ScriptResult refused = Run($"$changed | {command} -StagingPath $staging");
                Assert.Contains(refused.Errors, e => e.FullyQualifiedErrorId.StartsWith(refusal, StringComparison.Ordinal));
            }
        }

        Assert.Equal(before, Hosts.Select(h => h.Processes()));
        RequireNoDisruption(observer);
    }

    // The first error is about a flag, and the second shows only that etcd exits.
    [LabTheory]
    [InlineData("log-outputs=/missing/etcd.log", "open sink")]
    [InlineData("peer-client-cert-file=/etc/kubernetes/pki/etcd/peer.crt", "must both be present")]
    public async Task A_member_that_fails_to_restart_gets_its_old_manifest_back_and_the_others_are_skipped(string argument, string logged)
    {
        string[] before = [.. Hosts.Select(h => h.Sha256(Manifest))];
        Session.Set("changed", Cluster.Topology with { ExtraArgs = [new EtcdNameValue(argument)] });
        await using ClusterWatch observer = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);

        // The wait must end long before its timeout, or the script would exceed its own.
        ScriptResult failed =
            Run("$changed | Install-EtcdStaticPod -SkipFileCheck -StagingPath $staging -HealthTimeout 900", TimeSpan.FromSeconds(100));

        Assert.Equal(2, string.Concat(failed.Errors.Select(e => e.Exception.Message)).Split(logged).Length);
        Assert.Equal(
            ["ManifestRolledBack", "MemberSkipped", "MemberSkipped"],
            failed.Errors.Select(e => e.FullyQualifiedErrorId.Split(',')[0]).Order(StringComparer.Ordinal));
        RequireUp(observer);
        Assert.Equal(before, Hosts.Select(h => h.Sha256(Manifest)));
    }

    [LabFact]
    public async Task A_restart_is_refused_while_another_member_is_down_or_the_kubelet_is_stopped()
    {
        string[] others = [Hosts[0].Processes(), Hosts[1].Processes()];
        using (Hosts[2].Inject($"mv {Manifest} /root/; while pgrep -x etcd; do sleep 0.1; done", $"mv /root/etcd.yaml {Manifest}"))
        {
            await using (ClusterWatch two = await ClusterWatch.StartAsync([Hosts[0], Hosts[1]], Cluster.Staging))
            {
                RequireRefused("Restart-EtcdMember -Member infra0 -HealthTimeout 3", "QuorumAtRisk");
                RequireRefused("Clear-EtcdHost -Member infra0", "RemovalBreaksQuorum");
                RequireUp(two);
            }

            Assert.Equal([false], Run<bool>("$topology | Test-EtcdQuorum -Member infra0 -StagingPath $staging -Quiet"));
        }

        RequireHealthy();
        await using ClusterWatch observer = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);
        using (Faults.StoppedKubelet(Hosts[0]))
        {
            RequireRefused("Restart-EtcdMember -Member infra0 -HealthTimeout 3", "QuorumAtRisk");
        }

        Assert.Equal(others[1], Hosts[1].Processes());
        RequireNoDisruption(observer);
    }

    [LabFact]
    public void AllowQuorumLoss_restarts_a_member_while_another_is_down_and_the_hosts_record_it()
    {
        const string Restart = "Restart-EtcdMember -AllowQuorumLoss";
        using (Hosts[2].Inject($"mv {Manifest} /root/; while pgrep -x etcd; do sleep 0.1; done", $"mv /root/etcd.yaml {Manifest}"))
        {
            Assert.Single(
                Run<EtcdMemberRestart>($"$topology | {Restart} -Member infra0 -HealthTimeout 15 -StagingPath $staging -Confirm:$false"));
            Assert.Contains(Run<EtcdRunJournal>("$topology | Get-EtcdRunJournal -StagingPath $staging"), run => run.Command == Restart);
        }

        RequireHealthy();
    }

    [LabFact]
    public void A_member_that_cannot_be_queried_counts_as_unknown()
    {
        // A member that only SSH can reach is queried through SSH. A member that nothing can reach may or may not be part of the quorum.
        using (Firewall.Drop($"ip daddr {Hosts[1].Address} tcp dport 2379"))
        {
            EtcdQuorum seen =
                Run<EtcdQuorum>("($topology | Get-EtcdCluster -StagingPath $staging -ThroughSsh -Timeout 30).Quorum").Single();
            Assert.Equal((3, 3, 2, 1), (seen.Voters, seen.Healthy, seen.Quorum, seen.FaultTolerance));
        }

        using (Faults.WithoutSsh(Hosts[2]))
        using (Firewall.Drop($"ip daddr {Hosts[2].Address} tcp dport 2379"))
        {
            EtcdQuorum seen =
                Run<EtcdQuorum>("($topology | Get-EtcdCluster -StagingPath $staging -ThroughSsh -Timeout 30).Quorum").Single();
            Assert.Equal((2, 1, true), (seen.Healthy, seen.Unknown, seen.HasQuorum));
            RequireRefused("Clear-EtcdHost -Member infra0", "RemovalBreaksQuorum");
        }
    }

    [LabFact]
    public async Task A_restart_is_refused_on_a_host_with_two_etcd_processes()
    {
        await using ClusterWatch observer = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);
        using (Faults.SecondEtcd(Hosts[1], Cluster.Topology.ImageTag!))
        {
            ErrorRecord refused = RequireRefused("Restart-EtcdMember -Member infra1 -HealthTimeout 3", "QuorumAtRisk");
            Assert.Contains("infra1: 2 etcd ", refused.ToString(), StringComparison.Ordinal);
            Assert.Matches(@"second \(\D*\d+", refused.ToString());
            RequireNoDisruption(observer);
        }
    }

    [LabFact]
    public async Task A_member_that_is_not_in_the_topology_still_counts_for_the_quorum()
    {
        string endpoint = $"https://{Hosts[0].Address}:2379";
        string id = "";
        for (int attempt = 0; id.Length == 0; attempt++)
        {
            try
            {
                id = Etcdctl.Run(Hosts[0], Cluster.Topology, endpoint, "member add infra9 --peer-urls=https://10.0.0.99:2380")
                    .Split(' ', StringSplitOptions.RemoveEmptyEntries)[1];
            }
            catch (InvalidOperationException) when (attempt < 30)
            {
                await Task.Delay(1000, TestContext.Current.CancellationToken);
            }
        }

        try
        {
            await using ClusterWatch observer = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);
            EtcdQuorum seen =
                Run<EtcdQuorum>("($topology | Get-EtcdCluster -StagingPath $staging -ThroughSsh -Timeout 30).Quorum").Single();
            Assert.Equal((4, 3, 3, 0), (seen.Voters, seen.Healthy, seen.Quorum, seen.FaultTolerance));
            RequireRefused("Restart-EtcdMember -Member infra1 -HealthTimeout 3", "QuorumAtRisk");
            RequireRefused("Clear-EtcdHost -Member infra1", "RemovalBreaksQuorum");
            RequireNoDisruption(observer);
        }
        finally
        {
            Etcdctl.Run(Hosts[0], Cluster.Topology, endpoint, "member remove " + id);
        }
    }

    [LabFact]
    public async Task All_members_are_restarted_without_a_failed_write_and_leadership_can_be_moved()
    {
        string[] before = [.. Hosts.Select(h => h.Root("pgrep -x etcd"))];
        await using ClusterWatch observer = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);

        IReadOnlyList<EtcdMemberRestart> restarts =
            Run<EtcdMemberRestart>("$topology | Restart-EtcdMember -StagingPath $staging -Confirm:$false", ScriptTimeout);

        RequireUp(observer);
        Assert.Equal(3, restarts.Count);
        Assert.All(Hosts.Zip(before), host => Assert.NotEqual(host.Second, host.First.Root("pgrep -x etcd")));
        string led = Run<EtcdQuorum>("($topology | Get-EtcdCluster -StagingPath $staging -ThroughSsh -Timeout 30).Quorum").Single().Leader!;
        string leads = Run<EtcdQuorum>("$topology | Move-EtcdLeader -StagingPath $staging").Single().Leader!;
        Assert.NotEqual(led, leads);
    }

    [LabFact]
    public void Membership_changes_are_refused_when_two_of_three_members_are_down()
    {
        const string Out = $"mv {Manifest} /root/; while pgrep -x etcd; do sleep 0.1; done";
        const string Back = $"mv /root/etcd.yaml {Manifest}";
        using (Hosts[1].Inject(Out, Back))
        using (Hosts[2].Inject(Out, Back))
        {
            foreach (string command in (string[])
            [
                "Add-EtcdMember infra9=10.0.0.99",
                "Remove-EtcdMember -Member infra1",
                "Repair-EtcdMember -Member infra1",
                "Set-EtcdMember -Member infra1 -NewName web",
            ])
            {
                RequireRefused(command, "MemberListUnavailable");
            }
        }

        RequireHealthy();
    }

    [LabFact]
    [RealStabilityPeriod]
    public async Task A_restart_is_refused_on_a_flapping_network_and_succeeds_once_the_network_is_stable()
    {
        string before = Hosts[1].Processes();
        using var end = new CancellationTokenSource();
        Task flapping = Task.Run(async () =>
        {
            while (!end.IsCancellationRequested)
            {
                using (Firewall.DropBetweenHosts("tcp dport 2380"))
                {
                    await Task.Delay(3000, TestContext.Current.CancellationToken);
                }

                await Task.Delay(1500, TestContext.Current.CancellationToken);
            }
        }, TestContext.Current.CancellationToken);
        try
        {
            RequireRefused("Restart-EtcdMember -Member infra1 -HealthTimeout 5", "QuorumAtRisk");
        }
        finally
        {
            await end.CancelAsync();
            await flapping;
        }

        Assert.Equal(before, Hosts[1].Processes());
        Assert.Single(
            Run<EtcdMemberRestart>("$topology | Restart-EtcdMember -Member infra1 -StagingPath $staging -Confirm:$false", ScriptTimeout));
    }

    private static void RequireUp(ClusterWatch observer)
    {
        WatchReport seen = observer.Seen();
        Assert.True(seen is { MinHealthy: >= 2, MinProcesses: >= 2, MaxOnOneHost: 1, FailedWrites: 0 }, seen.ToString());
    }

    private static void RequireNoDisruption(ClusterWatch observer)
        => Assert.True(observer.Seen() is { MinHealthy: 3, FailedWrites: 0 }, observer.Seen().ToString());

    private ErrorRecord RequireRefused(string command, string errorId)
    {
        ErrorRecord error = Run($"$topology | {command} -StagingPath $staging -Confirm:$false").Errors[0];
        Assert.StartsWith(errorId + ",", error.FullyQualifiedErrorId, StringComparison.Ordinal);
        return error;
    }

    private void Rewrite(LabHost host, string manifest)
    {
        string before = host.Root("pgrep -x etcd");
        host.Root(
            $"base64 -d > /root/etcd.yaml <<'END'\n{Convert.ToBase64String(Encoding.UTF8.GetBytes(manifest))}\nEND\n"
            + $"chmod 0600 /root/etcd.yaml; mv /root/etcd.yaml {Manifest}");
        host.Root(
            $"for i in $(seq 300); do now=$(pgrep -x etcd || true); "
            + $"[ -z \"$now\" ] || [ \"$now\" = {before} ] || exit 0; sleep 0.1; done; exit 1");
        RequireHealthy();
    }
}
