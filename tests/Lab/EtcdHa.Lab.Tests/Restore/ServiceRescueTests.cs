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
        using IDisposable tools = new InjectedFault(
            () => Parallel.ForEach(cluster.Hosts, host => host.Root("rm -f /usr/local/bin/etcdctl /usr/local/bin/etcdutl")));
        Parallel.ForEach(cluster.Hosts, host => host.Root("cp /proc/$(pgrep -x etcd)/root/usr/local/bin/etcd[cu]tl /usr/local/bin"));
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
            folder.Run($"T | Restore-EtcdCluster -SnapshotPath '{backup.Path}' -ClusterName prod -Rollback").Errors[0];
        Assert.StartsWith("ManagedByOtherTool,", refusal.FullyQualifiedErrorId, StringComparison.Ordinal);
        string instructions = refusal.ErrorDetails.RecommendedAction;
        string snapshot = Convert.ToBase64String(File.ReadAllBytes(backup.Path));
        Parallel.ForEach(left, host => host.Root($"echo {snapshot} | base64 -d > /var/tmp/snapshot.db"));
        Follow(instructions, left);

        Assert.All(left, host => Assert.Equal("yes", host.Root($"until {Client(host)} get kept --print-value-only; do sleep 0.5; done")));
        folder.Succeed("T | Import-EtcdCluster -Refresh | Test-EtcdClusterHealth -Wait -Timeout 30");
        Assert.Contains(backup.Path, instructions, StringComparison.Ordinal);
    }

    private static string Client(LabHost host) => $"etcdctl --endpoints https://{host.Address}:2379 --cacert /etc/etcd/ca.crt "
        + "--cert /etc/etcd/peer.crt --key /etc/etcd/peer.key";

    // Runs each command on the hosts that the sentence above it names, or on all hosts if that sentence names none.
    private static void Follow(string instructions, LabHost[] hosts)
    {
        string prose = "";
        LabHost[] named = [];
        foreach (string line in instructions.Split('\n', StringSplitOptions.TrimEntries))
        {
            if (!line.StartsWith("sudo ", StringComparison.Ordinal))
            {
                prose += " " + line;
                string sentence = prose.Split(". ")[^1];
                named = [.. hosts.Where(host => sentence.Contains(host.Name, StringComparison.Ordinal))];
                continue;
            }

            prose = "";
            foreach (LabHost host in named.Length > 0 ? named : hosts)
            {
                host.Root(line);
            }
        }
    }
}
