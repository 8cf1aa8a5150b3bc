using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>A CA's rotation, pass by pass and back, with a control plane whose part a member's host plays.</summary>
public sealed class AuthorityUndoTests(LabCluster cluster) : LabTest(cluster)
{
    private const string Authority = "/etc/kubernetes/pki/etcd/ca.crt";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private static string Update => "$topology | Update-EtcdCertificateAuthority -StagingPath $staging -Confirm:$false";

    [LabFact]
    [Soak]
    public async Task In_the_middle_of_a_rotation_everything_tells_the_truth_and_it_is_taken_back_without_a_failed_write()
    {
        using var staged = StagedTopologyFile.WithControlPlane(Cluster.Staging, Hosts[2]);
        string before = Hosts[0].Sha256(Authority);
        string key = Hosts[0].Sha256("/etc/kubernetes/pki/etcd/ca.key");
        using IDisposable server = Hosts[2].Plant(
            "cp /bin/sleep /root/kube-apiserver; systemd-run --unit=api-stand-in /root/kube-apiserver 3600", "systemctl stop api-stand-in; rm -f /root/kube-apiserver");
        await using ClusterWatch watch = await ClusterWatch.StartAsync(Hosts, Cluster.Staging);

        Assert.Equal(3, Run<EtcdAuthorityUpdate>(Update + " -Pass Trust", Patience).Count);
        ScriptResult refused = Run(Update, Patience);
        Assert.StartsWith("ApiServerNotRestarted,", Assert.Single(refused.Errors).FullyQualifiedErrorId, StringComparison.Ordinal);
        Hosts[2].Root("sleep 2; systemctl stop api-stand-in; systemd-run --unit=api-stand-in /root/kube-apiserver 3600");
        Assert.Equal(3, Run<EtcdAuthorityUpdate>(Update + " -Pass Leaves", Patience).Count);

        // Both CAs are trusted, which is told; nothing else is to be done, and nothing would undo it.
        ScriptResult compared = Run("$topology | Compare-EtcdCluster -StagingPath $staging").RequireNoErrors();
        Assert.Empty(compared.Output);
        Assert.Contains("the pass Leaves was begun last", Assert.Single(compared.Warnings), StringComparison.Ordinal);
        Assert.True(Assert.Single(Run<EtcdPlan>("$topology | Get-EtcdPlan -StagingPath $staging")).IsEmpty);
        EtcdFoundCertificate[] found = [.. Run<EtcdFoundCertificate>("$topology | Get-EtcdCertificate -StagingPath $staging")];
        Assert.All(found, row => Assert.Equal(row.Name == "etcd/ca" ? EtcdCertificateState.BundleLeftover : EtcdCertificateState.Ok, row.State));

        // Neither way is a CA dropped that a client may use whom nobody named.
        using (Faults.Client(Hosts[1], Hosts[0]))
        {
            foreach (string last in new[] { " -Pass Drop", " -Undo" })
            {
                Assert.StartsWith("ClientsUnknown,", Assert.Single(Run(Update + last, Patience).Errors).FullyQualifiedErrorId, StringComparison.Ordinal);
            }
        }

        Run<EtcdAuthorityUpdate>(Update + " -Undo", Patience);

        WatchReport seen = watch.Seen();
        Assert.True(seen is { MinHealthy: >= 2, FailedWrites: 0 }, seen.ToString());
        Assert.All(Hosts, host => Assert.Equal(before, host.Sha256(Authority)));
        Assert.Equal(key, Hosts[0].Sha256("/etc/kubernetes/pki/etcd/ca.key"));
        Assert.Empty(Run<EtcdDifference>("$topology | Compare-EtcdCluster -StagingPath $staging"));
    }
}
