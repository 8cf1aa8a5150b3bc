using System.Text.Json;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>Clusters that differ from the one in the kubeadm guide, each built with the guide's steps on clean hosts.</summary>
[Collection<OwnCluster>]
public sealed class ClusterVariantTests(OwnClusters clusters)
{
    // The Kubernetes version decides the manifest, the configuration and the certificates. The image must be one that the lab has.
    [LabTheory]
    [InlineData("v1.21.14", "3.4.23", "v1beta2", "RSA-2048", "path: /health")]
    [InlineData("v1.30.14", "3.5.16", "v1beta3", "RSA-2048", "path: /health?exclude=NOSPACE&serializable=true")]
    [InlineData("v1.32.13", "3.5.16", "v1beta4", "RSA-3072", "path: /livez")]
    [InlineData("v1.33.13", "3.5.16", "v1beta4", "ECDSA-P256", "path: /livez")]
    public void A_cluster_is_built_for_each_Kubernetes_version_and_key_algorithm(
        string kubernetes, string etcd, string api, string key, string probe)
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();

        GuideRun built = Build(
            hosts, $"-KubernetesVersion {kubernetes} -ImageTag {etcd}-0 -KubeadmApiVersion {api} -EncryptionAlgorithm {key}");

        RequireCluster(built, hosts, etcd);
        RequireOnHosts(hosts, built, api, key.StartsWith("RSA", StringComparison.Ordinal) ? "rsaEncryption" : "id-ecPublicKey", probe);
    }

    [LabFact]
    public void A_cluster_is_built_with_IPv6_addresses_and_custom_ports_and_folders()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts6();

        GuideRun built = Build(hosts, "-KubernetesVersion v1.32.13 -ImageTag 3.5.16-0 -EncryptionAlgorithm ECDSA-P256"
            + " -ClientPort 12379 -PeerPort 12380 -MetricsPort 12381 -DataDir /srv/etcd/data -CertificatesDir /srv/etcd/pki");

        RequireCluster(built, hosts, "3.5.16");
        RequireOnHosts(hosts, built, "v1beta4", "id-ecPublicKey", "port: 12381");
        Assert.Equal(hosts.Select(h => $"https://[{h.Address}]:12379"), built.Health.Select(h => h.Endpoint).Order());
        Assert.All(hosts, host =>
        {
            string listening = host.Root("ss -Hltn | awk '{ print $4 }' | sort");
            Assert.Contains($"[{host.Address}]:12379", listening, StringComparison.Ordinal);
            Assert.Contains($"[{host.Address}]:12380", listening, StringComparison.Ordinal);
            Assert.Contains("[::1]:12381", listening, StringComparison.Ordinal);
            Assert.DoesNotContain(":23", listening, StringComparison.Ordinal);
            host.Root("test -d /srv/etcd/data/member && test ! -e /var/lib/etcd && test ! -e /etc/kubernetes/pki");
        });
    }

    [LabTheory]
    [InlineData(1)]
    [InlineData(5)]
    public void A_cluster_of_one_or_five_members_is_built(int members)
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(members);

        GuideRun built = Build(hosts, "-KubernetesVersion v1.31.14 -ImageTag 3.5.16-0 -EncryptionAlgorithm ECDSA-P256");

        RequireCluster(built, hosts, "3.5.16");
    }

    // The topology lists three of five members. The quorum follows etcd's member list, so a removed member does not count.
    [LabFact]
    public void The_quorum_guard_counts_the_members_of_the_cluster_when_the_topology_lacks_some()
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(5);
        string staging = clusters.Reset();
        EtcdTopology all = GuideRun.Run(hosts, staging).Topology;
        using var session = new LabSession();
        session.Set("staging", staging);
        session.Set("topology", all with { Members = [.. all.Members.Take(3)] });
        string removed = session.Run(
            "($topology | Get-EtcdCluster -StagingPath $staging -ThroughSsh -Timeout 30).Quorum.Members "
            + "| Where-Object Name -EQ infra4 | ForEach-Object Id")
            .RequireNoErrors().Text();

        // etcd refuses to remove a member until its peers have been connected for 5 s.
        Thread.Sleep(TimeSpan.FromSeconds(6));
        Etcdctl.Run(hosts[0], all, $"https://{hosts[0].Address}:2379", "member remove " + removed);
        hosts[3].Root("mv /etc/kubernetes/manifests/etcd.yaml /root/; while pgrep -x etcd; do sleep 0.1; done");

        EtcdQuorum seen = session.Run("($topology | Get-EtcdCluster -StagingPath $staging -ThroughSsh -Timeout 30).Quorum")
            .RequireNoErrors().As<EtcdQuorum>().Single();
        Assert.Equal((4, 3, 3, 0), (seen.Voters, seen.Healthy, seen.Quorum, seen.FaultTolerance));
        foreach ((string command, string errorId) in (ReadOnlySpan<(string, string)>)
        [
            ("Restart-EtcdMember -HealthTimeout 2", "QuorumAtRisk"), ("Clear-EtcdHost", "RemovalBreaksQuorum"),
        ])
        {
            Assert.StartsWith(
                errorId + ",",
                session.Run($"$topology | {command} -Member infra0 -StagingPath $staging -Confirm:$false").Errors[0].FullyQualifiedErrorId,
                StringComparison.Ordinal);
        }
    }

    private GuideRun Build(IReadOnlyList<LabHost> hosts, string topology) => GuideRun.Run(hosts, clusters.Reset(), topology);

    // All members are healthy, in one cluster with one leader, and etcdctl on a host agrees.
    private static void RequireCluster(GuideRun built, IReadOnlyList<LabHost> hosts, string version)
    {
        Assert.Equal(hosts.Select(h => h.Name), built.Health.Select(h => h.Member!.Name).Order());
        Assert.All(built.Health, row => Assert.Equal((true, version), (row.Healthy, row.Version)));
        Assert.Single(built.Health, row => row.IsLeader == true);
        Assert.Single(built.Health.Select(row => row.ClusterId).Distinct());
        Assert.All(built.Checks, check => Assert.True(check.Passed));

        IReadOnlyList<JsonElement> theirs = Etcdctl.Json(hosts[^1], built.Topology, built.Health[0].Endpoint, "endpoint health --cluster");
        Assert.Equal(
            built.Health.Select(row => (row.Endpoint, row.Healthy)).Order(),
            theirs.Select(row => (row.GetProperty("endpoint").GetString()!, row.GetProperty("health").GetBoolean())).Order());
    }

    // The files match the requested version, and the manifest's probe succeeds.
    private static void RequireOnHosts(IReadOnlyList<LabHost> hosts, GuideRun built, string api, string keyAlgorithm, string manifestLine)
        => Assert.All(hosts, host =>
        {
            Assert.Contains($"kubeadm.k8s.io/{api}\"", host.Root("cat /home/ubuntu/kubeadmcfg.yaml"), StringComparison.Ordinal);
            Assert.Contains(
                $"Public Key Algorithm: {keyAlgorithm}\n",
                host.Root($"openssl x509 -noout -text -in {built.Topology.CertificatesDir}/etcd/server.crt"),
                StringComparison.Ordinal);
            Assert.Contains($" {manifestLine}\n", host.Root("cat /etc/kubernetes/manifests/etcd.yaml"), StringComparison.Ordinal);
            host.Root("podman healthcheck run etcd-etcd");
        });
}
