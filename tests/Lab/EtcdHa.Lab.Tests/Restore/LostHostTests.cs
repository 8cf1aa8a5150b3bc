using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>A restore waits only once for the hosts that were declared lost, but still notices their return.</summary>
[Collection<OwnCluster>]
public sealed class LostHostTests(OwnClusters clusters)
{
    private const string Restore =
        "T | Restore-EtcdCluster -FromMember infra0 -SingleMember -LostMember infra1, infra2 -ClusterName \"$(T)\"";

    private const string ForbidTunnels = "echo 'AllowTcpForwarding no' > /etc/ssh/sshd_config.d/00-lab-test.conf; systemctl restart ssh";
    private const string AllowTunnels = "rm /etc/ssh/sshd_config.d/00-lab-test.conf; systemctl restart ssh";
    private const string BlockClientPort = "nft 'add table ip lab_test; add chain ip lab_test out { type filter hook output priority 0; }; "
        + "add rule ip lab_test out oifname != lo tcp dport 2379 drop'";

    private const string BlockPeerPort = "nft 'add table ip lab_test; add chain ip lab_test out { type filter hook output priority 0; }; "
        + "add rule ip lab_test out oifname != lo tcp dport 2380 drop'";

    [LabTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void Lost_hosts_that_return_with_a_quorum_stop_the_restore_before_it_replaces_data(bool returnAtPrompt)
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(3);
        using var folder = OperatorFolder.Build(clusters.Reset() + "/operator");
        string lost = $"{{ {hosts[1].Address}, {hosts[2].Address} }}";
        using IDisposable partition = Firewall.DropBetweenHosts($"ip saddr {hosts[0].Address} ip daddr {lost}");
        IDisposable? outage = Firewall.Drop($"ip daddr {lost}");
        try
        {
            string script = returnAtPrompt
                ? $"{Restore} -Confirm"
                : $"{Restore} 6>&1 | ForEach-Object {{ if (\"$_\" -match 'stop-survivor') {{ $return.Invoke() }} }}";
            folder.Session.Set("return", new Action(Return));
            folder.Session.ConfirmAfter(Return);

            ScriptResult result = folder.Run(script);

            Assert.Null(outage);
            Assert.Contains("ClusterHasQuorum", result.ErrorIds);
            Assert.Equal("member", hosts[0].Root("ls /var/lib/etcd | grep ^member"));
        }
        finally
        {
            Return();
        }

        void Return() => Interlocked.Exchange(ref outage, null)?.Dispose();
    }

    [LabTheory]
    [InlineData("true", "true")]
    [InlineData(ForbidTunnels, AllowTunnels)]
    [InlineData(BlockClientPort, "nft delete table ip lab_test")]
    [InlineData($"{ForbidTunnels}; {BlockPeerPort}", $"nft delete table ip lab_test; {AllowTunnels}")]
    public void Members_that_only_the_workstation_cannot_reach_stop_the_restore(string restriction, string undo)
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(3);
        using var folder = OperatorFolder.Build(clusters.Reset() + "/operator");
        hosts[0].Root("cd /etc/kubernetes; mv manifests/etcd.yaml etcd.yaml.stopped; while pgrep -x etcd; do sleep 0.2; done");
        using IDisposable restricted = hosts[0].Inject(restriction, undo);
        using IDisposable outage = Firewall.Drop($"ip daddr {{ {hosts[1].Address}, {hosts[2].Address} }}");

        EtcdClusterStatus status = folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single();

        Assert.DoesNotContain(status.NextSteps, step => step.Kind == EtcdActionKind.Restore);
        Assert.Equal("RestoreLostMemberRunning", folder.ErrorOf(Restore));
        Assert.Equal("member", hosts[0].Root("ls /var/lib/etcd | grep ^member"));
    }

    [LabTheory]
    [InlineData("drop", "prepare")]
    [InlineData("reject with tcp reset", "build-data")]
    public void Hosts_that_return_while_the_data_is_built_stop_the_restore_before_its_point_of_no_return(string verdict, string phase)
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(3);
        using var folder = OperatorFolder.Build(clusters.Reset() + "/operator");
        folder.Succeed("T | Backup-EtcdCluster ./backup.db");
        string lost = $"{{ {hosts[1].Address}, {hosts[2].Address} }}";
        hosts[0].Root("cd /etc/kubernetes; mv manifests/etcd.yaml etcd.yaml.stopped; while pgrep -x etcd; do sleep 0.2; done");
        hosts[0].Root("rm -r /var/lib/etcd/member");
        using IDisposable outage = Firewall.Drop($"ip daddr {lost}");
        IDisposable? partition = hosts[0].Inject(
            "nft 'add table ip lab_test; add chain ip lab_test out { type filter hook output priority 0; }; "
                + $"add rule ip lab_test out ip daddr {lost} ip protocol tcp {verdict}'",
            "nft delete table ip lab_test");
        try
        {
            folder.Session.Set("return", new Action(Return));

            ScriptResult result = folder.Run(
                "T | Restore-EtcdCluster -BackupPath ./backup.db -SingleMember -LostMember infra1, infra2 -ClusterName \"$(T)\" 6>&1 "
                    + $"| ForEach-Object {{ if (\"$_\" -match '{phase}: Completed') {{ $return.Invoke() }} }}");

            Assert.Contains("RestoreLostMemberRunning", result.ErrorIds);
            Assert.Contains("Failed phase: swap-data", result.Errors[0].ToString(), StringComparison.Ordinal);
            Assert.DoesNotContain("point of no return", result.Errors[0].ToString(), StringComparison.Ordinal);
        }
        finally
        {
            Return();
        }

        void Return() => Interlocked.Exchange(ref partition, null)?.Dispose();
    }

    // The first fault ends the restore before it updates the topology, and the second one after that.
    [LabTheory]
    [InlineData("mkdir /var/lib/etcd/restore/started", "rmdir /var/lib/etcd/restore/started")]
    [InlineData("cd /etc/kubernetes; mount -o bind,ro manifests manifests", "umount /etc/kubernetes/manifests")]
    public void A_restore_that_has_replaced_the_data_is_not_finished_while_the_lost_hosts_have_a_quorum(string fault, string undo)
    {
        const string Resume = "T | Restore-EtcdCluster -FromMember infra0 -SingleMember -ClusterName \"$(T)\"";
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(3);
        using var folder = OperatorFolder.Build(clusters.Reset() + "/operator");
        hosts[0].Ctl("ctl put kept before");
        string lost = $"{{ {hosts[1].Address}, {hosts[2].Address} }}";
        using (Firewall.DropBetweenHosts($"ip saddr {hosts[0].Address} ip daddr {lost}"))
        using (Firewall.Drop($"ip daddr {lost}"))
        using (hosts[0].Inject("true", undo))
        {
            folder.Session.Set("fault", new Action(() => hosts[0].Root(fault)));
            Assert.NotEmpty(folder.Run(
                $"{Restore} 6>&1 | ForEach-Object {{ if (\"$_\" -match 'build-data: Completed') {{ $fault.Invoke() }} }}").Errors);
        }

        hosts[0].Root("test ! -e /var/lib/etcd/restore/data");
        hosts[1].Ctl("ctl put kept after");

        Assert.Equal("RestoreOriginalRunning", folder.ErrorOf(Resume));

        hosts[0].Root($"test ! -e {MemberData.Manifest}");
        EtcdClusterStatus status = folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single();
        Assert.DoesNotContain(status.NextSteps, step => step.Kind == EtcdActionKind.Restore && step.DataLoss is null or "");
        Assert.DoesNotContain(status.Findings, finding => finding.Id == EtcdFindingId.MemberDataNewer);

        Parallel.ForEach(hosts.Skip(1), host => host.Root($"rm {MemberData.Manifest}; while pgrep -x etcd; do sleep 0.2; done"));
        folder.Succeed(Resume);
        Assert.Equal("before", hosts[0].Kept());
    }

    [LabFact]
    public void An_open_peer_port_causes_only_a_warning_if_its_address_is_named_as_lost()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(3);
        using var folder = OperatorFolder.Build(clusters.Reset() + "/operator");
        hosts[0].Root("cd /etc/kubernetes; mv manifests/etcd.yaml etcd.yaml.stopped; while pgrep -x etcd; do sleep 0.2; done");
        using IDisposable restricted = hosts[0].Inject(BlockClientPort, "nft delete table ip lab_test");
        using IDisposable partition = Firewall.DropBetweenHosts($"ip daddr {hosts[2].Address}");
        using IDisposable outage = Firewall.Drop($"ip daddr {{ {hosts[1].Address}, {hosts[2].Address} }}");

        ScriptResult result = folder.Succeed(Restore.Replace("infra2", $"infra2, {hosts[1].Address}", StringComparison.Ordinal));

        Assert.Single(result.Warnings, warning => warning.Contains("may still run", StringComparison.Ordinal));
    }

    [LabTheory]
    [InlineData("true", "true")]
    [InlineData(ForbidTunnels, AllowTunnels)]
    public void The_survivor_is_restored_while_the_lost_hosts_drop_all_packets(string restriction, string undo)
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(3);
        using var folder = OperatorFolder.Build(clusters.Reset() + "/operator");
        hosts[0].Ctl("ctl put kept yes");
        using IDisposable restricted = hosts[0].Inject(restriction, undo);
        string lost = $"{{ {hosts[1].Address}, {hosts[2].Address} }}";
        using IDisposable partition = Firewall.DropBetweenHosts($"ip saddr {hosts[0].Address} ip daddr {lost}");
        using IDisposable outage = Firewall.Drop($"ip daddr {lost}");

        ScriptResult result = folder.Succeed($"{Restore} -Verbose");

        Assert.DoesNotContain(result.Warnings, warning => warning.Contains("may still run", StringComparison.Ordinal));
        Assert.Contains(result.Verbose, line => line.Contains("has saved all writes", StringComparison.Ordinal));
        Assert.Equal("yes", hosts[0].Ctl("ctl get kept --print-value-only"));
    }

    [LabFact]
    public void A_lost_host_that_returns_joins_again_although_it_has_a_stopped_manifest_old_data_and_the_CA_key()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(3);
        using var folder = OperatorFolder.Build(clusters.Reset() + "/operator");
        hosts[2].Ctl("ctl put kept yes");
        string lost = $"{{ {hosts[0].Address}, {hosts[1].Address} }}";
        using (Firewall.DropBetweenHosts($"ip saddr {hosts[2].Address} ip daddr {lost}"))
        {
            using (Firewall.Drop($"ip daddr {lost}"))
            {
                folder.Succeed(
                    "T | Restore-EtcdCluster -FromMember infra2 -SingleMember -LostMember infra0, infra1 -ClusterName \"$(T)\"");
            }

            // The status prints this step for the hosts that have returned.
            foreach (LabHost host in hosts.Take(2))
            {
                host.Root("cd /etc/kubernetes; mv manifests/etcd.yaml etcd.yaml.stopped; while pgrep -x etcd; do sleep 0.2; done");
            }
        }

        string add = $"T | Add-EtcdMember infra0={hosts[0].Address}";
        Assert.Equal("DataDirectoryStale", folder.ErrorOf(add));
        hosts[0].Root("test -e /etc/kubernetes/etcd.yaml.stopped && test -d /var/lib/etcd/member");

        ScriptResult added = folder.Succeed($"{add} -StaleData MoveAside");

        Assert.Contains(added.Warnings, warning => warning.Contains("etcd/ca.key", StringComparison.Ordinal));
        Assert.Equal("yes", hosts[0].Ctl("ctl get kept --print-value-only"));
        hosts[0].Root("test ! -e /etc/kubernetes/etcd.yaml.stopped && test -f /var/lib/etcd.*/member/snap/db");
    }

    [LabFact]
    public void A_last_member_whose_CA_key_is_lost_gets_a_new_CA_as_advised_and_a_second_member()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(2);
        using var folder = OperatorFolder.Build(clusters.Reset() + "/operator", $"infra0={hosts[0].Address}");
        hosts[0].Root("rm /etc/kubernetes/pki/etcd/ca.key");
        foreach (string key in Directory.GetFiles(folder.Staging, "ca.key", SearchOption.AllDirectories))
        {
            File.Delete(key);
        }

        string add = $"T | Add-EtcdMember infra1={hosts[1].Address}";
        string advice = folder.Run(add).Errors[0].ErrorDetails.RecommendedAction;
        Assert.Contains("about_EtcdHa_RotateCa", advice, StringComparison.Ordinal);

        folder.Succeed("T | Update-EtcdCertificateAuthority -AllowQuorumLoss");
        folder.Succeed(add);
    }

    [LabFact]
    public void A_restore_without_a_lost_member_does_not_warn_that_its_data_was_not_compared()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(3);
        using var folder = OperatorFolder.Build(clusters.Reset() + "/operator");
        using IDisposable partition = Firewall.DropBetweenHosts($"ip daddr {hosts[2].Address}");
        using IDisposable outage = Firewall.Drop($"ip daddr {hosts[2].Address}");
        hosts[1].Root("rm /etc/kubernetes/manifests/etcd.yaml; while pgrep -x etcd; do sleep 0.2; done; rm -r /var/lib/etcd/member");

        ScriptResult result = folder.Succeed("T | Restore-EtcdCluster -FromMember infra0 -LostMember infra2 -ClusterName \"$(T)\"");

        Assert.DoesNotContain(result.Warnings, warning => warning.Contains("compare", StringComparison.Ordinal));
    }
}
