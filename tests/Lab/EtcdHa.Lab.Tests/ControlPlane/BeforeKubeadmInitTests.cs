using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Lab.Tests.Runbooks;
using EtcdHa.Tests.Engine;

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

    [LabFact]
    public void ReplaceCa_in_a_new_folder_does_not_take_the_running_cluster_s_CA_from_the_control_plane()
    {
        BuildByGuide();
        string members = string.Join(", ", Members.Select(host => $"{host.Name}={host.Address}"));
        Succeed($"New-EtcdTopology {members} -KubernetesVersion v1.36.3 -SshUser ubuntu | Export-EtcdTopology ./etcd.yaml");
        Succeed("New-EtcdKubeadmConfig ./etcd.yaml | New-EtcdCertificateSet");
        string before = ControlPlane.Sha256($"{Pki}/etcd/ca.crt");

        ScriptResult result = Workstation.Session.Run(
            $"Copy-EtcdClientFiles ./etcd.yaml ubuntu@{ControlPlane.Address} -ReplaceCa", OperatorFolder.Timeout);

        Assert.Equal(before, ControlPlane.Sha256($"{Pki}/etcd/ca.crt"));
        Assert.Contains("HostBelongsToOtherCluster", result.ErrorIds);

        Parallel.ForEach(Members, host => host.Root("/usr/lib/etcdha-lab/reset"));
        Succeed($"Copy-EtcdClientFiles ./etcd.yaml ubuntu@{ControlPlane.Address} -ReplaceCa");
        Assert.NotEqual(before, ControlPlane.Sha256($"{Pki}/etcd/ca.crt"));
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
