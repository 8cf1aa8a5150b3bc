using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>The members of a running cluster change under a continuous writer.</summary>
[Collection<OwnCluster>]
public sealed class MembershipTests(OwnClusters clusters)
{
    private const string KubeletPid = "$(systemctl show -p MainPID --value kubelet)";

    private static readonly TimeSpan ScriptTimeout = TimeSpan.FromMinutes(4);

    [LabFact]
    public async Task A_member_that_was_stopped_for_its_removal_is_started_again_when_another_member_fails()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using LabSession session = Begin(hosts, out _);

        // The kubelet stops the member only after the other member has failed.
        using IDisposable suspended = SuspendKubelet(hosts[2]);
        Task failure = Task.Run(
            () =>
            {
                hosts[2].Root("until [ -e /etc/kubernetes/etcd.yaml.stopped ]; do sleep 0.05; done");
                hosts[1].Root("rm /etc/kubernetes/manifests/etcd.yaml; kill -9 $(pgrep -x etcd)");
                hosts[2].Root($"kill -CONT {KubeletPid}");
            },
            TestContext.Current.CancellationToken);

        string error = Refusal(session, "Remove-EtcdMember -Member infra2 -HealthTimeout 15");

        await failure;
        Assert.Contains(error, (string[])["QuorumAtRisk", "MembershipChangeFailed"]);
        Assert.True(SpinWait.SpinUntil(() => State(session, "infra2") == EtcdMemberState.Healthy, TimeSpan.FromMinutes(1)));
    }

    [LabFact]
    public void A_member_that_its_kubelet_does_not_stop_is_removed_while_it_runs()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using LabSession session = Begin(hosts, out _);
        EtcdTopology topology = session.Get<EtcdTopology>("topology").Single();
        using IDisposable suspended = SuspendKubelet(hosts[2]);

        session.Run("$topology | Remove-EtcdMember -Member infra2 -StagingPath $staging -Confirm:$false", ScriptTimeout);

        Assert.DoesNotContain(
            "infra2", Etcdctl.Run(hosts[0], topology, $"https://{hosts[0].Address}:2379", "member list"), StringComparison.Ordinal);
    }

    [LabFact]
    public async Task A_cluster_grows_from_one_member_to_three_to_five_and_shrinks_to_three_and_no_write_fails()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(5);
        using LabSession session = Begin(hosts.Take(1), out string staging);
        await using ClusterWatch observer = await ClusterWatch.StartAsync([hosts[0]], staging);

        RequireWhatIf(session, $"Add-EtcdMember infra1={hosts[1].Address}", "promote-learner", [hosts[0], hosts[1]]);
        foreach (LabHost host in hosts.Skip(1))
        {
            session.Set("new", $"{host.Name}={host.Address}");
            EtcdMembershipChange joined = Change(session, "Add-EtcdMember $new");
            Assert.Equal((EtcdMembershipStatus.Joined, host.Name), (joined.Status, joined.Member.Name));
            Assert.Equal(joined.Voters, joined.Healthy);
        }

        foreach (LabHost host in new[] { hosts[4], hosts[1] })
        {
            EtcdMembershipChange left = Change(session, "Remove-EtcdMember -Member " + host.Name);
            Assert.Equal((EtcdMembershipStatus.Removed, host.Name), (left.Status, left.Member.Name));
            host.Root("if pgrep -x etcd; then exit 1; fi; test ! -e /etc/kubernetes/manifests/etcd.yaml && test ! -e /var/lib/etcd/member");
        }

        Assert.True(observer.Seen() is { FailedWrites: 0 }, observer.Seen().ToString());
        EtcdTopology topology = session.Get<EtcdTopology>("topology").Single();
        Assert.Equal(["infra0", "infra2", "infra3"], topology.Members.Select(m => m.Name));
        Assert.Equal(3, Etcdctl.Json(hosts[0], topology, $"https://{hosts[0].Address}:2379", "endpoint health --cluster").Count);

        // Nothing is left to do, so an install restarts no member.
        Assert.Empty(session.Run("$topology | Compare-EtcdCluster -StagingPath $staging").RequireNoErrors().Output);
        EtcdOperation run = session.Run("$topology | Install-EtcdCluster -StagingPath $staging -Confirm:$false", ScriptTimeout)
            .RequireNoErrors().As<EtcdOperation>().Single();
        Assert.DoesNotContain(run.Phases, phase => phase.Id == "update-members");
    }

    [LabFact]
    [Integration]
    public async Task A_member_that_lost_its_data_or_was_removed_is_replaced_and_no_write_fails()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(4);
        using LabSession session = Begin(hosts.Take(3), out string staging);
        EtcdTopology topology = session.Get<EtcdTopology>("topology").Single();
        await using ClusterWatch observer = await ClusterWatch.StartAsync([hosts[0], hosts[1]], staging);

        const string Manifest = "/etc/kubernetes/manifests/etcd.yaml";
        hosts[2].Root(
            $"mv {Manifest} /root/; while pgrep -x etcd; do sleep 0.1; done; rm -rf /var/lib/etcd/member; mv /root/etcd.yaml {Manifest}");
        session.Set("new", $"{hosts[3].Name}={hosts[3].Address}");
        Assert.Equal("QuorumAtRisk", Refusal(session, "Add-EtcdMember $new -HealthTimeout 3"));
        Assert.Equal("MemberAlreadyHealthy", Refusal(session, "Repair-EtcdMember -Member infra0"));
        Assert.Equal("QuorumAtRisk", Refusal(session, "Remove-EtcdMember -Member infra0 -HealthTimeout 3"));

        string old = Id(session, "infra2");
        Assert.Equal(EtcdMemberState.DataLost, State(session, "infra2"));
        Assert.Empty(session.Run("$topology | Repair-EtcdMember -Member infra2 -StagingPath $staging -WhatIf").RequireNoErrors().Output);
        Assert.Equal(old, Id(session, "infra2"));
        EtcdMembershipChange replaced = Change(session, "Repair-EtcdMember -Member infra2");
        Assert.Equal((EtcdMembershipStatus.Replaced, 3, 3), (replaced.Status, replaced.Voters, replaced.Healthy));
        Assert.NotEqual(old, replaced.MemberId);
        Assert.Single(Directory.GetFiles(staging, "snapshot-*.db"));

        // Remove the member with etcdctl, as soon as etcd allows it. Its etcd exits, and the kubelet keeps restarting it.
        await Task.Delay(TimeSpan.FromSeconds(6), TestContext.Current.CancellationToken);
        Etcdctl.Run(hosts[0], topology, $"https://{hosts[0].Address}:2379", "member remove " + replaced.MemberId);
        Assert.Equal(EtcdMemberState.Removed, State(session, "infra2"));
        Assert.Equal("MemberNotStartable", Refusal(session, "Start-EtcdMember -Member infra2"));
        Assert.Equal(3, Change(session, "Repair-EtcdMember -Member infra2").Healthy);

        Assert.True(observer.Seen() is { FailedWrites: 0 }, observer.Seen().ToString());
        Assert.Empty(session.Run("$topology | Compare-EtcdCluster -StagingPath $staging").RequireNoErrors().Output);
    }

    [LabFact]
    [Integration]
    public async Task A_member_moves_to_a_reachable_address_and_is_renamed_and_no_write_fails()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        const string Address = "10.0.0.57";
        using LabSession session = Begin(hosts, out string staging);
        EtcdTopology topology = session.Get<EtcdTopology>("topology").Single();
        string known = staging + ".known_hosts";
        LabEnvironment.WriteKnownHosts(known, (hosts[1], Address));
        session.Set("topology", topology with { Ssh = topology.Ssh with { KnownHostsFile = [known] } });
        await using ClusterWatch observer = await ClusterWatch.StartAsync([hosts[0], hosts[2]], staging);
        string id = Id(session, "infra1");

        using IDisposable second = hosts[1].Inject($"ip addr add {Address}/24 dev eth0", $"ip addr del {Address}/24 dev eth0");
        using (Firewall.DropBetweenHosts($"ip saddr {hosts[2].Address} ip daddr {Address} tcp dport 2380"))
        {
            Assert.Equal("PreflightFailed", Refusal(session, $"Set-EtcdMember -Member infra1 -Address {Address}"));
        }

        Assert.Contains(
            hosts[1].Address, Etcdctl.Run(hosts[0], topology, $"https://{hosts[0].Address}:2379", "member list"), StringComparison.Ordinal);
        RequireWhatIf(session, $"Set-EtcdMember -Member infra1 -Address {Address}", "update-peer-url", hosts);
        EtcdMembershipChange moved = Change(session, $"Set-EtcdMember -Member infra1 -Address {Address}");
        Assert.Equal((EtcdMembershipStatus.Moved, id, 3), (moved.Status, moved.MemberId, moved.Healthy));
        Assert.Empty(hosts[1].Root($"ss -ltn | grep -F {hosts[1].Address}:23 || true"));

        EtcdMembershipChange renamed = Change(session, "Set-EtcdMember -Member infra1 -NewName etcd-b");
        Assert.Equal((EtcdMembershipStatus.Renamed, id, 3), (renamed.Status, renamed.MemberId, renamed.Healthy));
        Assert.Equal(
            ["etcd-b", "infra0", "infra2", "pki"],
            Directory.GetDirectories(staging).Select(Path.GetFileName).Order(StringComparer.Ordinal));

        Assert.True(observer.Seen() is { FailedWrites: 0, MinHealthy: 2 }, observer.Seen().ToString());
        Assert.Empty(session.Run("$topology | Compare-EtcdCluster -StagingPath $staging").RequireNoErrors().Output);
    }

    // etcd also accepts a peer whose source address is the result of a name lookup, so the hosts' names must not resolve.
    [LabFact]
    public void All_members_move_while_their_hosts_still_connect_from_the_old_addresses()
    {
        (LabHost Host, string Address)[] moves = [.. LabEnvironment.Hosts().Select((host, index) => (host, $"10.0.0.{56 + index}"))];
        using var folder = OperatorFolder.Build(clusters.Reset() + "/operator");
        folder.TrustSecondAddresses(moves);
        IDisposable[] faults =
        [
            .. moves.Select(move => move.Host.Inject(
                $"ip addr add {move.Address}/24 dev eth0; cp /etc/hosts /root/hosts; grep -v infra /root/hosts > /etc/hosts",
                $"ip addr del {move.Address}/24 dev eth0; cat /root/hosts > /etc/hosts; rm /root/hosts")),
        ];
        try
        {
            foreach ((LabHost host, string address) in moves)
            {
                folder.Succeed($"T | Set-EtcdMember -Member {host.Name} -Address {address} -HealthTimeout 60");
            }

            Assert.Equal(EtcdClusterState.Ok, folder.Succeed("T | Get-EtcdCluster -Timeout 60").As<EtcdClusterStatus>().Single().State);
            folder.RequireNoDrift();
        }
        finally
        {
            Array.ForEach(faults, fault => fault.Dispose());
        }
    }

    [LabFact]
    public async Task A_member_is_repaired_on_its_wiped_host_or_on_a_new_host_and_no_write_fails()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(5);
        using LabSession session = Begin(hosts.Take(3), out string staging);
        session.Run("$topology | Move-EtcdLeader -To infra0 -StagingPath $staging -Confirm:$false");
        await using (ClusterWatch observer = await ClusterWatch.StartAsync([hosts[0], hosts[1]], staging))
        {
            LabEnvironment.Lab("cut", hosts[2].Name);
            LabEnvironment.Lab("on", hosts[2].Name);
            hosts[2].Root("/usr/lib/etcdha-lab/reset");
            Assert.Equal(3, Change(session, "Repair-EtcdMember -Member infra2").Healthy);

            // A shutdown closes etcd's connections. After a power cut, the leader's write to the dead host can block for several seconds.
            // If the member is removed at that moment, etcd serves no request until the write times out (rafthttp/stream.go).
            LabEnvironment.Lab("off", hosts[2].Name);
            EtcdTopology old = session.Get<EtcdTopology>("topology").Single();
            string elsewhere = $"Repair-EtcdMember -Member infra2 -Address {hosts[3].Address} -SshTarget ubuntu@{hosts[3].Address}";
            EtcdMembershipChange replaced = Change(session, elsewhere);
            Assert.Equal((hosts[3].Address, 3, 3), (replaced.Member.Address, replaced.Voters, replaced.Healthy));

            // As after a run that was interrupted before it updated the topology.
            session.Set("topology", old);
            Assert.Equal(replaced.MemberId, Change(session, elsewhere).MemberId);

            // A reachable old host is cleared, and the member's SSH target no longer points to it.
            hosts[3].Root("rm /etc/kubernetes/manifests/etcd.yaml; while pgrep -x etcd; do sleep 0.1; done");
            Assert.Equal(3, Change(session, $"Repair-EtcdMember -Member infra2 -Address {hosts[4].Address}").Healthy);
            hosts[3].Root("test ! -e /var/lib/etcd/member && test ! -e /etc/kubernetes/pki/etcd/peer.key");
            Assert.True(observer.Seen() is { FailedWrites: 0 }, observer.Seen().ToString());
        }

        Etcdctl.RequireSameData(hosts[4], session.Get<EtcdTopology>("topology").Single());
        Assert.Empty(session.Run("$topology | Compare-EtcdCluster -StagingPath $staging").RequireNoErrors().Output);
    }

    [LabFact]
    public async Task A_learner_that_never_starts_is_removed_and_the_next_attempt_joins()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(4);
        using LabSession session = Begin(hosts.Take(3), out string staging);
        EtcdTopology topology = session.Get<EtcdTopology>("topology").Single();
        await using ClusterWatch observer = await ClusterWatch.StartAsync([.. hosts.Take(3)], staging);
        session.Set(
            "new", new EtcdMember(hosts[3].Name, hosts[3].Address) { ExtraArgs = [new("log-outputs", "/missing/etcd.log")] });

        ScriptResult failed = session.Run(
            "$topology | Add-EtcdMember $new -StagingPath $staging -Confirm:$false -HealthTimeout 15 -CatchUpTimeout 15", ScriptTimeout);

        Assert.NotEmpty(failed.Errors);
        Assert.Contains(failed.Warnings, w => w.Contains("never started and was removed", StringComparison.Ordinal));
        Assert.Equal(3, Etcdctl.Run(hosts[0], topology, $"https://{hosts[0].Address}:2379", "member list").Split('\n').Length);
        hosts[3].Root("if pgrep -x etcd; then exit 1; fi; test ! -e /etc/kubernetes/manifests/etcd.yaml");

        session.Set("new", $"{hosts[3].Name}={hosts[3].Address}");
        Assert.Equal(4, Change(session, "Add-EtcdMember $new").Healthy);
        Assert.True(observer.Seen() is { FailedWrites: 0, MinHealthy: 3 }, observer.Seen().ToString());
    }

    [LabFact]
    public async Task A_learner_with_a_wrong_initial_cluster_is_reported_and_repaired()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using LabSession session = Begin(hosts, out string staging);
        EtcdTopology topology = session.Get<EtcdTopology>("topology").Single();
        string id = Id(session, "infra2");
        session.Run("$topology | Stop-EtcdMember -Member infra2 -StagingPath $staging -Confirm:$false", ScriptTimeout).RequireNoErrors();
        await using ClusterWatch observer = await ClusterWatch.StartAsync([hosts[0], hosts[1]], staging);
        Etcdctl.Run(hosts[0], topology, $"https://{hosts[0].Address}:2379", "member remove " + id);
        Etcdctl.AddMember(hosts[0], topology, "infra2", $"https://{hosts[2].Address}:2380");
        hosts[2].Root("""
            cd /etc/kubernetes
            rm -r /var/lib/etcd/member
            sed -i -e 's/state=new/state=existing/' -e 's/,infra1=[^,]*//' etcd.yaml.stopped
            mv etcd.yaml.stopped manifests/etcd.yaml
            until grep -qs 'member count is unequal' /var/log/pods/*/etcd/*.log; do sleep 0.2; done
            """);

        Assert.True(SpinWait.SpinUntil(() => State(session, "infra2") == EtcdMemberState.StartFailed, TimeSpan.FromMinutes(1)));
        Assert.Equal(3, Change(session, "Repair-EtcdMember -Member infra2").Healthy);
        Assert.True(observer.Seen() is { FailedWrites: 0 }, observer.Seen().ToString());
    }

    // All three members of the topology are healthy, and the quorum needs each of them.
    [LabFact]
    public async Task No_member_is_restarted_while_two_of_five_voters_are_down_and_missing_from_the_topology()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(5);
        IReadOnlyList<LabHost> known = [.. hosts.Take(3)];
        using LabSession session = Begin(hosts, out string staging);
        EtcdTopology topology = session.Get<EtcdTopology>("topology").Single();
        session.Run("$topology | Move-EtcdLeader -To infra0 -StagingPath $staging -Confirm:$false");
        using IDisposable fourth = Faults.Unplugged(hosts[3]), fifth = Faults.Unplugged(hosts[4]);
        session.Set("topology", topology with { Members = [.. topology.Members.Take(3)], ExtraArgs = [new("max-snapshots", "3")] });
        string[] before = [.. known.Select(h => h.Processes())];
        await using ClusterWatch observer = await ClusterWatch.StartAsync(known, staging);

        Assert.Equal("QuorumAtRisk", Refusal(session, "Restart-EtcdMember -Member infra1 -HealthTimeout 2"));
        Assert.Equal("LocalStateStale", Refusal(session, "Install-EtcdStaticPod -Member infra1 -SkipFileCheck -HealthTimeout 2"));
        Assert.NotEmpty(Refusal(session, "Install-EtcdCluster -Member infra1 -SkipPreflight -HealthTimeout 2"));

        Assert.Equal(before, known.Select(h => h.Processes()));
        Assert.True(observer.Seen() is { FailedWrites: 0, MinProcesses: 5 }, observer.Seen().ToString());
    }

    // The members hang in turn for longer than an election takes.
    [LabFact]
    [RealStabilityPeriod]
    public void No_member_is_restarted_while_each_new_leader_hangs()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using LabSession session = Begin(hosts, out _);
        string before = hosts[1].Processes();
        IDisposable Hang(LabHost host) => host.Inject("""
            systemd-run --quiet --collect --unit=lab-hang sh -c 'for i in $(seq 300); do
                if curl -s 127.0.0.1:2381/metrics | grep -q "^etcd_server_is_leader 1"; then
                    pkill -STOP -x etcd; sleep 2.5; pkill -CONT -x etcd
                fi; sleep 0.5; done'
            """, "systemctl stop lab-hang; pkill -CONT -x etcd");

        using (IDisposable first = Hang(hosts[0]), second = Hang(hosts[1]), third = Hang(hosts[2]))
        {
            Assert.Equal("QuorumAtRisk", Refusal(session, "Restart-EtcdMember -Member infra1 -HealthTimeout 10"));
        }

        Assert.Equal(before, hosts[1].Processes());
        session.Run("$topology | Restart-EtcdMember -Member infra1 -StagingPath $staging -Confirm:$false", ScriptTimeout).RequireNoErrors();
    }

    [LabFact]
    public async Task Constant_compaction_under_writes_is_never_reported_as_inconsistent_data()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using LabSession session = Begin(hosts, out string staging, "-ExtraArgs auto-compaction-retention=300ms");
        await using ClusterWatch observer = await ClusterWatch.StartAsync(hosts, staging);

        EtcdDataComparison[] rows =
            [.. session.Run("1..40 | ForEach-Object { ($topology | Get-EtcdMember -StagingPath $staging).Comparison }", ScriptTimeout)
                .As<EtcdDataComparison>()];

        Assert.True(rows.DistinctBy(r => r.CompactRevision).Count() > 3);
        Assert.Contains(rows, r => r.State == EtcdDataState.Consistent);
        Assert.All(rows, r => Assert.True(r.State is EtcdDataState.Consistent or EtcdDataState.Unknown, r.Finding));
    }

    [LabFact]
    public async Task A_learner_on_a_slow_link_is_promoted_only_after_it_has_the_data()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(4);
        using LabSession session = Begin(hosts.Take(3), out string staging);
        EtcdTopology topology = session.Get<EtcdTopology>("topology").Single();
        string put =
            $"podman exec -i etcd-etcd etcdctl --endpoints=https://{hosts[0].Address}:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt"
            + " --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key put";
        hosts[0].Root($"for i in $(seq 200); do head -c 750000 /dev/urandom | base64 -w0 | {put} big/$i >/dev/null; done", timeoutSec: 600);
        await using ClusterWatch observer = await ClusterWatch.StartAsync([.. hosts.Take(3)], staging);
        using IDisposable slow = Firewall.DropBetweenHosts($"ip daddr {hosts[3].Address} limit rate over 4 mbytes/second burst 512 kbytes");

        session.Set("new", $"{hosts[3].Name}={hosts[3].Address}");
        ScriptResult added =
            session.Run("$topology | Add-EtcdMember $new -StagingPath $staging -Confirm:$false", ScriptTimeout).RequireNoErrors();
        EtcdMembershipChange joined = Assert.Single(added.As<EtcdMembershipChange>());

        TestContext.Current.TestOutputHelper?.WriteLine($"{joined.Duration}; {observer.Seen()}");
        Assert.Equal((4, 4), (joined.Voters, joined.Healthy));
        Assert.Contains(
            added.Progress, p => $"{p.StatusDescription} {p.CurrentOperation}".Contains("Receiving data: ", StringComparison.Ordinal));
        Assert.Equal("200", hosts[3].Ctl("ctl get big/ --prefix --keys-only --consistency=s | grep -c big"));
        Assert.True(observer.Seen() is { FailedWrites: 0, MinHealthy: 3 }, observer.Seen().ToString());
    }

    [LabFact]
    public void A_member_with_corrupt_data_is_repaired_and_the_alarm_is_cleared()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(3);
        using LabSession session =
            Begin(hosts, out _, "-ExtraArgs experimental-initial-corrupt-check=false, experimental-corrupt-check-time=2s");
        EtcdTopology topology = session.Get<EtcdTopology>("topology").Single();

        // The backup writes the UID key, without which the majority would not win by default.
        session.Run("$topology | Backup-EtcdCluster -Path \"$staging-backups\" -StagingPath $staging", ScriptTimeout).RequireNoErrors();
        Etcdctl.Run(hosts[0], topology, $"https://{hosts[0].Address}:2379", "put fault value-right");
        hosts[1].Root("""
            cd /etc/kubernetes/manifests
            mv etcd.yaml /root/
            while pgrep -x etcd; do sleep 0.1; done
            grep -qa value-right /var/lib/etcd/member/snap/db
            sed -i s/value-right/value-wrong/g /var/lib/etcd/member/snap/db
            mv /root/etcd.yaml .
            """);
        const string Alarms = "$topology | Get-EtcdMember -StagingPath $staging | ForEach-Object Alarms";
        session.Run($"while (-not ({Alarms})) {{ Start-Sleep 1 }}", ScriptTimeout).RequireNoErrors();
        Assert.Empty(session.Run("$topology | Clear-EtcdAlarm -StagingPath $staging -WhatIf").RequireNoErrors().Output);
        Assert.Equal("DataInconsistent", Refusal(session, "Clear-EtcdAlarm"));

        Assert.Equal(
            3,
            Change(
                session, "Get-EtcdMember -StagingPath $staging | Where-Object Consistency -EQ Inconsistent | Repair-EtcdMember").Healthy);

        Assert.Empty(session.Run(Alarms).RequireNoErrors().Output);
        Etcdctl.Run(hosts[0], topology, $"https://{hosts[0].Address}:2379", "put fault again");
    }

    // systemd still reports the unit as running.
    private static IDisposable SuspendKubelet(LabHost host) => host.Inject($"kill -STOP {KubeletPid}", $"kill -CONT {KubeletPid}");

    private static void RequireWhatIf(LabSession session, string command, string phase, IReadOnlyList<LabHost> hosts)
    {
        string[] before = [.. hosts.Select(host => host.Fingerprint())];
        Assert.Empty(session.Run($"$topology | {command} -StagingPath $staging -WhatIf").RequireNoErrors().Output);
        Assert.Contains(phase, session.HostLines[^1], StringComparison.Ordinal);
        Assert.Equal(before, hosts.Select(host => host.Fingerprint()));
    }

    private static string Id(LabSession session, string member)
        => session.Run(
            $"($topology | Get-EtcdCluster -StagingPath $staging -ThroughSsh -Timeout 30).Quorum.Members "
            + $"| Where-Object Name -EQ {member} | ForEach-Object Id")
            .RequireNoErrors().Text();

    private static EtcdMemberState State(LabSession session, string member)
        => session.Run($"$topology | Get-EtcdMember -Member {member} -StagingPath $staging")
            .RequireNoErrors().As<EtcdMemberStatus>().Single().State;

    private static string Refusal(LabSession session, string command)
        => session.Run($"$topology | {command} -StagingPath $staging -Confirm:$false", ScriptTimeout).Errors[0]
            .FullyQualifiedErrorId.Split(',')[0];

    // Runs the command, and continues with the topology of its result.
    private static EtcdMembershipChange Change(LabSession session, string command)
    {
        ScriptResult result = session.Run(
            $"$change = $topology | {command} -StagingPath $staging -Confirm:$false; $topology = $change.Topology; $change", ScriptTimeout);
        return Assert.Single(result.RequireNoErrors().As<EtcdMembershipChange>());
    }

    private LabSession Begin(IEnumerable<LabHost> hosts, out string staging, string settings = "")
    {
        staging = clusters.Reset();
        EtcdTopology topology = GuideRun.Run([.. hosts], staging, $"{GuideRun.DefaultTopology} {settings}").Topology;
        var session = new LabSession();
        session.Set("topology", topology);
        session.Set("staging", staging);
        return session;
    }
}
