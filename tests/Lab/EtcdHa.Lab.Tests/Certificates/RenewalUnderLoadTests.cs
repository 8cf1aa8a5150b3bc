using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>The effect of a renewal on writes. The test output shows the slowest write before and during the renewal.</summary>
[Collection<OwnCluster>]
public sealed class RenewalUnderLoadTests(OwnClusters clusters)
{
    [LabTheory]
    [InlineData(3)]
    [InlineData(5)]
    public async Task Renewing_all_certificates_and_changing_their_algorithm_fails_no_write(int members)
    {
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts(members);
        string staging = clusters.Reset();
        EtcdTopology topology = GuideRun.Run(hosts, staging).Topology;
        using var session = new LabSession();
        session.Set("topology", topology);

        foreach ((string how, string algorithm) in new[] { ("", "id-ecPublicKey"), (" -EncryptionAlgorithm RSA-2048", "rsaEncryption") })
        {
            await using ClusterWatch observer = await ClusterWatch.StartAsync(hosts, staging);
            await observer.MeasureBaselineAsync();
            string command = $"$topology | Update-EtcdCertificate{how} -StagingPath '{staging}'";
            EtcdCertificateRenewal[] rows =
                [.. session.Run(command, TimeSpan.FromMinutes(5)).RequireNoErrors().As<EtcdCertificateRenewal>()];
            WatchReport seen = observer.Seen();
            TestContext.Current.TestOutputHelper?.WriteLine($"Update-EtcdCertificate{how}: {seen}");

            Assert.Equal((4 * members, 2 * members), (rows.Length, rows.Count(r => r.ServedSerialNumber == r.SerialNumber)));
            Assert.All(hosts, host => host.Root($"openssl x509 -noout -text -in /etc/kubernetes/pki/etcd/peer.crt | grep {algorithm}"));
            Assert.True(seen.MinHealthy == members && seen.FailedWrites == 0, seen.ToString());
        }

        Etcdctl.RequireSameData(hosts[0], topology);
    }
}
