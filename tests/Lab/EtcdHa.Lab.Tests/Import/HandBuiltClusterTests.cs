using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>Clusters that differ from those that EtcdHa builds. <c>ManifestShapeTests</c> covers more manifests without hosts.</summary>
[Collection<OwnCluster>]
public sealed class HandBuiltClusterTests(OwnClusters clusters)
{
    private const string Customize = """
        sed -i -e 's,--listen-client-urls=.*,--listen-client-urls=https://0.0.0.0:2379,' -e 's/memory: 100Mi/memory: 300Mi/' \
            -e 's,^    volumeMounts:,&\n    - mountPath: /mnt/extra\n      name: extra,' \
            -e 's,^  volumes:,&\n  - name: extra\n    hostPath:\n      path: /srv/extra\n      type: DirectoryOrCreate,' \
            -e '/--snapshot-count/d' -e '1i # Tuned by the storage team.' $m

        """;

    [LabFact]
    public void Listeners_volumes_a_WAL_directory_and_an_unprivileged_user_survive_every_operation()
    {
        var cluster = new HandBuiltCluster(clusters);
        cluster.Edit(Customize + """
            rm -rf /srv/wal; mkdir -p /srv/wal; mv /var/lib/etcd/member/wal /srv/wal/log
            sed -i -e 's,^    - etcd$,&\n    - --wal-dir=/srv/wal/log,' \
                -e 's,^    volumeMounts:,    securityContext:\n      runAsUser: 1501\n      runAsGroup: 1501\n&\n    - mountPath: /srv/wal\n      name: wal,' \
                -e 's,^  volumes:,&\n  - name: wal\n    hostPath:\n      path: /srv/wal\n      type: Directory,' $m
            chown -R 1501:1501 /var/lib/etcd /srv/wal /etc/kubernetes/pki/etcd/server.* /etc/kubernetes/pki/etcd/peer.*
            """);

        using OperatorFolder folder = cluster.Import();

        RequireEmptyPlan(folder);
        cluster.RequireLifecycle(folder, wipe: "/srv/wal/log");
        RequireEmptyPlan(folder);

        // A host that has lost everything gets the same manifest and owners from the topology.
        cluster.Hosts[1].Root("/usr/lib/etcdha-lab/reset; rm -rf /srv/wal");
        folder.Succeed("T | Repair-EtcdMember -Member infra1");
        Assert.Equal("1501", cluster.Hosts[1].Root("ps -o uid= -C etcd").Trim());
        RequireEmptyPlan(folder);
    }

    [LabFact]
    public void Manual_changes_that_the_topology_lacks_are_reported_and_kept_until_an_installation()
    {
        var cluster = new HandBuiltCluster(clusters);
        using OperatorFolder folder = cluster.Import();
        cluster.Edit(Customize + """
            id etcd || useradd -r etcd
            chown -R etcd:etcd /var/lib/etcd; chmod 600 /etc/kubernetes/pki/etcd/*.crt
            """);

        EtcdDifference[] differences = [.. folder.Succeed("T | Compare-EtcdCluster -Member infra0").As<EtcdDifference>()];
        string preview = string.Join(
            '\n', folder.Succeed($"T | Update-EtcdCluster -EtcdVersion {HandBuiltCluster.NewVersion} -WhatIf").Warnings);

        Assert.DoesNotContain(differences, d => d.Kind is EtcdDifferenceKind.Owner or EtcdDifferenceKind.Mode);
        Assert.All(["0.0.0.0", "300Mi", "/srv/extra", "snapshot-count"], text =>
        {
            Assert.Contains(differences, d => d.Difference.Contains(text, StringComparison.Ordinal));
            Assert.Contains(text, preview, StringComparison.Ordinal);
        });
        cluster.RequireLifecycle(folder);
        folder.Succeed("T | Install-EtcdCluster");
        folder.RequireNoDrift();
        Assert.Equal("etcd 700\nroot 600", cluster.Hosts[0].Root("stat -c '%U %a' /var/lib/etcd /etc/kubernetes/pki/etcd/ca.crt"));
    }

    [LabFact]
    public void A_renewal_restricts_a_world_readable_key_to_the_user_that_runs_etcd()
    {
        var cluster = new HandBuiltCluster(clusters);
        using OperatorFolder folder = cluster.Import();
        cluster.Edit("""
            sed -i 's,^    volumeMounts:,    securityContext:\n      runAsUser: 1501\n      runAsGroup: 1501\n&,' $m
            chown -R 1501:1501 /var/lib/etcd; chmod 644 /etc/kubernetes/pki/etcd/server.key /etc/kubernetes/pki/etcd/peer.key
            """);

        folder.Succeed("T | Update-EtcdCertificate");

        Assert.Equal("1501 600", cluster.Hosts[0].Root("stat -c '%u %a' /etc/kubernetes/pki/etcd/server.key"));
    }

    [LabFact]
    public void A_cluster_with_an_intermediate_CA_and_a_mirrored_image_is_operated_without_the_CA_key()
    {
        var cluster = new HandBuiltCluster(clusters);
        cluster.ShareCa();
        cluster.Edit(HandBuiltCluster.OpenSsl + $$"""
            openssl req -new -newkey rsa:2048 -nodes -keyout /run/issuing.key -subj /CN=issuing -addext basicConstraints=critical,CA:TRUE |
                openssl x509 -req -CA /run/ca.crt -CAkey /run/ca.key -copy_extensions copy -days 900 -out /run/issuing.crt
            for file in etcd/server etcd/peer etcd/healthcheck-client; do
                issue $file /O=vault/CN=etcd.internal IP:$ip /run/issuing 90; cat /run/issuing.crt >> $file.crt
            done
            rm -f etcd/ca.key apiserver-etcd-client.*
            image=$(sed -n 's/^    image: \(.*\):.*/\1/p' $m)
            for version in {{HandBuiltCluster.OldVersion}} {{HandBuiltCluster.NewVersion}}; do
                podman tag "$image:$version-0" "localhost/mirrored-coreos-etcd:v${version}_fips.0"
            done
            sed -i 's,image: .*,image: localhost/mirrored-coreos-etcd:v{{HandBuiltCluster.OldVersion}}_fips.0,' $m
            """);
        using IDisposable tags = new InjectedFault(() => Parallel.ForEach(cluster.Hosts, host => host.Root(
            "for image in $(podman images --format '{{.Repository}}:{{.Tag}}' | grep mirrored); do podman untag $image $image; done")));

        using OperatorFolder folder = cluster.Import("");

        RequireEmptyPlan(folder);
        Assert.Equal([true], folder.Succeed("T | Test-EtcdMemberFiles -Quiet").As<bool>());
        cluster.RequireLifecycle(folder, renews: false);
    }

    [LabFact]
    public void A_shared_certificate_in_another_folder_keeps_its_path_subject_and_SANs()
    {
        var cluster = new HandBuiltCluster(clusters);
        cluster.ShareCa();
        using IDisposable files = new InjectedFault(() => Parallel.ForEach(cluster.Hosts, host => host.Root("rm -rf /etc/etcd")));
        cluster.Edit(HandBuiltCluster.OpenSsl + """
            issue etcd/peer /C=CH/O=Example/CN=kubernetes IP:$ip,IP:10.9.9.9,DNS:etcd.example.com /run/ca 90
            mkdir -p /etc/etcd/ssl
            mv etcd/peer.crt /etc/etcd/ssl/member.pem; mv etcd/peer.key /etc/etcd/ssl/member-key.pem; mv etcd/ca.crt /etc/etcd/ssl/ca.pem
            [ ! -e etcd/ca.key ] || mv etcd/ca.key /etc/etcd/ssl/ca-key.pem
            cd /; rm -r /etc/kubernetes/pki /home/ubuntu/kubeadmcfg.yaml; chmod 400 /etc/etcd/ssl/member-key.pem
            sed -i -E -e 's,/etc/kubernetes/pki/etcd,/etc/etcd/ssl,' -e 's,/(server|peer).crt,/member.pem,' \
                -e 's,/(server|peer).key,/member-key.pem,' -e 's,/ca.crt,/ca.pem,' $m
            """);

        using OperatorFolder folder = cluster.Import();

        RequireEmptyPlan(folder);
        cluster.RequireLifecycle(folder);
        folder.Succeed("T | Register-EtcdBackupSchedule");
        folder.Succeed("T | Add-EtcdMember infra3=10.0.0.9");
        LabEnvironment.AllHosts()[3].Root("rm -r /etc/etcd/ssl/member.pem /etc/etcd");
    }

    [LabFact]
    public void With_etcd_authentication_the_error_gives_the_etcdctl_commands_that_make_all_operations_work()
    {
        var cluster = new HandBuiltCluster(clusters);
        cluster.Hosts[0].Ctl("ctl user add root:secret; ctl user grant-role root root; ctl auth enable");
        using OperatorFolder folder = cluster.Import();

        Assert.All(["Backup-EtcdCluster ./backups", "Update-EtcdCluster -EtcdVersion 3.5.30 -HealthTimeout 2"], command => Assert.Contains(
            "etcdctl user grant-role kube-etcd-healthcheck-client root",
            folder.Run($"T | {command}").Errors[0].ErrorDetails.RecommendedAction,
            StringComparison.Ordinal));

        cluster.Hosts[0].Ctl(
            "u=kube-etcd-healthcheck-client; ctl --user root:secret user add $u --no-password; "
            + "ctl --user root:secret user grant-role $u root");
        cluster.RequireLifecycle(folder);
        folder.Succeed(
            "T | Register-EtcdBackupSchedule; T | Move-EtcdLeader; "
            + "T | Optimize-EtcdDatabase -MinimumFree 0 -MinimumFreePercent 0 -Pause 0");
        Assert.Equal(EtcdClusterState.Ok, State(folder));
    }

    [LabFact]
    public void Without_SSH_forwarding_the_import_uses_a_listener_that_it_can_reach()
    {
        var cluster = new HandBuiltCluster(clusters);
        cluster.Edit("sed -i 's|--listen-client-urls=|&https://127.0.0.1:2379,|' $m");
        using IDisposable hardened = cluster.Hosts[0].Inject(
            "echo 'DisableForwarding yes' > /etc/ssh/sshd_config.d/00-lab-test.conf; systemctl restart ssh",
            "rm /etc/ssh/sshd_config.d/00-lab-test.conf; systemctl restart ssh");

        using OperatorFolder folder = cluster.Import();

        Assert.DoesNotContain("member list", folder.ImportWarnings, StringComparison.Ordinal);
        RequireEmptyPlan(folder);
        using IDisposable closed = Firewall.Drop("tcp dport 2379");
        Assert.Contains(
            "AllowTcpForwarding",
            string.Join('\n', folder.Succeed("T | Import-EtcdCluster -StagingPath ./again").Warnings),
            StringComparison.Ordinal);
    }

    [LabFact]
    public void A_cluster_with_expired_certificates_and_a_dead_host_is_imported_renewed_and_repaired()
    {
        var cluster = new HandBuiltCluster(clusters);
        cluster.ShareCa();
        cluster.Stop(HandBuiltCluster.OpenSsl + $"""
            for file in etcd/server etcd/peer etcd/healthcheck-client apiserver-etcd-client; do
                issue $file /CN=$(hostname) IP:$ip /run/ca 0
            done
            [ $ip = 10.0.0.8 ] || mv $m {MemberData.Manifest}
            """);
        using IDisposable dead = Faults.WithoutRoute(cluster.Hosts[2]);

        using OperatorFolder folder = cluster.Import();

        Assert.Contains("read from the database", folder.ImportWarnings, StringComparison.Ordinal);
        Assert.Contains("infra2", folder.ImportWarnings, StringComparison.Ordinal);
        folder.Succeed("T | Update-EtcdCertificate -Member infra0, infra1 -HealthTimeout 30");
        folder.Succeed("T | Test-EtcdClusterHealth -Member infra0, infra1 -Wait -Timeout 30");
        Assert.Equal("MemberAddressUnreachable", folder.ErrorOf("T | Set-EtcdMember -Member infra2 -Address 10.0.0.9"));
        Assert.Contains(
            "If 10.0.0.9 is the same machine, do nothing",
            string.Join('\n', folder.Succeed("T | Repair-EtcdMember -Member infra2 -Address 10.0.0.9").Warnings),
            StringComparison.Ordinal);
        Assert.Equal("yes", LabEnvironment.AllHosts()[3].Kept());
    }

    [LabFact]
    public void Etcd_under_systemd_is_imported_and_its_installation_is_left_to_systemd()
    {
        var cluster = new HandBuiltCluster(clusters);
        using IDisposable units = cluster.RunAsService();
        using OperatorFolder folder = cluster.Import("");

        RequireDivisionOfWork(
            folder, "systemd", "Restart-EtcdMember -Member infra0", "Repair-EtcdMember -Member infra0", "Optimize-EtcdDatabase -Offline");
    }

    // kubespray's unit has no metrics listener.
    [LabFact]
    public void A_service_without_a_metrics_listener_is_measured_and_backed_up_and_its_stopped_unit_is_named()
    {
        var cluster = new HandBuiltCluster(clusters);
        using IDisposable units = cluster.RunAsService();
        Parallel.ForEach(cluster.Hosts, host => host.Root(
            "sed -i /METRICS_URLS/d /etc/etcd/env; systemctl restart etcd-member; until ss -ltn | grep -q :2379; do sleep 0.1; done"));
        using OperatorFolder folder = cluster.Import("");
        folder.Succeed("T | Test-EtcdClusterHealth -Wait -Timeout 30");

        Assert.Equal(3, folder.Succeed("T | Measure-EtcdCluster").As<EtcdMeasurement>().Count(m => m.Metric == EtcdMetric.WalFsync));
        Assert.True(folder.Succeed("T | Backup-EtcdCluster ./backups").As<EtcdBackup>().Single().IsComplete);
        cluster.Hosts[2].Root("systemctl stop etcd-member");
        Assert.Contains(
            folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single().NextSteps,
            step => step.Description.Contains("systemctl start etcd-member.service", StringComparison.Ordinal));
    }

    [LabFact]
    public void What_a_user_logs_under_the_name_etcd_is_not_the_log_of_a_service()
    {
        var cluster = new HandBuiltCluster(clusters);
        using IDisposable units = cluster.RunAsService();
        using OperatorFolder folder = cluster.Import("");
        cluster.Hosts[2].Root("""
            echo ETCD_HEARTBEAT_INTERVAL=genuine >> /etc/etcd/env
            systemctl restart --no-block etcd-member
            until journalctl -q -u etcd-member | grep -q genuine; do sleep 0.2; done
            systemctl stop etcd-member
            runuser -u nobody -- logger -t etcd '{"level":"fatal","msg":"forged"}'
            """);

        string status = folder.Succeed("T | Get-EtcdCluster | ConvertTo-Json -Depth 9").As<string>().Single();

        Assert.Contains("genuine", status, StringComparison.Ordinal);
        Assert.DoesNotContain("forged", status, StringComparison.Ordinal);
    }

    [LabFact]
    public void Stacked_etcd_is_imported_with_its_control_plane_and_its_installation_is_left_to_kubeadm()
    {
        var cluster = new HandBuiltCluster(clusters);
        cluster.Edit("""
            sed -i 's|--listen-client-urls=|&https://127.0.0.1:2379,|' $m
            touch /etc/kubernetes/kubelet.conf
            """);
        using IDisposable first = ApiServer.Run(cluster.Hosts[0], StackedCluster.Local);
        using IDisposable second = ApiServer.Run(cluster.Hosts[1], StackedCluster.Local);
        using IDisposable third = ApiServer.Run(cluster.Hosts[2], StackedCluster.Local);

        using OperatorFolder folder = cluster.Import("");

        RequireDivisionOfWork(folder, "kubeadm");
        Assert.Equal(["10.0.0.6", "10.0.0.7", "10.0.0.8"], ControlPlane());

        // A node leaves, as with 'kubeadm reset'.
        cluster.Hosts[0].Ctl(
            "for try in $(seq 30); do ctl member remove $(ctl member list | grep infra2, | cut -d, -f1) && exit 0; sleep 1; done; exit 1");
        cluster.Hosts[2].Root("rm /etc/kubernetes/manifests/*.yaml; while pgrep -x etcd; do sleep 0.1; done");
        folder.Succeed("T | Import-EtcdCluster -Refresh");
        Assert.Equal(["10.0.0.6", "10.0.0.7"], ControlPlane());

        string[] ControlPlane() => [.. folder.Succeed("(T).ControlPlane.Host | Sort-Object").As<string>()];
    }

    [LabFact]
    public void A_new_cluster_can_meet_the_CIS_benchmark()
    {
        using var folder = OperatorFolder.Create(clusters.Reset());
        File.AppendAllText(folder.TopologyFile, "cisHardening: true\n");

        folder.Succeed("T | Install-EtcdCluster; T | Update-EtcdCertificate");

        folder.RequireNoDrift();
        Assert.All(LabEnvironment.Hosts(), host => Assert.Equal("etcd:etcd 700\nroot:root 600", host.Root($"""
            stat -c '%U:%G %a' /var/lib/etcd
            find /etc/kubernetes/pki {MemberData.Manifest} -type f -exec stat -c '%U:%G %a' {"{}"} + | sort -u
            """)));
    }

    /// <summary>
    /// The commands that use only etcd's API work. Those that change the installation refuse, and print the other tool's commands.
    /// </summary>
    private static void RequireDivisionOfWork(OperatorFolder folder, string manager, params string[] alsoRefused)
    {
        Assert.Contains($"{manager} manages etcd", string.Concat(folder.HostLines), StringComparison.Ordinal);
        Assert.Equal(EtcdClusterState.Ok, State(folder));
        Assert.All(folder.Succeed("T | Get-EtcdCertificate").As<EtcdCertificateStatus>(), row => Assert.NotNull(row.NotAfter));
        folder.Succeed("T | Backup-EtcdCluster ./backups; T | Optimize-EtcdDatabase -MinimumFree 0 -MinimumFreePercent 0 -Pause 0");
        Assert.All(
            folder.Succeed("T | Get-EtcdMember").As<EtcdMemberStatus>(), row => Assert.Equal(EtcdDataState.Consistent, row.Consistency));
        folder.Succeed("T | Move-EtcdLeader; T | Clear-EtcdAlarm -Recover");
        Assert.True(folder.Succeed("T | Test-EtcdQuorum -Member infra0").As<EtcdQuorumDecision>().Single().IsAllowed);
        Assert.All(
            [
                "Install-EtcdCluster", "Update-EtcdCertificate", "Uninstall-EtcdCluster", "Compare-EtcdCluster",
                "Remove-EtcdMember -Member infra0", .. alsoRefused,
            ],
            command =>
            {
                System.Management.Automation.ErrorRecord error = folder.Run($"T | {command}").Errors[0];
                Assert.StartsWith("ManagedByOtherTool,", error.FullyQualifiedErrorId, StringComparison.Ordinal);
                Assert.Contains(manager, error.Exception.Message, StringComparison.Ordinal);
                Assert.Contains("      sudo ", error.ErrorDetails.RecommendedAction, StringComparison.Ordinal);
            });
    }

    private static EtcdClusterState State(OperatorFolder folder)
    {
        EtcdClusterStatus status = folder.Succeed("T | Get-EtcdCluster").As<EtcdClusterStatus>().Single();
        Assert.DoesNotContain(status.Findings, finding => finding.IsProblem);
        return status.State;
    }

    private static void RequireEmptyPlan(OperatorFolder folder)
    {
        Assert.Equal(
            "",
            string.Join('\n', folder.Succeed("T | Get-EtcdPlan").As<EtcdPlan>().Single().Steps.Select(s => $"{s}: {s.Reason}\n{s.Diff}")));
        Assert.Equal("", string.Join('\n', folder.Succeed("T | Compare-EtcdCluster").As<EtcdDifference>().Select(d => d.Difference)));
    }
}
