using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Outages;

/// <summary>The encryption keys of real API servers do not fit the data.</summary>
public sealed class EncryptionKeyTests
{
    [LabFact]
    public void No_command_restarts_an_API_server_that_alone_has_the_key_of_a_Secret()
    {
        const string Restart = "T | Update-EtcdExternalConfig -Restart";
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(2);
        LabHost controlPlane = hosts[1];
        using var lab = RealLab.Start();
        using var folder = OperatorFolder.Build(lab.Folder, $"{hosts[0].Name}={hosts[0].Address}");
        RealKubernetesTests.InitControlPlane(folder, controlPlane);
        controlPlane.EncryptSecrets(("key1", 1));
        controlPlane.Kubectl("create secret generic db-password --from-literal=password=hunter2");
        string process = controlPlane.ApiServerProcess();
        controlPlane.Root("sleep 2; sed -i s/key1/key2/ /etc/kubernetes/pki/*.yaml");

        Assert.Equal("ApiServerHoldsEncryptionKey", folder.ErrorOf(Restart));
        Assert.Equal("ApiServerHoldsEncryptionKey", folder.ErrorOf("T | Update-EtcdCertificateAuthority -AllowQuorumLoss"));
        EtcdClusterStatus status = folder.Succeed("Get-EtcdCluster ./etcd.yaml").As<EtcdClusterStatus>().Single();
        Assert.Equal(EtcdFindingId.EncryptionKeyOnlyInMemory, status.Findings[0].Id);
        Assert.Equal(process, controlPlane.ApiServerProcess());
        folder.Succeed($"{Restart} -AllowMissingEncryptionKey -WhatIf");

        // A newer file that has the key is no obstacle.
        controlPlane.Root("sed -i s/key2/key1/ /etc/kubernetes/pki/*.yaml");
        folder.Succeed(Restart);
        Assert.NotEqual(process, controlPlane.ApiServerProcess());
        controlPlane.Kubectl("get secret db-password");
    }

    // Two API servers have different keys under the same name (kubernetes/kubernetes#66844).
    [LabFact]
    public void The_status_names_a_Secret_that_only_one_API_server_reads_within_its_default_timeout()
    {
        IReadOnlyList<LabHost> nodes = LabEnvironment.Hosts(2);
        using var lab = RealLab.Start();
        nodes[0].KubeadmInitStacked();
        nodes[1].KubeadmJoin(nodes[0]);
        nodes[0].EncryptSecrets(("key1", 1));
        nodes[1].EncryptSecrets(("key1", 2));
        nodes[0].Kubectl("create secret generic db-password --from-literal=password=hunter2");
        foreach (int number in Enumerable.Range(1, 6))
        {
            nodes[number % 2].Kubectl($"create secret generic other-{number}");
        }

        using OperatorFolder folder = new KubernetesOperator(lab.Folder, nodes[0]).Import();

        EtcdClusterStatus status = folder.Succeed("($shown = Get-EtcdCluster ./etcd.yaml)").As<EtcdClusterStatus>().Single();
        string text = folder.Succeed("$shown | Out-String -Width 200").Text();
        TestContext.Current.TestOutputHelper?.WriteLine(text);

        Assert.Contains(status.Findings, finding => finding.Id == EtcdFindingId.ObjectsUnreadable);
        Assert.Contains("/registry/secrets/default/", text, StringComparison.Ordinal);
        Assert.DoesNotContain("deleterange", text, StringComparison.Ordinal);
    }
}
