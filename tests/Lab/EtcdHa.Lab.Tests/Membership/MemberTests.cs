using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>Lists, stops and starts members, and removes a member that is not in the topology.</summary>
public sealed class MemberTests(LabCluster cluster) : LabTest(cluster)
{
    private static readonly TimeSpan ScriptTimeout = TimeSpan.FromMinutes(4);

    [LabFact]
    [Integration]
    public async Task A_learner_that_never_starts_is_shown_and_removed_by_its_ID_and_no_write_fails()
    {
        Assert.All(Members(), m => Assert.Equal(
            (EtcdMemberState.Healthy, EtcdContainerState.Running, EtcdDataOwner.ThisMember), (m.State, m.Container, m.Data)));
        await using ClusterWatch observer = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);
        string id = Etcdctl.AddMember(Hosts[0], Cluster.Topology, "other", "https://10.0.0.99:2380");

        EtcdMemberStatus other = Assert.Single(Members(), m => m.State != EtcdMemberState.Healthy);
        Assert.Equal((EtcdMemberState.NotInTopology, id, EtcdMemberRole.Learner), (other.State, other.MemberId, other.Role));
        string removes = $"Remove-EtcdMember -MemberId {id}";

        // The advice quotes an ID that starts with a digit, because PowerShell could read it as a number.
        Assert.Matches($"^Remove-EtcdMember '.*/topology.yaml' -MemberId '?{id}", Run<EtcdAction>(
            "($topology | Get-EtcdCluster -StagingPath $staging).NextSteps | Where-Object Condition -eq None")[0].Command);
        Assert.Matches(
            $"^member {id} ", Assert.Single(Run<EtcdDifference>("$topology | Compare-EtcdCluster -StagingPath $staging")).Actual);
        Assert.Equal("MemberIdInTopology", Refusal($"Remove-EtcdMember -MemberId {Members()[0].MemberId}"));

        Assert.Empty(Run<object>($"$topology | {removes} -StagingPath $staging -WhatIf"));
        EtcdMembershipChange left =
            Assert.Single(Run<EtcdMembershipChange>($"$topology | {removes} -StagingPath $staging -Confirm:$false"));

        Assert.Equal((EtcdMembershipStatus.Removed, 3, 3), (left.Status, left.Voters, left.Healthy));
        Assert.Equal(Hosts.Select(h => h.Name), Members().Select(m => m.Name));
        Assert.Equal("MemberIdNotFound", Refusal(removes));
        Assert.True(observer.Seen() is { FailedWrites: 0 }, observer.Seen().ToString());
    }

    [LabFact]
    public async Task A_stopped_leader_stays_stopped_after_a_reboot_and_can_be_started_from_another_workstation()
    {
        const string Manifest = "/etc/kubernetes/manifests/etcd.yaml";
        EtcdMemberStatus leader = Members().Single(m => m.Role == EtcdMemberRole.Leader);
        LabHost host = Hosts.Single(h => h.Name == leader.Name);
        LabHost[] others = [.. Hosts.Where(h => h != host)];
        string manifest = host.Root($"stat -c '%a %u %i' {Manifest}; sha256sum {Manifest}");
        await using ClusterWatch observer = await ClusterWatch.StartAsync(others, Cluster.Staging);

        EtcdMemberStatus stopped = Single($"Stop-EtcdMember -Member {host.Name} -Confirm:$false");
        Assert.Equal((EtcdMemberState.Stopped, EtcdContainerState.Absent), (stopped.State, stopped.Container));
        Assert.Equal("QuorumAtRisk", Refusal($"Stop-EtcdMember -Member {others[0].Name} -HealthTimeout 2"));

        // The stopped member is reported, and only Start-EtcdMember starts it.
        EtcdDifference difference = Assert.Single(Run<EtcdDifference>("$topology | Compare-EtcdCluster -StagingPath $staging"));
        Assert.Equal(EtcdDifferenceKind.Process, difference.Kind);
        Assert.Contains("Stop-EtcdMember", difference.Actual, StringComparison.Ordinal);
        Assert.Equal("MemberStopped", Refusal("Install-EtcdCluster"));
        Assert.Equal("MemberStopped", Refusal($"Restart-EtcdMember -Member {host.Name}"));
        LabEnvironment.Lab("off", host.Name);
        LabEnvironment.Lab("on", host.Name);
        host.Root(
            "for try in $(seq 100); do if systemctl -q is-active kubelet; then break; fi; sleep 0.2; done; sleep 3; "
            + "if pgrep -x etcd; then exit 1; fi");
        Assert.Equal(EtcdMemberState.Stopped, Members().Single(m => m.Name == host.Name).State);

        string elsewhere = Path.Combine(Cluster.Folder, "elsewhere");
        WorkstationFiles.Copy(Cluster.Staging, elsewhere);
        Session.Set("staging", elsewhere);
        Assert.Empty(Run<object>("$topology | Start-EtcdMember -StagingPath $staging -WhatIf"));
        EtcdMemberStatus started = Single("Start-EtcdMember");

        Assert.Equal((host.Name, EtcdMemberState.Healthy, leader.MemberId), (started.Name, started.State, started.MemberId));
        Assert.Equal(manifest, host.Root($"stat -c '%a %u %i' {Manifest}; sha256sum {Manifest}"));
        Assert.True(observer.Seen() is { FailedWrites: 0 }, observer.Seen().ToString());
        Assert.Empty(Run<EtcdDifference>("$topology | Compare-EtcdCluster -StagingPath $staging"));
    }

    [LabFact]
    public void A_member_in_the_crash_back_off_is_started_without_waiting_for_the_kubelet()
    {
        const string RaiseBackOff = "cd /run/kubelet-standin; echo 9 $(date +%s%3N) > back-off/$(cat pods/kube-system_etcd/uid)";
        const string Crash =
            $"{RaiseBackOff}; kill -9 $(pgrep -x etcd); until journalctl -q _PID=$(systemctl show -p MainPID --value kubelet) "
            + $"| grep -q 'back-off 5m0s'; do sleep 0.2; done";
        LabHost host = Hosts[2];

        foreach ((string fault, string command) in new[]
        {
            (RaiseBackOff, "Restart-EtcdMember -Member infra2"),
            (Crash, "Start-EtcdMember -Member infra2"),
            (Crash, "Install-EtcdCluster"),
            (Crash, "Install-EtcdStaticPod"),
        })
        {
            host.Root(fault);

            Run($"$topology | {command} -StagingPath $staging -Confirm:$false", ScriptTimeout).RequireNoErrors();

            RequireHealthy();

            // The stand-in's longest back-off is 30 s, so a command that only waits succeeds too. It leaves the count at 10.
            Assert.DoesNotContain("10", host.Root("cut -d' ' -f1 /run/kubelet-standin/back-off/* 2>/dev/null || :").Split('\n'));
            Assert.NotEmpty(host.Root("pgrep -x etcd"));
        }
    }

    private IReadOnlyList<EtcdMemberStatus> Members() => Run<EtcdMemberStatus>("$topology | Get-EtcdMember -StagingPath $staging");

    private EtcdMemberStatus Single(string command)
        => Assert.Single(Run<EtcdMemberStatus>($"$topology | {command} -StagingPath $staging", ScriptTimeout));

    private string Refusal(string command)
        => Run($"$topology | {command} -StagingPath $staging -Confirm:$false", ScriptTimeout).Errors[0].FullyQualifiedErrorId.Split(',')[0];
}
