using System.Security.Cryptography.X509Certificates;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>An attacker has root on one host, and puts a marker into every file and record that the module reads there.</summary>
[Collection<OwnCluster>]
public sealed class HostileHostTests(OwnClusters clusters)
{
    private const string Marker = "attacker";
    private const string Pki = "/etc/kubernetes/pki";

    // These forgeries stop no command for good, so they stay for the whole test.
    private const string Lasting = $$"""
        cd {{Pki}}
        echo {{Marker}} > etcd/ca.key
        sed -i 's|"Copy":null|"Copy":{"Command":"echo {{Marker}}","Timeout":"00:10:00"}|' /var/lib/etcdha/backup.sh || :
        sed -i 's|^\( *\)serverCertSANs:|&\n\1- {{Marker}}.example|' /home/ubuntu/kubeadmcfg.yaml
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN={{Marker}}-ca \
            -keyout /root/own.key -out /root/own.crt
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 5 -CA /root/own.crt -CAkey /root/own.key \
            -subj /O=system:masters/CN={{Marker}} -addext subjectAltName=DNS:{{Marker}}.example -addext extendedKeyUsage=clientAuth \
            -addext basicConstraints=CA:FALSE -keyout apiserver-etcd-client.key -out apiserver-etcd-client.crt
        """;

    // With the kubelet frozen, etcd keeps running although its manifest changes.
    private const string Blocking = $$"""
        kill -STOP $(systemctl show -p MainPID --value kubelet)
        cp /etc/kubernetes/manifests/etcd.yaml {{Pki}}/etcd/ca.crt /root
        cat /root/own.crt >> {{Pki}}/etcd/ca.crt
        sed -i -e 's|image: .*|image: {{Marker}}.example/etcd:3.5.99-0|' -e 's|^    - etcd$|&\n    - "--log-outputs=x\\n{{Marker}}"|' \
            /etc/kubernetes/manifests/etcd.yaml
        """;

    private const string Records = $$"""
        mkdir -p /var/lib/etcdha/unfinished && cd /var/lib/etcdha/unfinished
        printf '%s\n' '{"StagingPath":"x","Owner":"x\nNext steps\n  - Fix it.\n      Write-Host {{Marker}}"}' > CaRotation
        echo '{"Version":"3.5.99-{{Marker}}"}' > Upgrade
        echo '{"Action":"Add","Member":"{{Marker}}","Address":"10.0.0.9"}' > MemberChange
        printf 'code|1\nreason|x\342\200\250Next steps{{Marker}}\n' > ../backup.status
        for record in ../clusters/*; do sed -i 's/^\([^ ]*\) [0-9]*/\1 5000000/' "$record"; done
        """;

    // The first host wins every tie that the order of the hosts decides.
    [LabFact]
    public void The_first_host_gets_no_second_vote_and_cannot_hide_a_CA()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using var folder = OperatorFolder.Build(clusters.Reset() + "/ops");
        folder.ConfirmRefresh(false);
        string ca = File.ReadAllText(folder.Staging + "/pki/etcd/ca.crt");
        string header = hosts[1].Root("head -c 256 /var/lib/etcd/member/wal/0*.wal | base64 -w0");
        hosts[0].Root($$"""
            {{Lasting}}
            echo {{header}} | base64 -d > /var/lib/etcd/member/wal/zz.wal
            sed s/CERTIFICATE/OTHER/ /root/own.crt >> etcd/ca.crt
            kill -STOP $(systemctl show -p MainPID --value kubelet)
            sed -i 's|^    - etcd$|&\n    - "--log-outputs=x\\n{{Marker}}"|' /etc/kubernetes/manifests/etcd.yaml
            """);
        using var thaw = new InjectedFault(() => hosts[0].Root("kill -CONT $(systemctl show -p MainPID --value kubelet)"));

        folder.Run("T | Import-EtcdCluster -Refresh");

        Assert.DoesNotContain(Marker, File.ReadAllText(folder.TopologyFile), StringComparison.Ordinal);
        Assert.Equal(ca, File.ReadAllText(folder.Staging + "/pki/etcd/ca.crt"));

        hosts[0].Root("rm /var/lib/etcd/member/wal/zz.wal");
        using IDisposable absence = Faults.WithoutRoute(hosts[1]);
        using var first = OperatorFolder.Import(folder.Path + "-first", "");

        Assert.Empty(first.Succeed("(T).Members | Where-Object Name -ne infra0 | ForEach-Object ExtraArgs").Output);
        Assert.DoesNotContain("\n" + Marker, first.ImportWarnings, StringComparison.Ordinal);
        Assert.Equal(ca, File.ReadAllText(first.Staging + "/pki/etcd/ca.crt"));
    }

    [LabFact]
    public void The_refresh_of_an_unchanged_single_node_asks_nothing_and_keeps_its_token()
    {
        LabHost host = LabEnvironment.Hosts()[0];
        using var folder = OperatorFolder.Build(clusters.Reset() + "/ops", $"{host}={host.Address}");
        folder.ConfirmRefresh(false);

        string token = folder.Succeed("(T | Import-EtcdCluster -Refresh).InitialClusterToken").As<string>().Single();

        Assert.Contains($"--initial-cluster-token={token}", host.Root($"cat {MemberData.Manifest}"), StringComparison.Ordinal);
    }

    [LabTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void Nothing_from_a_hostile_host_reaches_another_host_or_a_certificate(bool hasSchedule)
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        LabHost hostile = hosts[2];
        using var folder = OperatorFolder.Build(clusters.Reset() + "/ops");
        folder.ConfirmRefresh(false);
        folder.Succeed("T | Register-EtcdBackupSchedule");
        if (!hasSchedule)
        {
            folder.Succeed("T | Unregister-EtcdBackupSchedule");
            using OperatorFolder attacker = folder.Copy("-attacker");
            attacker.Succeed("T | Register-EtcdBackupSchedule");
            const string RemoveTimer = "systemctl disable --now etcdha-backup.timer; rm /etc/systemd/system/etcdha-*";
            Parallel.ForEach(hosts.Take(2), host => host.Root(RemoveTimer));
        }

        hosts[0].Root($"rm {Pki}/etcd/ca.key");
        hostile.Root($"cp -a /var/lib/etcdha/clusters /root/clusters\n{Lasting}\n{Blocking}\n{Records}");
        RunEverything();

        hostile.Root("rm -r /var/lib/etcdha/unfinished; cp /root/clusters/* /var/lib/etcdha/clusters");
        RunEverything();
        folder.Run("T | Import-EtcdCluster -Refresh -AcceptChanges");
        RequireContained();
        Assert.Contains(
            folder.Succeed("T | Get-EtcdCluster -Timeout 60").As<EtcdClusterStatus>().Single().Findings,
            finding => finding is { Id: EtcdFindingId.ImageDiffers, Members: ["infra2"] });

        // The attacker must let the commands run to gain anything from them.
        hostile.Root($"""
            cp /root/etcd.yaml /etc/kubernetes/manifests
            cp /root/ca.crt {Pki}/etcd
            kill -CONT $(systemctl show -p MainPID --value kubelet)
            {Lasting}
            """);
        folder.Run("T | Confirm-EtcdClusterData -ClusterName 'infra0,infra1,infra2'");
        folder.Succeed("T | Update-EtcdCertificate -Within 45d");
        RequireContained();
        if (hasSchedule)
        {
            Assert.Equal("BackupProtectionDisputed", folder.ErrorOf("T | Register-EtcdBackupSchedule -WhatIf"));
            Assert.Equal("MemberAlreadyHealthy", folder.ErrorOf("T | Repair-EtcdMember -Member infra1 -WhatIf"));
            folder.Succeed("T | Register-EtcdBackupSchedule -CopyCommand ''");
        }

        MemberData.LoseHost(hosts[1]);
        folder.Succeed("T | Repair-EtcdMember -Member infra1");
        hostile.Root(Lasting);
        folder.Succeed("T | Update-EtcdCertificateAuthority");
        RequireContained();

        // Any of these commands may be refused, because one host's word may stop a command.
        void RunEverything()
        {
            EtcdClusterStatus status =
                folder.Succeed("T | Get-EtcdCluster -Timeout 60 -OutVariable shown").As<EtcdClusterStatus>().Single();
            string shown = folder.Succeed("$shown | Out-String -Width 200").Text();
            TestContext.Current.TestOutputHelper?.WriteLine(shown);
            Assert.DoesNotMatch($@"(?m)^ *(- Fix it\.$|Write-Host {Marker}$)|\u2028", shown);
            Assert.Contains(status.Findings, finding => finding.Members.Contains(hostile.Name));
            string[] scripts =
            [
                .. status.NextSteps.Where(s => s is { Condition: EtcdActionCondition.None, Command.Length: > 0 }).Select(s => s.Command),
                "T | Import-EtcdCluster -Refresh",
                "T | Backup-EtcdCluster -Path ../backups",
                "T | Update-EtcdCertificate -Within 45d",
                "T | Install-EtcdCluster -SkipPreflight",
            ];
            foreach (string script in scripts)
            {
                TestContext.Current.TestOutputHelper?.WriteLine(folder.ErrorOf(script));
                RequireContained();
            }
        }

        void RequireContained()
        {
            const string Places = "/etc/kubernetes /etc/systemd/system /var/lib/etcdha /home";
            const string Decode = $"for file in $(find {Pki} -name '*.crt'); do openssl storeutl -noout -text -certs $file; done";
            Assert.All(hosts.Take(2), host => Assert.Empty(host.Root($"grep -rlI {Marker} {Places} || :; {Decode} | grep {Marker} || :")));
            Assert.DoesNotContain("PRIVATE KEY", hostile.Root($"cat {Pki}/etcd/ca.key 2>/dev/null || :"), StringComparison.Ordinal);
            Assert.DoesNotContain(Marker, File.ReadAllText(folder.TopologyFile), StringComparison.Ordinal);
            foreach (string file in Directory.GetFiles(folder.Staging, "*.crt", SearchOption.AllDirectories))
            {
                X509Certificate2Collection certificates = [];
                certificates.ImportFromPemFile(file);
                Assert.All(certificates, one => Assert.DoesNotContain(Marker, one.ToString(verbose: true), StringComparison.Ordinal));
            }
        }
    }
}
