using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Lab.Tests.Runbooks;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>The hosts copy their scheduled backups with rclone to a real S3 server.</summary>
public sealed class BackupCopyTests(OwnClusters clusters) : RunbookTest(clusters)
{
    private const string Command = "rclone copy \"$BACKUP_DIR\" offsite:etcd-backups/prod --retries 1 --low-level-retries 1 -vv | cat";

    [LabFact]
    public void Copy_backups_to_S3()
    {
        using S3Server s3 = S3Server.Start();
        Install();
        CreateKey();
        using RunbookRun runbook = Open("offsite-backup.md");

        string output = runbook.RunUntil("the hosts have rclone and the credentials");
        s3.Prepare(Members);

        output += runbook.RunUntil("the secret key is no longer valid");
        Assert.Empty(Succeed("Compare-EtcdCluster ./etcd.yaml").Output);
        foreach (LabHost host in Members)
        {
            host.Root($"sed -i 's/SECRET_ACCESS_KEY=/&old/' {S3Server.CredentialsFile}");
        }

        LabHost leader = Leader();
        Assert.NotEqual(0, leader.TryRoot("systemctl start etcdha-backup").ExitCode);

        output += runbook.RunUntil("the credentials are corrected");
        EtcdBackupSchedule failing = Schedule();
        Assert.Equal((EtcdBackupScheduleState.CopyFailing, 1), (failing.State, failing.Hosts.Sum(h => h.PendingCopies)));
        EtcdClusterStatus status = Succeed("Get-EtcdCluster ./etcd.yaml").As<EtcdClusterStatus>().Single();
        EtcdFinding finding = Assert.Single(status.Findings, f => f.Id == EtcdFindingId.BackupNotCopied);
        Assert.Equal((EtcdClusterState.Degraded, leader.Name), (status.State, finding.Members.Single()));
        Assert.StartsWith("Register-EtcdBackupSchedule", finding.Actions[0].Command, StringComparison.Ordinal);
        foreach (LabHost host in Members)
        {
            host.Root($"sed -i 's/KEY=old/KEY=/' {S3Server.CredentialsFile}");
        }

        output += runbook.RunUntil("rclone downloads the backups");
        Assert.Equal((EtcdBackupScheduleState.Ok, 0), (Schedule().State, Schedule().Hosts.Sum(h => h.PendingCopies)));
        s3.Run($"rclone copy offsite:etcd-backups/prod {Workstation.Folder}/offsite");

        // The bucket has the first backup, the backup whose copy failed, and the backup of the retry. None of them is plaintext.
        Assert.Equal([".cms", ".cms", ".cms"], Directory.GetFiles(Workstation.Folder + "/offsite").Select(Path.GetExtension));
        Assert.Equal("", s3.Run($"grep -rlE 'original|{s3.Secret}' {Workstation.Folder}/offsite || :"));

        output += runbook.RunToEnd();
        Assert.Contains(
            "original",
            File.ReadAllText(Assert.Single(Directory.GetFiles(Workstation.Folder + "/offsite", "*.db"))),
            StringComparison.Ordinal);
        Assert.DoesNotContain(s3.Secret, output + leader.Root("journalctl --no-pager -q"), StringComparison.Ordinal);
        EtcdBackup backup = Succeed("Get-EtcdBackup ./offsite").As<EtcdBackup>().First();
        EtcdTopology topology = Topology("./etcd.yaml");
        EtcdTopology saved = Topology($"{backup.Path[..backup.Path.LastIndexOf(".db", StringComparison.Ordinal)]}.cluster/topology.yaml");
        Assert.Equal(
            (topology.ClusterId, topology.BackupSchedule, topology.Members, topology.ControlPlane),
            (saved.ClusterId, saved.BackupSchedule, saved.Members, saved.ControlPlane));
    }

    [LabFact]
    public void A_schedule_in_the_topology_is_installed_on_new_hosts_read_back_and_restored()
    {
        using S3Server s3 = S3Server.Start();
        CreateKey();
        Succeed($"New-EtcdTopology {string.Join(", ", Members.Select(h => $"{h.Name}={h.Address}"))} -Name prod -SshUser ubuntu "
            + "-KubernetesVersion v1.33.13 -EncryptionAlgorithm ECDSA-P256 -ImageTag 3.5.30-0 | Export-EtcdTopology ./etcd.yaml");
        File.AppendAllText(Workstation.TopologyFile, $"""
            backupSchedule:
              interval: 24h
              timeOfDay: 02:30
              keepDaily: 7
              copy:
                command: {Command}
                credentialsFile: {S3Server.CredentialsFile}
                encryptionCertificate: |
                  {File.ReadAllText(Workstation.Folder + "/backup.crt").Replace("\n", "\n      ", StringComparison.Ordinal).TrimEnd()}

            """);
        EtcdBackupScheduleSettings? desired = Topology("./etcd.yaml").BackupSchedule;
        RequireError("Install-EtcdCluster ./etcd.yaml -Confirm:$false", "BackupCopyToolMissing");
        Assert.All(Members, host => host.Root("! test -e /etc/kubernetes/manifests/etcd.yaml"));

        s3.Prepare([.. Members, Spare]);
        Succeed("Install-EtcdCluster ./etcd.yaml -Confirm:$false");
        RequireSettled();
        Assert.Equal(new TimeSpan(2, 30, 0), Schedule().NextRun?.TimeOfDay);
        Assert.NotNull(Schedule().LastCopy);

        // With -vv, rclone logs its configuration. The output must stay out of the journal.
        Assert.All(Members, host => Assert.DoesNotContain(s3.Secret, host.Root("journalctl --no-pager -q"), StringComparison.Ordinal));

        // A failure counts even if the command's pipeline ends with a program that succeeds.
        Leader().Root($"cp {S3Server.CredentialsFile} /run/good; sed -i 's/SECRET_ACCESS_KEY=/&old/' {S3Server.CredentialsFile}");
        Assert.NotEqual(0, Leader().TryRoot("systemctl start etcdha-backup").ExitCode);
        Leader().Root($"cp /run/good {S3Server.CredentialsFile}; systemctl start etcdha-backup");

        Spare.Root($"chmod 644 {S3Server.CredentialsFile}");
        RequireError($"Add-EtcdMember ./etcd.yaml infra3={Spare.Address} -Confirm:$false", "BackupCredentialsInvalid");
        Spare.Root($"chmod 600 {S3Server.CredentialsFile}");
        Succeed($"Add-EtcdMember ./etcd.yaml infra3={Spare.Address} -Confirm:$false");
        RequireSettled();
        Succeed("Remove-EtcdMember ./etcd.yaml -Member infra3 -Confirm:$false");
        RequireSettled();

        Assert.Equal(
            desired,
            Succeed($"Import-EtcdCluster ubuntu@{Members[0].Address} -StagingPath ./imported").As<EtcdTopology>().Single().BackupSchedule);
        File.WriteAllText(
            Workstation.TopologyFile,
            File.ReadAllText(Workstation.TopologyFile).Replace("keepDaily: 7", "keepDaily: 1", StringComparison.Ordinal));
        Succeed("Import-EtcdTopology ./etcd.yaml | Import-EtcdCluster -Refresh -Confirm:$false");
        Assert.Equal(desired, Topology("./etcd.yaml").BackupSchedule);
        RequireSettled();

        // All hosts are lost. A host without rclone does not prevent the restore.
        Members[0].Ctl("ctl put kept original --command-timeout=30s");
        Leader().Root("systemctl start etcdha-backup");
        s3.Run($"rclone copy offsite:etcd-backups/prod {Workstation.Folder}/offsite");
        LabEnvironment.Reset();
        Members[2].Root("rm /usr/local/bin/rclone");
        Succeed($"""
            $snapshot = Unprotect-EtcdSnapshot (Get-EtcdBackup ./offsite)[0].Path -KeyPath ./backup.key
            Remove-Item ./etcd.yaml, ./etcd-staging -Recurse -Force
            Restore-EtcdCluster -BackupPath $snapshot -ClusterName prod -Confirm:$false `
                -ConfirmHost {string.Join(", ", LabEnvironment.AllHosts().Select(host => host.Address))}
            """);
        RequireCluster(Members);
        Assert.Equal(["infra2"], Schedule().Hosts.Where(h => h.State == EtcdBackupScheduleState.CopyFailing).Select(h => h.Member.Name));
        s3.Prepare(Members[2]);
        Succeed("Register-EtcdBackupSchedule ./etcd.yaml");
        RequireSettled();
    }

    private void RequireSettled()
    {
        Assert.Empty(Succeed("Get-EtcdPlan ./etcd.yaml").As<EtcdPlan>().Single().Steps);
        Assert.Equal("", Schedule().Reason);
    }

    private void RequireError(string command, string id)
    {
        ScriptResult result = Succeed($"try {{ {command} -ErrorAction Stop | Out-Null }} catch {{ $_.FullyQualifiedErrorId }}");
        Assert.StartsWith(id + ",", Assert.Single(result.As<string>()), StringComparison.Ordinal);
    }

    private EtcdTopology Topology(string path) => Succeed($"Import-EtcdTopology {path}").As<EtcdTopology>().Single();

    private EtcdBackupSchedule Schedule() => Succeed("Get-EtcdBackupSchedule ./etcd.yaml").As<EtcdBackupSchedule>().Single();

    private LabHost Leader() => Members.Single(host => host.TryRoot("sh /var/lib/etcdha/backup.sh --is-leader").ExitCode == 0);

    private void CreateKey() => LocalProgram.Run(
        "openssl",
        [
            "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=etcd-backup", "-keyout", Workstation.Folder + "/backup.key",
            "-out", Workstation.Folder + "/backup.crt",
        ],
        null, TimeSpan.FromMinutes(1)).RequireSuccess();
}
