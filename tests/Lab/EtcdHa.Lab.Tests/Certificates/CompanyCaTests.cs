using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>The CA is a subordinate CA of a company, and arrives in one file with the company's root.</summary>
[Collection<OwnCluster>]
public sealed class CompanyCaTests(OwnClusters clusters)
{
    private const string Pki = "/etc/kubernetes/pki/etcd";

    [LabFact]
    [Integration]
    public void A_cluster_works_with_the_subordinate_CA_alone_and_rejects_another_certificate_of_the_company()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using var folder = OperatorFolder.Create(clusters.Reset());
        var company = new CompanyPki(folder.Path);

        ScriptResult import = folder.Succeed("T | Import-EtcdCertificateAuthority ./chain.crt ./etcd-ca.key");
        folder.Succeed("T | Install-EtcdCluster -SkipPreflight");

        Assert.All(hosts, host => Assert.False(company.CanLaptopWrite(host)));
        Wording.Mentions(string.Join('\n', import.Warnings), "CN=Corp Root", "CN=Corp etcd CA", "full access");

        // The status prints curl commands with these options.
        hosts[0].Root($$"""
            curl -fsS --cacert {{Pki}}/ca.crt --cert {{Pki}}/peer.crt --key {{Pki}}/peer.key -d '{"key":"L3JlZ2lzdHJ5L3g="}' \
                https://{{hosts[0].Address}}:2379/v3/kv/deleterange
            """);

        // The command runs the timer's service once.
        EtcdBackupSchedule schedule = folder.Succeed("T | Register-EtcdBackupSchedule").As<EtcdBackupSchedule>().Single();
        Assert.Equal(EtcdBackupScheduleState.Ok, schedule.State);
        Assert.NotNull(schedule.LastBackup);

        using var colleague = OperatorFolder.Import(folder.Path + "-colleague", "");
        Wording.Mentions(colleague.ImportWarnings, "CN=Corp etcd CA", "full access");
    }

    [LabFact]
    public void A_nightly_renewal_fails_while_due_certificates_wait_for_the_signature_of_the_CA()
    {
        using var folder = OperatorFolder.Build(clusters.Reset());
        File.Delete(folder.Staging + "/pki/etcd/ca.key");
        folder.Succeed("T | New-EtcdCertificateRequest -Reissue");
        folder.Succeed("T | Update-EtcdCertificate -Within 30d");

        Assert.Equal("RenewalAwaitsSignature", folder.ErrorOf("T | Update-EtcdCertificate -Within 400d"));

        Assert.NotEmpty(Directory.GetFiles(folder.Staging, "*.csr", SearchOption.AllDirectories));
    }

    [LabFact]
    public void The_first_host_gets_the_CA_key_even_if_another_member_is_copied_and_started_first()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        using var folder = OperatorFolder.Create(clusters.Reset());
        folder.Succeed("T | Install-EtcdKubeletService | New-EtcdKubeadmConfig | New-EtcdCertificateSet");

        folder.Succeed($"T | Copy-EtcdMemberFiles -Member {hosts[1].Name} | Install-EtcdStaticPod");
        folder.Succeed($"T | Copy-EtcdMemberFiles -Member {hosts[0].Name}, {hosts[2].Name}");

        Assert.Equal([true, false, false], hosts.Select(host => host.TryRoot($"test -f {Pki}/ca.key").ExitCode == 0));
    }

    [LabFact]
    public void A_chain_that_was_staged_by_hand_is_refused_and_a_rotation_removes_one_that_a_cluster_has()
    {
        using var folder = OperatorFolder.Create(clusters.Reset());
        var company = new CompanyPki(folder.Path);
        company.StageChain();

        Wording.Mentions(folder.Run("T | Install-EtcdCluster -SkipPreflight").Errors[0], "CN=Corp Root", "full access");
        company.StageCa();
        folder.Succeed("T | Install-EtcdCluster -SkipPreflight");
        company.TrustRoot(LabEnvironment.Hosts());
        folder.Succeed("T | Restart-EtcdMember");
        Assert.All(LabEnvironment.Hosts(), host => Assert.True(company.CanLaptopWrite(host)));

        folder.Succeed("T | Update-EtcdCertificateAuthority");

        Assert.All(LabEnvironment.Hosts(), host => Assert.False(company.CanLaptopWrite(host)));
    }
}
