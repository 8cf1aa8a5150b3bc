using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>The lab's etcd accepts negative serial numbers, as the official builds did before Go 1.23.</summary>
public sealed class UnsupportedCertificateTests(LabCluster cluster) : LabTest(cluster)
{
    private const string Pki = "/etc/kubernetes/pki";

    [LabFact]
    public void A_cluster_with_negative_serial_numbers_is_imported_restored_and_repaired_but_not_upgraded_until_its_CA_is_rotated()
    {
        // This records the cluster's UID on the hosts. Without a record, the import would derive another UID from the changed CA.
        Run($"$topology | Update-EtcdCertificate -StagingPath $staging -Member {Hosts[0].Name} -Name etcd/server").RequireNoErrors();
        string ca = InStaging("openssl x509 -in pki/etcd/ca.crt -key pki/etcd/ca.key -set_serial -5 -preserve_dates");
        foreach (LabHost host in Hosts)
        {
            host.Write($"{Pki}/etcd/ca.crt", ca);
            foreach (string leaf in (string[])["etcd/server", "etcd/peer", "etcd/healthcheck-client", "apiserver-etcd-client"])
            {
                host.Write($"{Pki}/{leaf}.crt", Negative(host, leaf));
            }
        }

        Session.Set("folder", Path.Combine(Cluster.Folder, "imported"));
        ScriptResult import = Run("$imported = $topology | Import-EtcdCluster -StagingPath $folder -IncludeCaKey").RequireNoErrors();
        Assert.Contains(import.Warnings, warning => warning.Contains("negative serial number", StringComparison.Ordinal));
        Assert.Equal([false, false], ArePassed());
        Run(On($"Backup-EtcdCluster -Path {Cluster.Folder}/negative")).RequireNoErrors();
        string restore = $"Restore-EtcdCluster -BackupPath {Cluster.Folder}/negative -Rollback -ClusterName 'infra0,infra1,infra2'";
        Run(On(restore + " -Confirm:$false"), TimeSpan.FromMinutes(4)).RequireNoErrors();
        Run(On($"Stop-EtcdMember -Member {Hosts[2].Name} -Confirm:$false")).RequireNoErrors();
        Run(On($"Repair-EtcdMember -Member {Hosts[2].Name} -Confirm:$false"), TimeSpan.FromMinutes(4)).RequireNoErrors();
        ScriptResult upgrade = Run(On("Update-EtcdCluster -EtcdVersion 3.5.99 -WhatIf"));
        Assert.Equal(["UpgradeRefused"], upgrade.ErrorIds);
        Assert.Contains("etcd/ca: current etcd versions do not support a negative", $"{upgrade.Errors[0]}", StringComparison.Ordinal);
        Assert.Equal("Update-EtcdCertificateAuthority", Advised());

        Assert.Equal(4, Run<EtcdCertificateRenewal>(On($"Update-EtcdCertificate -Within 1d -Member {Hosts[0].Name}")).Count);
        Run(On("Update-EtcdCertificateAuthority -Confirm:$false"), TimeSpan.FromMinutes(5)).RequireNoErrors();

        Assert.Equal([true, true], ArePassed());
        Run("$topology | Import-EtcdCluster -Refresh -StagingPath $staging -IncludeCaKey -Confirm:$false").RequireNoErrors();

        // The refresh has deleted the members' keys, which other tests expect in the staging folder.
        Run("$topology | New-EtcdCertificateSet -StagingPath $staging -Reissue -Confirm:$false").RequireNoErrors();
        Run("$topology | Update-EtcdCertificate -StagingPath $staging").RequireNoErrors();
        RequireHealthy();
    }

    [LabFact]
    public void An_API_server_certificate_with_a_negative_serial_number_prevents_an_upgrade_until_it_is_renewed()
    {
        const string Folder = "/etc/control-plane/pki";
        const string Upgrade = "$topology | Update-EtcdCluster -EtcdVersion 3.5.99 -WhatIf -StagingPath $staging";
        const string Problem = "apiserver-etcd-client: current etcd versions do not support a negative";
        LabHost controlPlane = LabEnvironment.Hosts(4)[3];
        using var staged = new StagedTopologyFile(Cluster.Staging);
        using IDisposable removed = controlPlane.Inject("true", "rm -rf /etc/control-plane");
        Run($"$topology | Copy-EtcdClientFiles ubuntu@{controlPlane.Address} -StagingPath $staging -CertificatesDir {Folder}")
            .RequireNoErrors();
        controlPlane.Write($"{Folder}/apiserver-etcd-client.crt", Negative(Hosts[0], "apiserver-etcd-client"));

        Assert.Contains(Problem, string.Concat(Run(Upgrade).Errors), StringComparison.Ordinal);
        Run("$topology | Update-EtcdCertificate -StagingPath $staging -Name apiserver-etcd-client").RequireNoErrors();
        Assert.DoesNotContain(Problem, string.Concat(Run(Upgrade).Errors), StringComparison.Ordinal);
    }

    // The certificate lacks the extended key usage clientAuth.
    [LabFact]
    public void A_client_certificate_that_all_members_refuse_is_diagnosed_and_renewed()
    {
        string client = $"{Cluster.Staging}/{Hosts[0].Name}/pki/etcd/healthcheck-client.crt";
        string extensions = Path.Combine(Cluster.Folder, "extensions");
        File.WriteAllText(extensions, "extendedKeyUsage=serverAuth");
        File.WriteAllText(client, Negative(Hosts[0], "etcd/healthcheck-client", $"-extfile {extensions}"));

        EtcdClusterStatus status = Assert.Single(Run("$topology | Get-EtcdCluster -StagingPath $staging").As<EtcdClusterStatus>());

        Assert.Contains(status.Findings, f => f.Evidence.Contains("refuse this computer's client certificate", StringComparison.Ordinal));
        Run(Assert.Single(status.NextSteps).Command!).RequireNoErrors();
        RequireHealthy();
    }

    private static string On(string command) => $"$imported | {command} -StagingPath $folder";

    private bool[] ArePassed() => [.. Run<bool>(On("Get-EtcdCertificate -Quiet")), .. Run(On("Test-EtcdMemberFiles -Quiet")).As<bool>()];

    private string Advised() => Assert.Single(Run<EtcdClusterStatus>(On("Get-EtcdCluster"))).Findings
        .Single(f => f.Id == EtcdFindingId.CertificateInvalid).Actions.Single().Cmdlet;

    // Returns a staged leaf certificate, signed again with a negative serial number.
    private string Negative(LabHost host, string leaf, string options = "-copy_extensions copy") => InStaging(
        $"openssl x509 -x509toreq -in {host.Name}/pki/{leaf}.crt -key {host.Name}/pki/{leaf}.key -copy_extensions copy "
        + $"| openssl x509 -req -CA pki/etcd/ca.crt -CAkey pki/etcd/ca.key -set_serial -5 -days 300 {options}");

    private string InStaging(string script)
        => LocalProgram.Run("sh", ["-c", $"cd {Cluster.Staging} && {script}"], null, TimeSpan.FromSeconds(30)).RequireSuccess().Output;
}
