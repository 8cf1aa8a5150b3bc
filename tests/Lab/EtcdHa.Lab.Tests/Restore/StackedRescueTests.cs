using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>Common failures of stacked etcd. The tests run the advised commands exactly as they are printed.</summary>
[Collection<OwnCluster>]
public sealed class StackedRescueTests(OwnClusters clusters)
{
    private const string Backup = "T | Backup-EtcdCluster ./backups";
    private const string Restore = "T | Restore-EtcdCluster -BackupPath ./backups -ClusterName prod";

    // https://github.com/kubernetes/kubernetes/issues/88574
    [LabFact]
    public void A_single_node_with_a_damaged_database_is_restored_and_its_backup_passes_a_drill()
    {
        LabHost spare = LabEnvironment.Hosts(2)[1];
        string root = clusters.Reset();
        using var nodes = new StackedNodes(root, size: 1);
        using OperatorFolder folder = ImportAndBackUp(root);

        MemberData.WhileStopped(nodes.Hosts, MemberData.DamageDatabase());
        FollowAdvice(folder, EtcdFindingId.MemberDataLost, EtcdActionCondition.NoNewerCopyExists);
        nodes.RequireIntact(nodes.Hosts[0]);

        string processes = nodes.Hosts[0].Processes();
        folder.Succeed($"T | New-EtcdDrillCluster -BackupPath ./backups -ClusterName prod -Name drill -Address infra0={spare.Address}");

        Assert.Equal("yes", spare.Kept());
        Assert.Equal(processes, nodes.Hosts[0].Processes());
        nodes.RequireIntact(nodes.Hosts[0]);
    }

    [LabFact]
    public void A_full_database_is_freed_a_dead_node_is_removed_and_the_cluster_is_restored_on_new_hosts()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(5);
        string root = clusters.Reset();
        using var nodes = new StackedNodes(root, settings: "extraArgs:\n  quota-backend-bytes: \"16777216\"\n");
        using OperatorFolder folder = ImportAndBackUp(root, "-IncludeCaKey");

        FillDatabase(hosts[0]);
        FollowAdvice(folder, EtcdFindingId.AlarmActive, EtcdActionCondition.None);
        Assert.Empty(hosts[0].Ctl("ctl put later yes > /dev/null; ctl alarm list"));
        Assert.All(nodes.Hosts, nodes.RequireIntact);

        LabEnvironment.Lab("cut", hosts[2].Name);
        using IDisposable power = new InjectedFault(() => LabEnvironment.Lab("on", hosts[2].Name));
        using IDisposable route = Faults.WithoutRoute(hosts[2]);
        LabHost[] left = [hosts[0], hosts[1]];
        FollowAdvice(folder, EtcdFindingId.MemberUnreachable, EtcdActionCondition.HostIsGone);
        Assert.Equal("2", hosts[0].Ctl("ctl member list | wc -l"));
        Assert.Equal(left.Select(host => host.Address), folder.Succeed("(T).ControlPlane.Host | Sort-Object").As<string>());
        Assert.All(left, nodes.RequireIntact);

        // The fake API server checks etcd only when it starts.
        folder.Succeed(Backup);
        Parallel.ForEach(left, host => host.Root($"""
            rm {MemberData.Manifest}
            while pgrep -x etcd; do sleep 0.1; done
            rm -rf /var/lib/etcd/member
            pkill -x kube-apiserver
            """));
        folder.Succeed($"{Restore} -Address infra0={hosts[3].Address}, infra1={hosts[4].Address}");

        Assert.Equal("yes", hosts[3].Ctl("ctl get later --print-value-only"));
        Assert.Equal(EtcdManager.EtcdHa, folder.Succeed("(T).ManagedBy").As<EtcdManager>().Single());
        folder.RequireNoDrift();
        Assert.All(left, host => host.Root($"grep -qaF //{hosts[3].Address}:2379 /proc/{ApiServer.ReadyProcess(host)}/cmdline"));
    }

    // https://github.com/kubernetes/kubeadm/issues/2641
    [LabFact]
    public void The_last_node_is_restored_from_a_backup_if_its_own_data_is_gone_too()
    {
        string root = clusters.Reset();
        using var nodes = new StackedNodes(root);
        using OperatorFolder folder = ImportAndBackUp(root);
        MemberData.LoseData(nodes.Hosts[1]);

        // kubeadm reset leaves no manifest and no data.
        LabHost[] reset = [nodes.Hosts[0], nodes.Hosts[2]];
        Parallel.ForEach(reset, host => host.Root(
            "rm /etc/kubernetes/manifests/*.yaml; while pgrep -x etcd; do sleep 0.1; done; rm -r /var/lib/etcd/member"));
        string command = Status(folder).NextSteps.First(step => step.Command.Length > 0).Command;
        Assert.Contains("-SingleMember", command, StringComparison.Ordinal);
        folder.Succeed(command);

        Assert.Equal("1", nodes.Hosts[1].Ctl("ctl member list | wc -l"));
        nodes.RequireIntact(nodes.Hosts[1]);
        Assert.All(reset, host => host.Root("test ! -e /etc/kubernetes/manifests/etcd.yaml"));
    }

    [LabFact]
    public void Nodes_that_were_each_restored_by_hand_become_one_cluster_again()
    {
        string root = clusters.Reset();
        using var nodes = new StackedNodes(root);
        using OperatorFolder folder = ImportAndBackUp(root);
        string snapshot = Convert.ToBase64String(File.ReadAllBytes(Directory.GetFiles(folder.Path + "/backups", "*.db").Single()));
        Parallel.ForEach(nodes.Hosts, host => host.Root($"""
            echo {snapshot} | base64 -d > /var/lib/etcd/s.db
            podman exec etcd-etcd etcdutl snapshot restore /var/lib/etcd/s.db --data-dir /var/lib/etcd/new
            """));
        MemberData.WhileStopped(nodes.Hosts, "cd /var/lib/etcd; rm -r member; mv new/member .; rm -r new s.db");
        Parallel.ForEach(nodes.Hosts, host => host.Settle());

        FollowAdvice(folder, EtcdFindingId.SeparateClusters, EtcdActionCondition.DataIsUnwanted);

        Assert.Equal("3", nodes.Hosts[0].Ctl("ctl member list | wc -l"));
        Assert.All(nodes.Hosts, nodes.RequireIntact);
    }

    // The first node starts an empty cluster with the IDs of the real one, and the leader keeps sending to it. Depending on the timing,
    // it then serves no data, panics or rejoins. The advice can therefore be out of date when its command runs.
    [LabFact]
    public void The_first_node_loses_its_data_and_gets_it_back_from_the_other_nodes()
    {
        string root = clusters.Reset();
        using var nodes = new StackedNodes(root);
        using OperatorFolder folder = ImportAndBackUp(root);
        folder.Succeed("T | Move-EtcdLeader -To infra1");
        nodes.Hosts[1].Ctl("for i in $(seq 10); do ctl put later yes; done");

        MemberData.LoseData(nodes.Hosts[0]);
        nodes.Hosts[0].Root("until [ -d /var/lib/etcd/member/wal ]; do sleep 0.1; done");
        List<string> followed = [];
        List<string> log = [];
        EtcdClusterStatus status = WaitForAdvice();
        while (status.State != EtcdClusterState.Ok && followed.Count < 4 && NextCommand(status) is { } command)
        {
            followed.Add(command);
            log.Add($"{status.Reason}\nPS> {command}\n{string.Join('\n', folder.Run(command).Errors)}");
            status = WaitForAdvice();
        }

        Assert.True(status.State == EtcdClusterState.Ok, string.Join('\n', log.Append(Describe(status))));
        Assert.All(nodes.Hosts, host => Assert.Equal("yes", host.Ctl("ctl get later --print-value-only")));
        Assert.All(nodes.Hosts, nodes.RequireIntact);

        EtcdClusterStatus WaitForAdvice()
            => LabClock.Poll(60, () => Status(folder), now => now.State == EtcdClusterState.Ok || NextCommand(now) is not null);

        // The conditions of a repair hold, because the node's data is worthless.
        string? NextCommand(EtcdClusterStatus now) => now.NextSteps
            .Where(step => step.Condition == EtcdActionCondition.None || step.Cmdlet == "Repair-EtcdMember")
            .Select(step => step.Command).Except(followed).FirstOrDefault(text => text.Length > 0);
    }

    [LabFact]
    public void With_a_topology_from_before_kubeadm_upgrade_a_node_is_checked_and_repaired_with_its_own_image()
    {
        const string ReadImage = $"sed -n 's/^ *image: //p' {MemberData.Manifest}";
        string root = clusters.Reset();
        using var nodes = new StackedNodes(root);
        using var folder = OperatorFolder.Import(root + "/operator", "");
        string image = nodes.Hosts[2].Root(ReadImage);
        string[] lines = [.. File.ReadLines(folder.TopologyFile).Where(line => !line.StartsWith("imageTag:", StringComparison.Ordinal))];
        File.WriteAllLines(folder.TopologyFile, [.. lines, "imageTag: 3.4.37-0"]);

        const string CheckImage = "(T | Test-EtcdHost -Member infra2 -SkipDiskLatency -Detailed | Where-Object Check -eq Image).Target";
        Assert.Equal([image], folder.Succeed(CheckImage).As<string>());
        Assert.Equal([image], folder.Succeed("(T | Install-EtcdImage -Member infra2).Image").As<string>());
        folder.Succeed("T | Move-EtcdLeader -To infra0");
        MemberData.LoseData(nodes.Hosts[2]);
        folder.Succeed("T | Repair-EtcdMember -Member infra2");

        Assert.Equal(image, nodes.Hosts[2].Root(ReadImage));
        Assert.Equal([true, true, true], folder.Succeed("(T | Test-EtcdClusterHealth -Wait).Healthy").As<bool>());
    }

    private static OperatorFolder ImportAndBackUp(string root, string options = "")
    {
        var folder = OperatorFolder.Import(root + "/operator", options);
        folder.Succeed(Backup);
        return folder;
    }

    // The advised command keeps the last 1000 revisions, so half of the large values must be older than those.
    private static void FillDatabase(LabHost host) => host.Ctl($$"""
        large() { head -c 500000 /dev/zero | tr '\0' x | ctl put large > /dev/null; }
        for i in $(seq 16); do large; done
        curl -fsS --cacert $pki/ca.crt --cert $pki/peer.crt --key $pki/peer.key -d '{"key": "eA==", "value": "eA=="}' \
            'https://{{host.Address}}:2379/v3/kv/put?[1-1100]' > /dev/null
        while large || ! ctl alarm list | grep -q NOSPACE; do :; done
        """);

    /// <summary>Waits for a finding, and runs the first advised command that has no condition or the given one.</summary>
    private static void FollowAdvice(OperatorFolder folder, EtcdFindingId finding, EtcdActionCondition condition)
    {
        EtcdClusterStatus status = LabClock.Poll(90, () => Status(folder), now => CommandOf(now) is not null);
        string? command = CommandOf(status);
        Assert.True(command is not null, Describe(status));
        folder.Succeed(command!);

        string? CommandOf(EtcdClusterStatus now) => now.NextSteps
            .Where(step => step.Condition == EtcdActionCondition.None || step.Condition.HasFlag(condition))
            .Select(step => step.Command).FirstOrDefault(text => text.Length > 0 && now.Findings.Any(f => f.Id == finding));
    }

    private static EtcdClusterStatus Status(OperatorFolder folder)
        => folder.Succeed("T | Get-EtcdCluster -BackupPath ./backups -Timeout 40").As<EtcdClusterStatus>().Single();

    private static string Describe(EtcdClusterStatus status) => $"{status}: {status.Reason}\n{string.Join('\n', status.NextSteps)}";
}
