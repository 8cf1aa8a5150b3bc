using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Lab.Tests.Objects;
using EtcdHa.Lab.Tests.Outages;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>
/// Operations under a real kubelet and containerd, with a control plane from <c>kubeadm init</c> and a client that keeps writing.
/// </summary>
[RealStabilityPeriod]
public sealed class RealKubernetesTests
{
    private const string RestoreShop = "Compare-EtcdSnapshot ./shop.db -Namespace shop | Restore-EtcdObject";

    [LabFact]
    [Integration]
    public async Task A_cluster_is_installed_renewed_changed_backed_up_and_restored_and_no_acknowledged_write_is_lost()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(5);
        LabHost spare = hosts[3];
        LabHost controlPlane = hosts[4];
        using var lab = RealLab.Start();
        using var folder = OperatorFolder.Build(lab.Folder);
        InitControlPlane(folder, controlPlane);
        await using var client = new KubernetesClient(controlPlane);

        const string ClientCertificate = "/etc/kubernetes/pki/apiserver-etcd-client.crt";
        string oldCertificate = controlPlane.Sha256(ClientCertificate);
        await client.WithoutFailuresAsync("renewal", () => folder.Succeed("T | Update-EtcdCertificate"));
        Assert.NotEqual(oldCertificate, controlPlane.Sha256(ClientCertificate));
        KubernetesOperator.RequireOk(folder);

        await client.WithoutFailuresAsync(
            "member replacement",
            () => folder.Succeed($"T | Add-EtcdMember {spare.Name}={spare.Address}; T | Remove-EtcdMember -Member infra2"));
        await client.WithoutFailuresAsync("backup", () => folder.Succeed("T | Backup-EtcdCluster -Path ./under-load"));
        Assert.Equal(
            EtcdBackupScheduleState.Ok, folder.Succeed("T | Register-EtcdBackupSchedule").As<EtcdBackupSchedule>().Single().State);
        client.RequireNothingLost();

        string apiServer = controlPlane.ApiServerProcess();
        await client.WithOutageAsync("restore", () =>
        {
            // No backup holds the writes that follow it, so the client pauses between the last backup and the loss of the hosts.
            client.Paused(() =>
            {
                folder.Succeed("$backup = T | Backup-EtcdCluster -Path ./last");
                controlPlane.Kubectl("create configmap newer-than-the-backup");

                // In the backup, kubeadm's configuration still lists the removed member.
                Assert.Contains(EtcdFindingId.KubeadmConfigOutdated, Findings());
                folder.Succeed("T | Update-EtcdExternalConfig");
                apiServer = controlPlane.ApiServerProcess();
                MemberData.LoseHost(hosts[0], hosts[1], spare);
            });
            folder.Succeed("T | Restore-EtcdCluster -BackupPath $backup.Snapshot.Path -ClusterName 'infra0,infra1,infra3'");
        });

        Assert.NotEqual(apiServer, controlPlane.ApiServerProcess());
        Assert.DoesNotContain("newer-than-the-backup", KubernetesClient.CachedConfigMaps(controlPlane));
        Assert.DoesNotContain(
            hosts[2].Address, controlPlane.Kubectl("get configmap kubeadm-config -n kube-system -o yaml"), StringComparison.Ordinal);
        await client.WithoutFailuresAsync("comparison", folder.RequireNoDrift);
        client.RequireNothingLost();

        IEnumerable<EtcdFindingId> Findings()
            => folder.Succeed("(T | Get-EtcdCluster -Timeout 120).Findings").As<EtcdFinding>().Select(f => f.Id);
    }

    [LabFact]
    [Integration]
    public void Restored_objects_survive_the_garbage_collectors_of_two_control_plane_nodes()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        LabHost[] controlPlane = [hosts[1], hosts[2]];
        using var lab = RealLab.Start();
        using var folder = OperatorFolder.Build(lab.Folder, $"{hosts[0].Name}={hosts[0].Address}");
        InitControlPlane(folder, controlPlane);
        Shop shop = new Shop(controlPlane[0], "shop").Create();
        string uids = shop.Uids();
        folder.Succeed("T | Backup-EtcdCluster ./shop.db");
        shop.DeleteDeployment();
        shop.Delete();
        string[] apiServers = [.. controlPlane.Select(host => host.ApiServerProcess())];
        string[] controllers = [.. controlPlane.Select(ControllerProcesses)];

        folder.Succeed(RestoreShop);
        KubernetesOperator.RequireOk(folder);

        Assert.Equal(uids, shop.Uids());
        Assert.Equal(apiServers, controlPlane.Select(host => host.ApiServerProcess()));
        Assert.All(controlPlane, (host, index) => Assert.NotEqual(controllers[index], ControllerProcesses(host)));
        shop.RequireDeploymentSurvivesRelabeling();

        static string ControllerProcesses(LabHost host) => host.Root("pgrep -x kube-controller");
    }

    [LabFact]
    public void An_API_server_works_with_an_external_subordinate_CA_and_a_CA_that_Kubernetes_shares_is_named()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using var lab = RealLab.Start();
        using var folder = OperatorFolder.Create(lab.Folder, $"{hosts[0].Name}={hosts[0].Address}");
        var company = new CompanyPki(folder.Path);
        folder.Succeed("T | Import-EtcdCertificateAuthority ./chain.crt; T | New-EtcdCertificateRequest");
        company.SignRequests();
        folder.Succeed("T | Import-EtcdCertificate ./signed/*.p7b; T | Install-EtcdCluster -SkipPreflight");

        // kubeadm takes a CA that it finds as the CA of Kubernetes.
        hosts[1].Root("mkdir -p /etc/kubernetes/pki");
        hosts[1].Write("/etc/kubernetes/pki/ca.crt", company.Text("etcd-ca.crt"));
        hosts[1].Write("/etc/kubernetes/pki/ca.key", company.Text("etcd-ca.key"));
        InitControlPlane(folder, hosts[1]);

        hosts[1].Kubectl("create configmap written");
        Assert.False(company.CanLaptopWrite(hosts[0]));
        KubernetesOperator.RequireOk(folder);
        Assert.Equal([EtcdFindingId.KubernetesCaTrusted], Notes(folder));

        // This topology lists no control plane host.
        using var colleague = OperatorFolder.Import(folder.Path + "-colleague", "");
        Assert.Equal([EtcdFindingId.KubernetesCaTrusted], Notes(colleague));

        static IEnumerable<EtcdFindingId> Notes(OperatorFolder of)
            => of.Succeed("(T | Get-EtcdCluster -Timeout 120).Findings").As<EtcdFinding>().Select(finding => finding.Id)
                .Where(id => id is EtcdFindingId.FurtherCaTrusted or EtcdFindingId.KubernetesCaTrusted);
    }

    [LabFact]
    public void Objects_are_refused_beside_an_unlisted_control_plane_node_until_it_is_dead_and_declared_lost()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using var lab = RealLab.Start();
        using var folder = OperatorFolder.Build(lab.Folder, $"{hosts[0].Name}={hosts[0].Address}");
        InitControlPlane(folder, hosts[1]);
        hosts[2].KubeadmJoin(hosts[1]);
        Shop shop = new Shop(hosts[1], "shop").Create();
        folder.Succeed("T | Backup-EtcdCluster ./shop.db");
        shop.DeleteDeployment();
        string declared = $"{RestoreShop} -LostHost {hosts[2].Name}";

        Assert.Equal("ControllerManagerNotStoppable", folder.ErrorOf(declared));

        LabEnvironment.Lab("cut", hosts[2].Name);
        shop.Await($"get endpointslice kubernetes --namespace default | grep -c {hosts[2].Address} | grep -qx 0");
        Assert.Equal("ControllerManagerNotStoppable", folder.ErrorOf(RestoreShop));
        folder.Succeed(declared);
        shop.RequireDeploymentSurvivesRelabeling();
    }

    [LabFact]
    public void A_rollback_restarts_a_controller_manager_that_has_no_leader_election()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(2);
        using var lab = RealLab.Start();
        using var folder = OperatorFolder.Build(lab.Folder, $"{hosts[0].Name}={hosts[0].Address}");
        InitControlPlane(folder, hosts[1]);
        hosts[1].Root(
            """
            sed -i s/leader-elect=true/leader-elect=false/ /etc/kubernetes/manifests/*
            until [ "$(pgrep -a '^kube-' | grep -c leader-elect=false)" = 2 ]; do sleep 1; done
            """,
            timeoutSec: 180);
        Shop shop = new Shop(hosts[1], "shop").Create();
        folder.Succeed("T | Backup-EtcdCluster ./shop.db");
        shop.DeleteDeployment();
        string scheduler = hosts[1].Root("pgrep -x kube-scheduler");

        RollBack();

        shop.RequireDeploymentSurvivesRelabeling();
        Assert.NotEqual(scheduler, hosts[1].Root("pgrep -x kube-scheduler"));

        // A controller manager that a restore of objects has left stopped must not count as restarted.
        hosts[1].Root("""
            cd /etc/kubernetes; mkdir manifests.stopped-for-objects; mv manifests/kube-controller-manager.yaml manifests.stopped-for-objects
            while pgrep -x kube-controller; do sleep 1; done
            """);
        Wording.Mentions(string.Concat(RollBack()), "still stopped", "On each control plane host");

        IReadOnlyList<string> RollBack() => folder.Succeed(
            "T | Restore-EtcdCluster -BackupPath ./shop.db -ClusterName infra0 -Rollback", TimeSpan.FromMinutes(10)).Warnings;
    }

    [LabFact]
    public void Kubectl_reads_the_restored_objects_after_a_drill_rollback_rebuild_and_single_member_restore()
    {
        const string Restore = "Restore-EtcdCluster -ClusterName 'infra0,infra1,infra2'";
        TimeSpan timeout = TimeSpan.FromMinutes(10);
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(5);
        LabHost spare = hosts[3];
        LabHost controlPlane = hosts[4];
        using var lab = RealLab.Start();
        using var folder = OperatorFolder.Build(lab.Folder);
        InitControlPlane(folder, controlPlane);
        controlPlane.Kubectl("create configmap in-the-backup");
        folder.Succeed("T | Backup-EtcdCluster -Path ./backups -Compression Zstd");
        controlPlane.Kubectl("delete configmap in-the-backup");
        controlPlane.Kubectl("create configmap newer");

        string apiServer = controlPlane.ApiServerProcess();
        using var home = new OpenSshHome();
        folder.Succeed(
            $"New-EtcdDrillCluster -ClusterName 'infra0,infra1,infra2' -BackupPath ./backups -Name drill -Address infra0={spare.Address}",
            timeout);
        spare.RunApiServerLike(controlPlane);
        Assert.Equal(["in-the-backup"], ConfigMaps(spare));
        Assert.Equal(["newer"], ConfigMaps(controlPlane));
        Assert.Equal(apiServer, controlPlane.ApiServerProcess());
        spare.Root("rm /etc/kubernetes/manifests/kube-apiserver.yaml");
        MemberData.LoseHost(spare);

        folder.Succeed($"$rollback = T | {Restore} -BackupPath ./backups -Rollback", timeout);

        // A backup from before a restore does not count as a backup of the restored cluster.
        Assert.Equal(EtcdFindingId.BackupMissing, Assert.Single(KubernetesOperator.ReadProblems(folder)).Id);
        Assert.Equal(["in-the-backup"], ConfigMaps(controlPlane));
        folder.Succeed($"T | {Restore} -BackupPath $rollback.Details.UndoSnapshotPath -Rollback", timeout);
        Assert.Equal(["newer"], ConfigMaps(controlPlane));

        // Only the backup folder is left. The new cluster has a new CA, and one member has a new address.
        MemberData.LoseHost(hosts[0], hosts[1], hosts[2]);
        folder.Succeed("Remove-Item ./etcd.yaml, ./etcd-staging -Recurse -Force");
        folder.Succeed($"{Restore} -BackupPath ./backups -Address infra2={spare.Address}", timeout);
        Assert.Equal(["in-the-backup"], ConfigMaps(controlPlane));
        folder.RequireNoDrift();

        controlPlane.Kubectl("create configmap on-the-survivor");
        folder.Succeed("T | Get-EtcdMember");
        MemberData.LoseHost(hosts[1], spare);
        folder.Succeed($"T | {Restore} -FromMember infra0 -SingleMember", timeout);
        Assert.Equal(["in-the-backup", "on-the-survivor"], ConfigMaps(controlPlane));

        static IEnumerable<string> ConfigMaps(LabHost server)
            => server.Kubectl("--tls-server-name kubernetes get configmaps --output jsonpath='{.items[*].metadata.name}'")
                .Split(' ').Except(["kube-root-ca.crt"]);
    }

    [LabFact]
    public void A_rollback_across_an_encryption_key_change_is_refused_and_can_be_undone_if_it_was_forced()
    {
        const string Rollback = "T | Restore-EtcdCluster -BackupPath ./backups -ClusterName infra0 -Rollback";
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(2);
        LabHost controlPlane = hosts[1];
        using var lab = RealLab.Start();
        using var folder = OperatorFolder.Build(lab.Folder, $"{hosts[0].Name}={hosts[0].Address}");
        InitControlPlane(folder, controlPlane);
        controlPlane.EncryptSecrets(("key1", 1));
        controlPlane.Kubectl("create secret generic old --from-literal=key=value");
        folder.Succeed("T | Backup-EtcdCluster -Path ./backups");
        controlPlane.Kubectl("delete secret old");
        controlPlane.EncryptSecrets(("key2", 1));

        Assert.Equal("RestoreEncryptionKeyMissing", folder.ErrorOf(Rollback));

        ScriptResult forced = folder.Run($"{Rollback} -AllowMissingEncryptionKey -HealthTimeout 45");
        Assert.Contains("[-]informer-sync failed", forced.Errors[0].Exception.Message, StringComparison.Ordinal);
        folder.Succeed(UndoTests.UndoIn(forced));
        controlPlane.Kubectl("get secrets --all-namespaces");
    }

    [LabFact]
    public async Task No_request_fails_during_a_CA_rotation_with_two_API_servers()
    {
        LabHost[] controlPlane = [.. LabEnvironment.Hosts(5).Skip(3)];
        using var lab = RealLab.Start();
        using var folder = OperatorFolder.Build(lab.Folder);
        InitControlPlane(folder, controlPlane);
        await using var client = new KubernetesClient(controlPlane);
        const string CaCertificate = "/etc/kubernetes/pki/etcd/ca.crt";
        string oldCa = controlPlane[0].Sha256(CaCertificate);
        string[] apiServers = [.. controlPlane.Select(host => host.ApiServerProcess())];

        await client.WithoutFailuresAsync(
            "CA rotation", () => folder.Succeed("T | Update-EtcdCertificateAuthority", TimeSpan.FromMinutes(15)));
        KubernetesOperator.RequireOk(folder);

        Assert.All(controlPlane, host => Assert.NotEqual(oldCa, host.Sha256(CaCertificate)));
        Assert.All(controlPlane, (host, index) => Assert.NotEqual(apiServers[index], host.ApiServerProcess()));
        client.RequireNothingLost();
        folder.RequireNoDrift();
    }

    [LabFact]
    public async Task No_request_fails_during_an_upgrade_and_a_restore_from_the_survivor_loses_no_acknowledged_write()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(4);
        using var lab = RealLab.Start();
        Parallel.ForEach(hosts.Take(3), host => host.Root("/usr/lib/etcdha-lab/import-images etcd/3.5.16-0"));
        using var folder = OperatorFolder.Build(lab.Folder, imageTag: "3.5.16-0");
        InitControlPlane(folder, hosts[3]);
        await using var client = new KubernetesClient(hosts[3]);

        await client.WithoutFailuresAsync(
            "upgrade",
            () => folder.Succeed("T | Update-EtcdCluster -EtcdVersion ($lab.ImageTag -replace '-.*')", TimeSpan.FromMinutes(10)));
        KubernetesOperator.RequireOk(folder);
        Assert.All(
            folder.Succeed("T | Test-EtcdClusterHealth").As<EtcdEndpointHealth>(), health => Assert.NotEqual("3.5.16", health.Version));

        // Only the leader is certain to have every acknowledged write.
        string leader = folder.Succeed("(T | Test-EtcdClusterHealth | Where-Object IsLeader).Member.Name").As<string>().Single();
        await client.WithOutageAsync("restore", () =>
        {
            MemberData.LoseHost([.. hosts.Take(3).Where(host => host.Name != leader)]);
            folder.Succeed($"T | Restore-EtcdCluster -FromMember {leader} -ClusterName 'infra0,infra1,infra2'", TimeSpan.FromMinutes(10));
        });
        KubernetesOperator.RequireOk(folder);
        client.RequireNothingLost();
    }

    [LabFact]
    public void A_restore_starts_a_crashing_API_server_and_reports_a_stopped_kubelet()
    {
        const string Restore = "T | Restore-EtcdCluster -BackupPath $backup.Snapshot.Path -ClusterName infra0 -HealthTimeout 90";
        const string Stop = "systemctl stop kubelet; pkill -9 -x kube-apiserver";
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(2);
        LabHost member = hosts[0];
        LabHost controlPlane = hosts[1];
        using var lab = RealLab.Start();
        using var folder = OperatorFolder.Build(lab.Folder, $"{member.Name}={member.Address}");
        InitControlPlane(folder, controlPlane);
        controlPlane.Kubectl("create configmap in-the-backup");
        folder.Succeed("$backup = T | Backup-EtcdCluster -Path ./backups");
        MemberData.LoseHost(member);

        // As after a reboot: this kubelet has never reached an API server, and the API server is in the crash back-off.
        controlPlane.Root(
            $"""
            {Stop}
            systemctl start kubelet
            until journalctl -q _PID=$(systemctl show -p MainPID --value kubelet) | grep -q 'back-off 40s.*container=kube-apiserver'; do
                pkill -9 -x kube-apiserver || sleep 0.5
            done
            """,
            timeoutSec: 180);
        folder.Succeed(Restore);
        controlPlane.Kubectl("get configmap in-the-backup");

        controlPlane.Root(Stop);
        MemberData.LoseHost(member);
        Assert.Equal("RestoreApiServerRestartFailed", folder.ErrorOf(Restore));
    }

    [LabFact]
    public void A_member_in_the_crash_back_off_of_a_real_kubelet_is_restarted_once_the_cause_is_fixed()
    {
        LabHost host = LabEnvironment.Hosts()[2];
        using var lab = RealLab.Start();
        using var folder = OperatorFolder.Build(lab.Folder);
        host.Root(
            """
            mv /etc/kubernetes/pki/etcd/server.key /var/tmp
            kill -9 $(pgrep -x etcd)
            until journalctl -u kubelet | grep -q 'back-off 2m40s'; do sleep 2; done
            mv /var/tmp/server.key /etc/kubernetes/pki/etcd
            """,
            timeoutSec: 360);

        // The timeout is shorter than the back-off.
        folder.Succeed($"T | Restart-EtcdMember -Member {host.Name} -HealthTimeout 90");

        Assert.Equal([true], folder.Succeed("T | Test-EtcdClusterHealth -Quiet").As<bool>());
    }

    // 1.17 is the oldest minor version that conda-forge has. Its kubeadm still reads v1beta1.
    [LabFact]
    public void The_first_generation_of_the_guide_works_with_a_real_kubelet_and_kubeadm_of_1_17()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using var lab = RealLab.Start("1.17.5");
        Parallel.ForEach(hosts, host => host.Root("/usr/lib/etcdha-lab/import-images etcd/3.4.23-0"));
        using var session = new LabSession();
        session.Set("hosts", hosts);
        session.Set("staging", lab.Folder);

        IEnumerable<EtcdEndpointHealth> health = session.Run(
            """
            $hosts | New-EtcdMember |
                New-EtcdTopology -KubernetesVersion v1.17.5 -KubeadmApiVersion v1beta1 -ImageTag 3.4.23-0 `
                    -SshUser ubuntu -IdentityFile $env:ETCDHA_LAB_KEY -KnownHostsFile $env:ETCDHA_LAB_KNOWN_HOSTS |
                Install-EtcdKubeletService | New-EtcdKubeadmConfig -StagingPath $staging | New-EtcdCertificateSet | Copy-EtcdMemberFiles |
                Install-EtcdStaticPod -Generator Kubeadm | Test-EtcdClusterHealth -Wait -Timeout 120
            """,
            OperatorFolder.Timeout).RequireNoErrors().As<EtcdEndpointHealth>();

        Assert.Equal([true, true, true], health.Select(endpoint => endpoint.Healthy));
        Assert.All(hosts, host => Assert.Contains("cluster-state=existing", host.Root("pgrep -ax etcd"), StringComparison.Ordinal));
        Assert.All(hosts, host => Assert.Contains("--pod-manifest-path=", host.Root("pgrep -ax kubelet"), StringComparison.Ordinal));
        Assert.All(
            hosts,
            host => Assert.Contains("kubeadm.k8s.io/v1beta1", host.Root("cat /home/ubuntu/kubeadmcfg.yaml"), StringComparison.Ordinal));
    }

    internal static void InitControlPlane(OperatorFolder folder, params LabHost[] hosts)
    {
        folder.Succeed($"""
            T | New-EtcdExternalConfig ./kubeadm-config.yaml
            T | Copy-EtcdClientFiles {string.Join(", ", hosts.Select(host => $"ubuntu@{host.Address}"))}
            """);
        hosts[0].KubeadmInit(File.ReadAllText(folder.Path + "/kubeadm-config.yaml") + $"controlPlaneEndpoint: {hosts[0].Address}:6443\n");
        foreach (LabHost host in hosts.Skip(1))
        {
            host.KubeadmJoin(hosts[0]);
        }
    }
}
