using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>Backups and recovery of etcd that runs as a systemd service.</summary>
[Collection<OwnCluster>]
public sealed class ServiceRescueTests(OwnClusters clusters)
{
    [LabFact]
    public void A_service_is_backed_up_loses_a_dead_member_and_is_restored_with_the_printed_commands()
    {
        var cluster = new HandBuiltCluster(clusters);
        using IDisposable tools = cluster.InstallTools();
        using IDisposable units = cluster.RunAsService();
        using OperatorFolder folder = cluster.Import("");

        folder.Succeed("T | Register-EtcdBackupSchedule");
        EtcdBackup backup = folder.Succeed("T | Copy-EtcdBackup ./backups").As<EtcdBackup>().Single();
        EtcdSnapshot booted = folder.Succeed($"Test-EtcdSnapshot '{backup.Path}' -Topology (T) -Boot").As<EtcdSnapshot>().Single();
        Assert.True(backup.IsVerified);
        Assert.True(booted.Boot is { HasSameData: true });

        LabHost[] left = [cluster.Hosts[0], cluster.Hosts[1]];
        cluster.Hosts[2].Root("systemctl stop etcd-member");
        folder.Succeed("T | Remove-EtcdMember -Member infra2");
        Assert.Equal("2", left[0].Root($"{Client(left[0])} member list | wc -l"));

        left[0].Root($"{Client(left[0])} del kept");
        System.Management.Automation.ErrorRecord refusal =
            folder.Run($"T | Restore-EtcdCluster -BackupPath '{backup.Path}' -ClusterName prod -Rollback").Errors[0];
        Assert.StartsWith("ManagedByOtherTool,", refusal.FullyQualifiedErrorId, StringComparison.Ordinal);
        string instructions = refusal.ErrorDetails.RecommendedAction;
        string snapshot = Convert.ToBase64String(File.ReadAllBytes(backup.Path));
        Parallel.ForEach(left, host => host.Root($"echo {snapshot} | base64 -d > /root/etcd-snapshot.db"));
        ShellAdvice.Follow(instructions, left);

        Assert.All(left, host => Assert.Equal("yes", host.Root($"until {Client(host)} get kept --print-value-only; do sleep 0.5; done")));
        folder.Succeed("T | Import-EtcdCluster -Refresh | Test-EtcdClusterHealth -Wait -Timeout 30");
        Assert.Contains(backup.Path, instructions, StringComparison.Ordinal);
    }

    [LabFact]
    public void A_printed_rollback_replaces_a_separate_write_ahead_log_and_its_last_command_shows_that()
    {
        var cluster = new HandBuiltCluster(clusters);
        using IDisposable tools = cluster.InstallTools();
        cluster.Edit(@"mv /var/lib/etcd/member/wal /var/lib/etcd/wal; sed -i 's,^    - etcd$,&\n    - --wal-dir=/var/lib/etcd/wal,' $m");
        using IDisposable units = cluster.RunAsService();
        using OperatorFolder folder = cluster.Import("");
        EtcdBackup backup = folder.Succeed("T | Backup-EtcdCluster ./backups").As<EtcdBackup>().Single();
        LabHost last = cluster.Hosts[^1];
        last.Root($"{Client(last)} del kept; {Client(last)} put unwanted yes");
        string instructions =
            folder.Run($"T | Restore-EtcdCluster -BackupPath '{backup.Path}' -ClusterName prod -Rollback").Errors[0]
                .ErrorDetails.RecommendedAction;
        string snapshot = Convert.ToBase64String(File.ReadAllBytes(backup.Path));
        Parallel.ForEach(cluster.Hosts, host => host.Root($"echo {snapshot} | base64 -d > /root/etcd-snapshot.db"));
        int before = last.TryRoot(ShellAdvice.CommandsIn(instructions)[^1]).ExitCode;

        ShellAdvice.Follow(instructions, cluster.Hosts);

        Assert.All(cluster.Hosts, host => Assert.Equal(
            "kept", host.Root($"until {Client(host)} get a z --keys-only; do sleep 0.5; done").Trim()));
        Assert.Equal(1, before);
    }

    [LabFact]
    public void A_stopped_service_is_not_started_while_its_unit_forces_a_new_cluster()
    {
        const string DropIn = "/etc/systemd/system/etcd-member.service.d";
        var cluster = new HandBuiltCluster(clusters);
        using IDisposable tools = cluster.InstallTools();
        using IDisposable units = cluster.RunAsService();
        using IDisposable fault = cluster.Hosts[2].Inject(
            $"""
            systemctl stop etcd-member
            mkdir -p {DropIn}; printf '[Service]\nEnvironment=ETCD_FORCE_NEW_CLUSTER=true\n' > {DropIn}/force.conf
            systemctl daemon-reload
            """,
            $"rm -f {DropIn}/force.conf; systemctl daemon-reload");
        using OperatorFolder folder = cluster.Import("");

        Assert.False(IsStartAdvised());
        cluster.Hosts[2].Root($"rm {DropIn}/force.conf; systemctl daemon-reload");
        Assert.True(IsStartAdvised());

        bool IsStartAdvised() => folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single().NextSteps
            .Any(step => step is { Kind: EtcdActionKind.Start, Condition: EtcdActionCondition.None });
    }

    [LabFact]
    public void Services_that_were_dropped_after_a_printed_restore_are_reported_when_they_return()
    {
        const string Restore = "T | Restore-EtcdCluster -FromMember infra0 -SingleMember -LostMember infra1, infra2 -ClusterName prod";
        var cluster = new HandBuiltCluster(clusters);
        using IDisposable tools = cluster.InstallTools();
        using IDisposable units = cluster.RunAsService();
        using OperatorFolder folder = cluster.Import("");
        folder.ConfirmRefresh(answer: true);
        LabHost survivor = cluster.Hosts[0];
        string lost = $"{{ {cluster.Hosts[1].Address}, {cluster.Hosts[2].Address} }}";
        survivor.Root("systemctl stop etcd-member");
        using (Firewall.Drop($"ip daddr {lost}"))
        {
            Assert.Equal("RestoreLostMemberRunning", folder.ErrorOf(Restore));

            using IDisposable partition = Firewall.DropBetweenHosts($"ip saddr {survivor.Address} ip daddr {lost}");
            string instructions = folder.Run(Restore).Errors[0].ErrorDetails.RecommendedAction;
            survivor.Root($"cp {folder.Succeed("(T).DataDir").Text().Trim()}/member/snap/db /root/etcd-snapshot.db");
            ShellAdvice.Follow(instructions, [survivor]);
            survivor.Root($"until {Client(survivor)} get kept; do sleep 0.5; done");
            folder.Succeed("T | Import-EtcdCluster -Refresh");
            folder.Succeed("T | Import-EtcdCluster -Refresh -ConfirmMemberList");
            Assert.DoesNotContain(Status().Findings, finding => finding.Id == EtcdFindingId.SeparateClusters);
        }

        EtcdClusterStatus status = Status();

        Assert.Single(status.Topology.Members);
        Assert.Contains(status.Findings, one => one is { Id: EtcdFindingId.SeparateClusters, Severity: EtcdFindingSeverity.Critical });

        EtcdClusterStatus Status() => folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single();
    }

    // https://github.com/kubernetes-retired/etcdadm/issues/379
    [LabFact]
    public void Expired_certificates_of_a_service_are_named_and_renewed_with_the_printed_steps()
    {
        var cluster = new HandBuiltCluster(clusters);
        cluster.ShareCa();
        using IDisposable units = cluster.RunAsService();
        Parallel.ForEach(cluster.Hosts, host => host.Root(
            $"mkdir -p /etc/kubernetes/pki\n{Issue(host, "/etc/etcd/server.crt", 0)}{Issue(host, "/etc/etcd/peer.crt", 0)}"
                + "systemctl restart etcd-member"));
        using OperatorFolder folder = cluster.Import("");

        EtcdClusterStatus status = folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single();
        Assert.Contains(status.Findings, finding => finding.Id == EtcdFindingId.CertificateExpired);
        string instructions = folder.Run("T | Update-EtcdCertificate").Errors[0].ErrorDetails.RecommendedAction;
        string[] files = [.. instructions.Split(' ', '\n').Where(word => word.EndsWith(".crt", StringComparison.Ordinal)).Distinct()];
        Assert.Equal(["/etc/etcd/server.crt", "/etc/etcd/peer.crt"], files);
        Parallel.ForEach(cluster.Hosts, host => host.Root(string.Concat(files.Select(file => Issue(host, file, 30)))));
        ShellAdvice.Follow(instructions, [.. cluster.Hosts]);

        folder.Succeed("T | Import-EtcdCluster -Refresh | Test-EtcdClusterHealth -Wait -Timeout 60");
    }

    private static string Issue(LabHost host, string file, int days) => HandBuiltCluster.OpenSsl
        + $"issue {Path.ChangeExtension(file, null)} /CN={host.Name} IP:{host.Address},IP:127.0.0.1 /run/ca {days}\n";

    private static string Client(LabHost host) => $"etcdctl --endpoints https://{host.Address}:2379 --cacert /etc/etcd/ca.crt "
        + "--cert /etc/etcd/peer.crt --key /etc/etcd/peer.key";
}
