using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Outages;

/// <summary>Two API servers have different encryption keys under the same name (kubernetes/kubernetes#66844).</summary>
public sealed class EncryptionKeyTests
{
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
