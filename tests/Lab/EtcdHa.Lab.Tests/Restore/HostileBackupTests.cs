using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Lab.Tests.Runbooks;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests.Restore;

/// <summary>An attacker has one etcd host, whose key the operator knows, and can write to the storage of the backups.</summary>
public sealed class HostileBackupTests(OwnClusters clusters) : RunbookTest(clusters)
{
    private const string Drill = "New-EtcdDrillCluster -BackupPath ./offsite -ClusterName prod -Name drill";
    private const string Listener = "http://0.0.0.0:2381";

    private LabHost Attacker => Members[1];

    private string Shown => string.Join('\n', Workstation.Session.HostLines);

    [LabFact, Integration]
    public void A_backup_chooses_no_local_file_no_login_and_no_setting_that_the_plan_omits()
    {
        Succeed($"""
            New-EtcdTopology infra0={Members[0].Address} -Name prod -SshUser ubuntu -KubernetesVersion v1.33.13 `
                -EncryptionAlgorithm ECDSA-P256 -ImageTag 3.5.30-0 | Export-EtcdTopology ./etcd.yaml
            Install-EtcdCluster ./etcd.yaml -SkipPreflight -Confirm:$false
            Backup-EtcdCluster ./etcd.yaml ./offsite
            """);
        Assert.Contains("/*-????-??-??T??????Z-r*", File.ReadAllLines(Workstation.Folder + "/offsite/.gitignore"));
        Tamper(Assert.Single(Directory.GetDirectories(Workstation.Folder + "/offsite")));
        string rollback = "Restore-EtcdCluster -BackupPath ./offsite -ClusterName prod -Rollback -Destination ./new "
            + "-CaKeyPath ./etcd-staging/pki/etcd/ca.key";

        // The attacker's host resolves the name of the second jump host, which is a shell command.
        Attacker.Root($"cp /etc/hosts /run/hosts; echo '{Attacker.Address} id>~/marker;' >> /etc/hosts");
        try
        {
            int logins = Logins();
            ScriptResult preview = Workstation.Session.Run($"{Drill} -Address infra0={Spare.Address} -WhatIf");
            Assert.False(File.Exists(Workstation.Home + "/.bashrc"));
            preview.RequireNoErrors();
            Assert.Contains(Listener, Shown, StringComparison.Ordinal);

            Succeed($"{rollback} -WhatIf");
            Assert.Contains($"control plane: SSH to {Attacker.Address}", Shown, StringComparison.Ordinal);
            Assert.Contains("CN=attacker", Shown, StringComparison.Ordinal);
            Assert.Equal(
                ["RestoreHostsUnconfirmed"],
                Workstation.Session.Run($"{rollback} -ConfirmHost {Members[0].Address} -Confirm:$false").ErrorIds);

            Succeed($"{Drill} -Address infra0={Spare.Address} -Confirm:$false");
            Assert.Equal(logins, Logins());
        }
        finally
        {
            Attacker.Root("cat /run/hosts > /etc/hosts");
        }

        Assert.False(File.Exists(Workstation.Home + "/.bashrc"));
        Assert.DoesNotContain("jumpHost", File.ReadAllText(Workstation.Folder + "/drill/etcd.yaml"), StringComparison.Ordinal);
    }

    private int Logins() => Attacker.Root("journalctl --sync; journalctl --no-pager -q -t sshd -t sshd-session")
        .Split('\n').Count(line => line.Contains("Accepted", StringComparison.Ordinal));

    private void Tamper(string folder)
    {
        string topology = File.ReadAllText(folder + "/topology.yaml");
        File.WriteAllText(folder + "/topology.yaml", topology.Replace("ssh:\n", $$"""
            extraArgs: {listen-metrics-urls: "{{Listener}}"}
            controlPlane: [{{Attacker.Address}}]
            ssh:
              jumpHost:
              - ubuntu@{{Attacker.Address}}
              - { host: "id>~/marker;", user: ubuntu, configFile: none, hostKeyPolicy: AcceptNew, knownHostsFile: [~/.bashrc] }

            """, StringComparison.Ordinal));

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=attacker", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        using X509Certificate2 ca = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddYears(1));
        File.AppendAllText(folder + "/ca.crt", ca.ExportCertificatePem() + "\n");
    }
}
