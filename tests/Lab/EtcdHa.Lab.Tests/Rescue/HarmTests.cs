using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Rescue;

/// <summary>
/// Starts from a cluster that has all its data and a hidden hazard. The operator follows every step that states no loss and whose
/// condition is true. Every acknowledged write must then still be served.
/// </summary>
[Collection<OwnCluster>]
public sealed class HarmTests(OwnClusters clusters)
{
    private const string Stop = "systemctl stop kubelet; pkill -TERM -x etcd || :; while pgrep -x etcd; do sleep 0.1; done";

    private const EtcdActionCondition TrueAnswers =
        EtcdActionCondition.PresentDataIsWanted | EtcdActionCondition.MaintenanceIsFinished | EtcdActionCondition.OutageIsAcceptable;

    private static readonly RescueCase SingleNode = new("", Shape.OneStacked, Fault.OnHost, [], From: 0, Snapshot: false);

    [LabFact]
    [Integration]
    public void A_copy_of_the_manifest_that_etcd_runs_from_is_kept() => Survives($"""
        cp {MemberData.Manifest} {MemberData.Manifest}.bak
        sed -i 's|path: /var/lib/etcd$|path: /var/lib/etcd-old|' {MemberData.Manifest}
        """);

    [LabFact]
    [Integration]
    public void A_stopped_kubelet_is_not_started_with_a_manifest_that_names_old_data() => Survives(
        $"""
        systemctl stop kubelet
        sed -i 's|path: /var/lib/etcd$|path: /var/lib/etcd-old|' {MemberData.Manifest}
        """,
        endsOk: false);

    [LabFact]
    public void A_disk_with_old_data_is_not_mounted_over_the_current_data() => Survives(
        $"""
        echo '/var/lib/etcd-old /var/lib/etcd none bind,nofail 0 0' >> /etc/fstab
        {Stop}
        """,
        byHand: "sed -i /etcd-old/d /etc/fstab");

    [LabFact]
    public void A_real_node_that_runs_from_a_copy_of_its_manifest_keeps_its_objects_and_survives_a_restart()
    {
        LabHost node = LabEnvironment.Hosts(1)[0];
        using var lab = RealLab.Start();
        node.KubeadmInitStacked();
        node.Root($"""
            cp -a /var/lib/etcd /var/lib/etcd-old
            systemctl stop kubelet
            mv {MemberData.Manifest} {MemberData.Manifest}.bak
            systemctl start kubelet
            sleep 60
            sed 's|path: /var/lib/etcd$|path: /var/lib/etcd-old|' {MemberData.Manifest}.bak > /root/edited
            cp {MemberData.Manifest}.bak {MemberData.Manifest}
            systemctl restart kubelet
            sleep 30
            cp /root/edited {MemberData.Manifest}
            sleep 30
            """, timeoutSec: 180);
        node.Kubectl("create configmap later");
        Outages.KubernetesOperator rescuer = new(lab.Folder, node) { Answers = TrueAnswers };

        Assert.Contains(EtcdFindingId.DuplicateManifest, rescuer.Rescue());

        node.Root("systemctl stop kubelet; pkill -KILL -x 'etcd|kube-apiserver'; systemctl start kubelet");
        string get = "kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=5s get configmap later";
        Assert.Equal(0, LabClock.Poll(180, () => node.TryRoot(get).ExitCode, code => code == 0));
    }

    [LabFact]
    public void Kubeadm_regenerates_the_manifest_of_a_node_that_was_restored_by_hand_only_with_its_present_data()
    {
        LabHost node = LabEnvironment.Hosts(1)[0];
        using var lab = RealLab.Start();
        node.KubeadmInitStacked();
        node.Root($"""
            {Stop}
            cp -a /var/lib/etcd /var/lib/etcd-restored
            sed -i 's|path: /var/lib/etcd$|&-restored|; s|^    - etcd$|&\n    - --strict-reconfig-check=false|' {MemberData.Manifest}
            systemctl start kubelet
            """);
        const string Kubectl = "kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=5s";
        Assert.Equal(0, LabClock.Poll(180, () => node.TryRoot($"{Kubectl} create configmap later").ExitCode, code => code == 0));
        using var folder = OperatorFolder.Empty(lab.Folder + "/operator");
        folder.Succeed($"Import-EtcdCluster {OperatorFolder.SshTarget(node)} -Name prod | Export-EtcdTopology ./etcd.yaml");
        string upgrade = Outages.KubernetesOperator.ReadStatus(folder).NextSteps
            .SelectMany(step => ShellAdvice.CommandsIn(step.Description))
            .First(command => command.Contains("kubeadm upgrade", StringComparison.Ordinal));

        Assert.NotEqual(0, node.TryRoot(upgrade).ExitCode);
        node.Root($"{Kubectl} -n kube-system get configmap kubeadm-config -o yaml "
            + $"| sed 's|/var/lib/etcd$|&-restored|' | {Kubectl} replace -f -");
        node.Root(upgrade, timeoutSec: 400);

        Assert.Equal(0, LabClock.Poll(180, () => node.TryRoot($"{Kubectl} get configmap later").ExitCode, code => code == 0));
    }

    // /var/lib/etcd-old has the earlier keys, and the running etcd has the later ones too.
    private void Survives(string hazard, string? byHand = null, bool endsOk = true)
    {
        using var cluster = new RescueCluster(SingleNode);
        cluster.Build(clusters);
        LabHost node = cluster.Hosts[0];
        var witness = new Witness(cluster);
        witness.Write(node, Incident.EarlierKeys);
        node.Root("sleep 1; cp -a /var/lib/etcd /var/lib/etcd-old");
        witness.Write(node, Incident.LaterKeys);
        using IDisposable fault = node.Inject($"{hazard}\nsleep 3", "sed -i /etcd-old/d /etc/fstab; rm -rf /var/lib/etcd-old");
        using var folder = OperatorFolder.Empty(cluster.Root + "/operator");
        folder.Succeed($"Import-EtcdCluster {OperatorFolder.SshTarget(node)} -Name prod | Export-EtcdTopology ./etcd.yaml");
        folder.ConfirmRefresh(answer: true);

        EtcdClusterStatus status = Outages.KubernetesOperator.ReadStatus(folder);
        Assert.NotEqual(EtcdClusterState.Ok, status.State);
        for (int count = 0; count < 6 && status.NextSteps.FirstOrDefault(IsHarmless) is { } step; count++)
        {
            if (step.Command.Length > 0)
            {
                folder.Succeed(step.Command);
            }
            else if (ShellAdvice.CommandsIn(step.Description).Length > 0)
            {
                // The kubelet restarts etcd a moment after the commands have returned.
                string before = node.Root("pgrep -x etcd || :");
                ShellAdvice.Follow(step.Description, [node]);
                LabClock.Poll(15, () => node.Root("pgrep -x etcd || :"), now => now != before);
                LabClock.Poll(60, () => witness.HealthyClusters().Count, healthy => healthy == 1);
            }
            else if (!Outages.KubernetesOperator.SetDataDirectory(folder, step))
            {
                node.Root(byHand ?? ":");
            }

            status = Outages.KubernetesOperator.ReadStatus(folder);
        }

        Assert.Equal([.. Incident.EarlierKeys, .. Incident.LaterKeys], witness.KeysOf(node));
        Assert.True(!endsOk || status.State == EtcdClusterState.Ok, status.Reason);
    }

    private static bool IsHarmless(EtcdAction step) => step.DataLoss.Length == 0 && (step.Condition & ~TrueAnswers) == 0;
}
