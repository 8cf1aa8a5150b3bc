using System.Security.Cryptography;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>Interrupts a procedure at the start of each of its phases, which is also the end of the phase before, and twice inside each.
/// SIGKILL and Ctrl+C take turns. After each interruption, the same command runs from a copy of the operator's folder. The phases are
/// read from the runner's output, so a new phase is tested without a change here.</summary>
[Collection<OwnCluster>]
public sealed class InterruptionTests(OwnClusters clusters) : IDisposable
{
    private readonly IReadOnlyList<LabHost> _hosts = AllHosts();
    private readonly Interrupter _interrupter = new(AllHosts());
    private readonly List<string> _keys = [];

    private OperatorFolder Folder => _interrupter.Folder;

    private LabHost[] Members => [.. _hosts.Take(3)];

    // The host whose etcdctl the test uses. It is the first host, until a migration stops that host's member.
    private LabHost Witness => _hosts.First(host => host.Root($"ls {MemberData.Manifest} 2>/dev/null || :").Length > 0);

    [LabFact]
    public void An_interrupted_install_resumes_and_leaves_no_file_half_written()
    {
        _interrupter.Folder = OperatorFolder.Create(Path.Combine(clusters.Reset(), "operator"));
        _interrupter.Moments = [0, 1, 2, 3, 5, 8, 13, 21, 34];

        Interrupt("Install-EtcdCluster", RequireCompleteCertificates);

        Write();
        RequireEndState();
        Assert.All(Members, host => Assert.Empty(host.Root("find /etc /home -name '.etcdha.*'; cat /run/etcdha/lock 2>/dev/null || true")));
        Assert.All(
            Members, host => Assert.DoesNotContain("PRIVATE KEY", host.Root("cat /var/lib/etcdha/runs/*"), StringComparison.Ordinal));
        Assert.DoesNotContain("PRIVATE KEY", File.ReadAllText(Path.Combine(Folder.Staging, "journal.jsonl")), StringComparison.Ordinal);
    }

    [LabFact]
    public async Task An_interrupted_change_of_a_flag_resumes()
    {
        Build();
        File.AppendAllText(Folder.TopologyFile, "extraArgs:\n  max-snapshots: \"4\"\n");

        await InterruptAsync("Install-EtcdCluster -SkipPreflight", [0, 1, 2], minHealthy: 2);

        Assert.All(Members, host => Assert.Contains("--max-snapshots=4", host.Root("pgrep -ax etcd"), StringComparison.Ordinal));
    }

    [LabFact]
    public async Task An_interrupted_stop_start_and_backup_schedule_resume()
    {
        Build();

        Interrupt("Stop-EtcdMember -Member infra2", Write);
        await InterruptAsync("Start-EtcdMember -Member infra2", [0, 1], minHealthy: 2);
        await InterruptAsync("Register-EtcdBackupSchedule", [0, 1, 2], minHealthy: 3);
        await InterruptAsync("Unregister-EtcdBackupSchedule", [0, 1, 2], minHealthy: 3);
    }

    [LabFact]
    public async Task An_interrupted_CA_rotation_resumes()
    {
        Build();
        string oldCa = _hosts[0].Sha256("/etc/kubernetes/pki/etcd/ca.crt");

        await InterruptAsync("Update-EtcdCertificateAuthority", [0, 1, 2], minHealthy: 2);

        Assert.NotEqual(oldCa, _hosts[0].Sha256("/etc/kubernetes/pki/etcd/ca.crt"));
        Assert.All(Members, host => Assert.Equal("1", host.Root("grep -c BEGIN /etc/kubernetes/pki/etcd/ca.crt")));
    }

    [LabFact]
    public async Task An_interrupted_renewal_resumes()
    {
        Build();
        string[] processes = [.. Members.Select(host => host.Processes())];

        await InterruptAsync("Update-EtcdCertificate -AddSan etcd.example.com", [0, 1, 2], minHealthy: 3);

        Assert.Equal(processes, Members.Select(host => host.Processes()));
    }

    [LabFact]
    public async Task An_interrupted_upgrade_resumes()
    {
        Build("3.5.16-0");

        await InterruptAsync("Update-EtcdCluster -EtcdVersion 3.5.30", [0, 1, 2], minHealthy: 2);

        Assert.Equal(
            ["3.5.30", "3.5.30", "3.5.30"], Folder.Succeed("T | Test-EtcdClusterHealth").As<EtcdEndpointHealth>().Select(r => r.Version));
    }

    [LabFact]
    public async Task An_interrupted_repair_resumes()
    {
        Build();
        LoseData(_hosts[2]);

        await InterruptAsync("Repair-EtcdMember -Member infra2", [0, 1], minHealthy: 2, "MemberAlreadyHealthy");
    }

    [LabFact]
    public async Task An_interrupted_addition_and_removal_resume()
    {
        Build();

        await InterruptAsync($"Add-EtcdMember infra3={_hosts[3].Address}", [0, 1], minHealthy: 2, "MemberAlreadyExists");
        Assert.Equal(4, Voters());
        await InterruptAsync("Remove-EtcdMember -Member infra2", [0, 1], minHealthy: 2, "MemberNotFound");

        Assert.Equal(3, Voters());
        _hosts[2].Root(
            "if pgrep -x etcd; then exit 1; fi; test ! -e /etc/kubernetes/manifests/etcd.yaml && test ! -e /var/lib/etcd/member");
    }

    [LabFact]
    public async Task An_interrupted_rename_resumes()
    {
        Build();

        await InterruptAsync("Set-EtcdMember -Member infra2 -NewName etcd-c", [0, 1], minHealthy: 2, "MemberNotFound");

        Assert.Contains("--name=etcd-c", _hosts[2].Root("cat /etc/kubernetes/manifests/etcd.yaml"), StringComparison.Ordinal);
    }

    [LabFact]
    public async Task An_interrupted_move_to_another_address_resumes()
    {
        const string Address = "10.0.0.58";
        Build();
        Folder.TrustSecondAddresses((_hosts[2], Address));
        using IDisposable second = _hosts[2].Inject($"ip addr add {Address}/24 dev eth0", $"ip addr del {Address}/24 dev eth0");

        await InterruptAsync($"Set-EtcdMember -Member infra2 -Address {Address}", [0, 1], minHealthy: 2);

        Assert.Contains($"https://{Address}:2380", _hosts[0].Ctl("ctl member list"), StringComparison.Ordinal);
    }

    [LabFact]
    public void An_interrupted_update_of_an_API_server_resumes()
    {
        Build();
        Folder.Succeed($"T | Copy-EtcdClientFiles -Member infra2 -SshTarget ubuntu@{_hosts[2].Address}");
        using IDisposable running = ApiServer.Run(_hosts[2], $"https://{_hosts[0].Address}:2379");

        Interrupt("Update-EtcdExternalConfig", () => { });

        Assert.All(
            Folder.Succeed("T | Test-EtcdExternalConfig").As<EtcdExternalEndpoint>(), row => Assert.Equal(EtcdExternalState.Ok, row.State));
    }

    [LabFact]
    public void Interrupted_single_steps_of_the_guide_resume()
    {
        _interrupter.Folder = OperatorFolder.Create(Path.Combine(clusters.Reset(), "operator"));
        Folder.Succeed("T | New-EtcdKubeadmConfig | New-EtcdCertificateAuthority | New-EtcdCertificateSet");

        Interrupt("Install-EtcdKubeletService", () => { });
        Interrupt("Copy-EtcdMemberFiles", RequireCompleteCertificates);
        Interrupt("Install-EtcdStaticPod", () => { });

        Write();
        Folder.Succeed("T | Test-EtcdClusterHealth -Wait");
        RequireEndState();
    }

    [LabFact]
    public async Task An_interrupted_restart_and_defragmentation_resume()
    {
        Build();

        await InterruptAsync("Restart-EtcdMember", [0, 1, 2], minHealthy: 2);
        await InterruptAsync("Optimize-EtcdDatabase -MinimumFree 0 -MinimumFreePercent 0 -Pause 0 -Offline", [0, 1, 2], minHealthy: 2);
    }

    [LabFact]
    public void An_interrupted_recovery_from_a_full_database_resumes()
    {
        Build();
        Write();
        Write();
        _hosts[0].Ctl($$"""
            id=$(ctl endpoint status --write-out=fields | sed -n 's/^"MemberID" : //p')
            cd /etc/kubernetes/pki/etcd
            curl -fsS --cacert ca.crt --cert healthcheck-client.crt --key healthcheck-client.key \
                -d '{"action": 1, "alarm": 1, "memberID": "'"$id"'"}' https://{{_hosts[0].Address}}:2379/v3/maintenance/alarm
            """);

        Interrupt("Clear-EtcdAlarm -Recover -KeepRevision 0", () => { });

        Write();
        RequireEndState();
    }

    [LabFact]
    public void An_interrupted_restore_resumes()
    {
        Build();
        Write();
        LoseData(_hosts[1], _hosts[2]);

        // Once the working files are gone, the restored cluster is an ordinary healthy cluster.
        Interrupt("Restore-EtcdCluster -FromMember infra0 -ClusterName 'infra0,infra1,infra2'", () => { }, "ClusterHasQuorum");

        RequireEndState();
    }

    [LabFact]
    public void An_interrupted_rollback_resumes()
    {
        Build();
        Write();
        Folder.Succeed("T | Backup-EtcdCluster ./backups");
        Witness.Ctl("ctl put acknowledged-after-the-backup yes");
        _interrupter.Moments = [0, 2];

        Interrupt("Restore-EtcdCluster -BackupPath ./backups -ClusterName 'infra0,infra1,infra2' -Rollback", () => { });

        RequireEndState();
    }

    [LabFact]
    public void An_interrupted_rollback_of_a_stacked_cluster_resumes_and_starts_the_API_servers()
    {
        string root = clusters.Reset();
        using var nodes = new StackedNodes(root);
        _interrupter.Folder = OperatorFolder.Import(root + "/operator", "");
        Write();
        Folder.Succeed("T | Backup-EtcdCluster ./backups");
        Witness.Ctl("ctl put acknowledged-after-the-backup yes");
        _interrupter.Moments = [0, 2];

        Interrupt("Restore-EtcdCluster -BackupPath ./backups -ClusterName prod -Rollback", () => { });

        Assert.All(nodes.Hosts, nodes.RequireIntact);
        RequireAcknowledgedKeys();
    }

    [LabFact]
    public void An_interrupted_restore_of_the_last_member_resumes()
    {
        Build();
        Write();
        LoseData(_hosts[1], _hosts[2]);
        _interrupter.Moments = [0, 2];

        Interrupt("Restore-EtcdCluster -FromMember infra0 -SingleMember -ClusterName \"$(T)\"", () => { }, "ClusterHasQuorum");

        Assert.Equal(1, Voters());
        RequireEndState();
    }

    [LabFact]
    public void An_interrupted_rebuild_on_another_host_resumes()
    {
        using var home = new OpenSshHome();
        Build();
        Write();
        Folder.Succeed("T | Backup-EtcdCluster ./backups; Remove-Item ./etcd.yaml, ./etcd-staging -Recurse -Force");
        MemberData.LoseHost(Members);
        _interrupter.Moments = [0, 2];
        _interrupter.Input = "";

        Interrupt(
            $"Restore-EtcdCluster -BackupPath ./backups -ClusterName 'infra0,infra1,infra2' -Address infra2={_hosts[3].Address} "
                + $"-Destination . -ConfirmHost {string.Join(", ", Members.Select(host => host.Address))}",
            () => { }, "ClusterHasQuorum");

        Assert.Contains(_hosts[3].Address, Witness.Ctl("ctl member list"), StringComparison.Ordinal);
        RequireEndState();
    }

    [LabFact]
    public void An_interrupted_migration_and_its_undo_resume()
    {
        using var cluster = new StackedCluster(clusters.Reset());
        _interrupter.Folder = cluster.Folder.Copy("-copy");
        const string OneMember = "Move-EtcdCluster -NewMember infra2=10.0.0.8";
        Folder.Succeed($"T | {OneMember} -KeepOldMembers");

        Interrupt($"{OneMember} -Undo", Write);
        cluster.RequireApiServersUse(StackedCluster.Local);
        Assert.Equal(2, Voters());
        Interrupt(StackedCluster.Move, Write, "MigrationNotNeeded");

        cluster.RequireApiServersUse(StackedCluster.External);
        Assert.Equal(3, Voters());
        Assert.DoesNotContain("local", cluster.Configuration, StringComparison.Ordinal);
        Assert.All(cluster.Old, host => host.Root("if pgrep -x etcd; then exit 1; fi; test ! -e /var/lib/etcd/member"));
        RequireEndState();
    }

    [LabFact]
    public void An_interrupted_uninstall_resumes()
    {
        Build();

        Interrupt("Uninstall-EtcdCluster", () => { });

        Assert.All(
            Members,
            host => host.Root("if pgrep -x etcd; then exit 1; fi; test ! -e /var/lib/etcd/member && ls -d /var/lib/etcd.*/member"));
    }

    // The data has been replaced when the next phase starts, but the topology still describes the old cluster.
    [LabFact]
    [Integration]
    public void A_restore_that_is_killed_at_its_point_of_no_return_resumes()
    {
        Build();
        Write();
        LoseData(_hosts[1], _hosts[2]);
        _interrupter.KillAt = line => line.Phase == "update-topology";

        Interrupt("Restore-EtcdCluster -FromMember infra0 -ClusterName 'infra0,infra1,infra2'", () => { });

        RequireEndState();
    }

    [LabFact]
    [Integration]
    public async Task A_CA_rotation_that_is_killed_at_its_point_of_no_return_resumes()
    {
        _interrupter.KillAt = line => line.Phase == "delete-outgoing-key";

        await An_interrupted_CA_rotation_resumes();
    }

    // An upgrade cannot be undone once the last member runs the new minor version.
    [LabFact]
    [Integration]
    public async Task An_upgrade_that_is_killed_at_its_point_of_no_return_resumes()
    {
        _interrupter.Folder = OperatorFolder.Build(
            Path.Combine(clusters.Reset(), "operator"), imageTag: "3.4.23-0", kubernetesVersion: "v1.30.14", keyAlgorithm: "RSA-2048");
        int restarts = 0;
        _interrupter.KillAt = line => line.Text.EndsWith("waiting for etcd to become healthy", StringComparison.Ordinal) && ++restarts == 3;

        await InterruptAsync("Update-EtcdCluster -EtcdVersion 3.5.30", [0, 1, 2], minHealthy: 2);

        Assert.Equal(
            ["3.5.30", "3.5.30", "3.5.30"], Folder.Succeed("T | Test-EtcdClusterHealth").As<EtcdEndpointHealth>().Select(r => r.Version));
    }

    // The member has been removed when the next phase starts.
    [LabFact]
    [Integration]
    public async Task A_repair_that_is_killed_at_its_point_of_no_return_resumes()
    {
        Build();
        Write();
        LoseData(_hosts[2]);
        _interrupter.KillAt = line => line.Phase == "clear-host";

        await InterruptAsync("Repair-EtcdMember -Member infra2", [0, 1], minHealthy: 2);

        Assert.Equal(3, Voters());
    }

    public void Dispose() => _interrupter.Dispose();

    private static IReadOnlyList<LabHost> AllHosts() => LabEnvironment.IsUp ? LabEnvironment.Hosts(5) : [];

    private static void LoseData(params LabHost[] hosts) => Parallel.ForEach(hosts, host => host.Root(
        "rm /etc/kubernetes/manifests/etcd.yaml; while pgrep -x etcd; do sleep 0.1; done; rm -rf /var/lib/etcd/member"));

    private void Build(string imageTag = "$lab.ImageTag")
        => _interrupter.Folder =
            OperatorFolder.Build(Path.Combine(clusters.Reset(), "operator"), imageTag: imageTag, kubernetesVersion: "v1.31.14");

    // A certificate or key is either absent, or has the bytes of the staging folder's.
    private void RequireCompleteCertificates()
    {
        const string Hashes =
            "cd /etc/kubernetes 2>/dev/null && find pki -name '.*' -prune -o -type f -exec sha256sum {} + 2>/dev/null || true";
        foreach (string line in _hosts[0].Root(Hashes).Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            string staged = Path.Combine(Folder.Staging, line.EndsWith("/ca.key", StringComparison.Ordinal) ? "" : "infra0", line[66..]);
            Assert.Equal(Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(staged))), line[..64]);
        }
    }

    private int Voters() => Folder.Succeed("(T | Get-EtcdCluster -ThroughSsh -Timeout 30).Quorum").As<EtcdQuorum>().Single().Voters;

    private void Write()
    {
        _keys.Add($"acknowledged-{_keys.Count:000}");
        Witness.Ctl($"for try in $(seq 60); do ctl put {_keys[^1]} yes && exit 0; sleep 0.5; done; exit 1");
    }

    private void Interrupt(string command, Action beforeRun, string? finishedError = null)
        => _interrupter.Interrupt(command, beforeRun, finishedError);

    // The watched members must accept writes throughout.
    private async Task InterruptAsync(string command, int[] watched, int minHealthy, string? finishedError = null)
    {
        await using (ClusterWatch observer =
            await ClusterWatch.StartAsync([.. watched.Select(i => _hosts[i])], Path.GetDirectoryName(Folder.Path)!))
        {
            Interrupt(command, Write, finishedError);
            Assert.True(
                observer.Seen() is { FailedWrites: 0, MaxOnOneHost: 1 } seen && seen.MinHealthy >= minHealthy, observer.Seen().ToString());
        }

        RequireEndState();
    }

    private void RequireEndState()
    {
        RequireAcknowledgedKeys();
        Folder.RequireNoDrift();
    }

    private void RequireAcknowledgedKeys()
    {
        Assert.All(
            Folder.Succeed("T | Get-EtcdMember").As<EtcdMemberStatus>(),
            member => Assert.Equal((EtcdMemberState.Healthy, EtcdDataState.Consistent), (member.State, member.Consistency)));
        Assert.Equal(_keys, Witness.Ctl("ctl get acknowledged- --prefix --keys-only").Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }
}
