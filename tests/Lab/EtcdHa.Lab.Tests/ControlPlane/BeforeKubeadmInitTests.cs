using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Lab.Tests.Runbooks;

namespace EtcdHa.Lab.Tests;

/// <summary>The cluster was built with the kubeadm guide, and the control plane host has no API server yet.</summary>
public sealed class BeforeKubeadmInitTests(OwnClusters clusters) : RunbookTest(clusters)
{
    private const string Test = "Test-EtcdExternalConfig ./etcd.yaml -KubeadmConfigPath ./kubeadm.yaml";

    // https://github.com/kubernetes/kubeadm/issues/719
    [LabFact]
    public void Endpoints_without_the_port_and_a_missing_client_key_are_found()
    {
        BuildByGuide();
        WriteConfig(port: "");
        ControlPlane.Root($"rm {Pki}/apiserver-etcd-client.key");
        Succeed($"Import-EtcdCluster ubuntu@{Members[0].Address} -Name prod | Export-EtcdTopology ./etcd.yaml");

        Assert.Equal(["WrongPort", "WrongPort", "WrongPort"], Rows().Select(row => $"{row.State}"));

        Succeed($"Import-EtcdCluster ./etcd.yaml -AddControlPlane ubuntu@{ControlPlane.Address}");
        EtcdExternalEndpoint[] rows = Rows();
        Assert.Equal(["Ok", "Invalid", "WrongPort", "WrongPort", "WrongPort"], rows.Select(row => $"{row.State}"));
        Assert.Contains("apiserver-etcd-client.key is missing", rows[1].Reason, StringComparison.Ordinal);

        WriteConfig(port: ":2379");
        Succeed("Copy-EtcdClientFiles ./etcd.yaml");
        Assert.Equal([true], Succeed(Test + " -Quiet").As<bool>());
        RequireControlPlaneAccess();
    }

    private EtcdExternalEndpoint[] Rows() => [.. Succeed(Test + " -ErrorAction Ignore").As<EtcdExternalEndpoint>()];

    private void WriteConfig(string port) => File.WriteAllText(Workstation.Folder + "/kubeadm.yaml", $"""
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: ClusterConfiguration
        etcd:
          external:
            endpoints: [{string.Join(", ", Members.Select(host => $"'https://{host.Address}{port}'"))}]
            caFile: {Pki}/etcd/ca.crt
            certFile: {Pki}/apiserver-etcd-client.crt
            keyFile: {Pki}/apiserver-etcd-client.key
        """);
}
