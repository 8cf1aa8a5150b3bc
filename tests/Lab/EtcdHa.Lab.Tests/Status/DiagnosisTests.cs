using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>States that the random sequences do not reach, and that need a cluster of their own.</summary>
[Collection<OwnCluster>]
public sealed class DiagnosisTests(OwnClusters clusters)
{
    [LabFact]
    public void With_authentication_enabled_every_command_quotes_the_etcd_error_and_the_advice_resolves_it()
    {
        const string EtcdsError = "(auth|etcdserver): (user (name )?not found|permission denied)";
        using var folder = OperatorFolder.Build(clusters.Reset());
        foreach (string command in (string[])["user add root:secret", "user grant-role root root", "auth enable"])
        {
            RunEtcdctl(folder, command);
        }

        EtcdFinding finding = Assert.Single(Status(folder).Findings, f => f.IsProblem);
        Assert.Equal(EtcdFindingId.PermissionDenied, finding.Id);
        Assert.Matches(EtcdsError, finding.Evidence);
        Assert.All(folder.Succeed("T | Get-EtcdMember").As<EtcdMemberStatus>(), member => Assert.Null(member.Role));
        Assert.All(
            [
                "Move-EtcdLeader",
                "Backup-EtcdCluster ./backups",
                "Restart-EtcdMember -Member infra1",
                "Optimize-EtcdDatabase",
                "Add-EtcdMember infra3=10.0.0.9",
            ],
            command => Assert.Matches(EtcdsError, $"{folder.Run($"T | {command}").Errors[0]}"));

        foreach (string advised in finding.Actions[0].Description.Split('\n', StringSplitOptions.TrimEntries)
            .Where(text => text.StartsWith("etcdctl user", StringComparison.Ordinal)))
        {
            RunEtcdctl(folder, "--user root:secret" + advised["etcdctl".Length..]);
        }

        Assert.DoesNotContain(Status(folder).Findings, left => left.IsProblem);
    }

    // Found by seed 2001 of the random sequences, where full disks made etcd crash.
    [LabFact]
    public void Without_a_quorum_a_member_counts_as_started_only_if_etcd_stays_running()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using var folder = OperatorFolder.Build(clusters.Reset());
        Parallel.ForEach(hosts, host => host.Root(
            $"mv {MemberData.Manifest} /etc/kubernetes/etcd.yaml.stopped; while pgrep -x etcd; do sleep 0.1; done"));
        hosts[1].Root("echo damaged > /etc/kubernetes/pki/etcd/peer.key");

        Assert.Equal("MemberRestartTimeout", folder.ErrorOf("T | Start-EtcdMember -Member infra1 -HealthTimeout 3"));

        hosts[1].Root($"mv {MemberData.Manifest} /etc/kubernetes/etcd.yaml.stopped");
        Assert.Contains(
            folder.Succeed("T | Start-EtcdMember -Member infra0 3>&1 | ForEach-Object ToString").As<string>(),
            line => line.StartsWith("The manifest is in place on infra0, but the cluster has no quorum yet", StringComparison.Ordinal));
    }

    // Found by seed 4006 of the random sequences, where a member with a full disk passed a health check before each crash.
    [LabTheory]
    [InlineData("Install-EtcdCluster")]
    [InlineData("Start-EtcdMember")]
    public void A_member_that_was_crashing_counts_as_started_only_if_etcd_stays_running(string cmdlet)
    {
        LabHost host = LabEnvironment.Hosts()[1];
        using var folder = OperatorFolder.Build(clusters.Reset());
        using var crashes = new InjectedFault(() => host.Root("systemctl stop crashes || :"));
        host.Root("""
            cd /run/kubelet-standin
            until [ -s pods/kube-system_etcd/uid ]; do sleep 0.1; done
            echo 9 $(date +%s%3N) > back-off/$(cat pods/kube-system_etcd/uid); pkill -KILL -x etcd
            systemd-run --collect --unit crashes sh -c 'for i in $(seq 1000); do pkill -KILL --older 3 -x etcd; sleep 0.1; done'
            """);

        Assert.Equal("MemberRestartTimeout", folder.ErrorOf($"T | {cmdlet} -Member infra1 -HealthTimeout 10"));
    }

    [LabFact]
    public void No_member_joins_while_the_others_have_different_data_and_no_majority()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using var folder = OperatorFolder.Create(clusters.Reset());
        folder.Succeed("""
            $t = T; $t.ExtraArgs = [EtcdHa.EtcdNameValue[]] @('experimental-initial-corrupt-check=false')
            $t | Export-EtcdTopology ./etcd.yaml -Force; T | Install-EtcdCluster -SkipPreflight
            """);
        RunEtcdctl(folder, "put fault value-right");
        folder.Succeed("T | Stop-EtcdMember -Member infra1");
        hosts[1].Root("sed -i s/value-right/value-wrong/g /var/lib/etcd/member/snap/db");
        Assert.Equal("DataInconsistent", folder.ErrorOf("T | Start-EtcdMember -Member infra1"));
        Assert.Equal("DataInconsistent", folder.ErrorOf("T | Add-EtcdMember infra3=10.0.0.9 -WhatIf"));

        // A member that restarts without data can rejoin and catch up, which would give its data a majority.
        folder.Succeed("T | Stop-EtcdMember -Member infra2");
        MemberData.LoseData(hosts[2]);

        Assert.All(Status(folder).NextSteps, step => Assert.Empty(step.Command));
        Assert.Equal("DataInconsistent", folder.ErrorOf("T | Repair-EtcdMember -Member infra2 -WhatIf"));
    }

    [LabFact]
    public void The_locks_of_a_killed_command_are_reported_with_the_command_that_removes_them()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        folder.RunAndKill("T | Restart-EtcdMember", LabEnvironment.Hosts()[2], "[ -e /run/etcdha/lock ]");

        EtcdFinding finding = Assert.Single(Status(folder).Findings, f => f.Id == EtcdFindingId.HostLocked);
        Assert.Contains("Restart-EtcdMember", finding.Evidence, StringComparison.Ordinal);
        folder.Succeed(finding.Actions[^1].Command);

        Assert.DoesNotContain(Status(folder).Findings, f => f.Id == EtcdFindingId.HostLocked);
    }

    private static EtcdClusterStatus Status(OperatorFolder folder)
        => folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single();

    private static void RunEtcdctl(OperatorFolder folder, string command)
    {
        LabHost host = LabEnvironment.Hosts()[0];
        Etcdctl.Run(host, folder.Succeed("T").As<EtcdTopology>().Single(), $"https://{host.Address}:2379", command);
    }
}
