using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>A cluster's status as monitoring gets it.</summary>
public sealed class ClusterStatusTests(LabCluster cluster) : LabTest(cluster)
{
    private const string Status = "$topology | Get-EtcdCluster -StagingPath $staging";

    [LabFact]
    public void A_cluster_is_Ok_directly_and_through_SSH_and_at_risk_while_a_member_hangs()
    {
        EtcdClusterStatus direct = Assert.Single(Run<EtcdClusterStatus>(Status));
        EtcdClusterStatus through = Assert.Single(Run<EtcdClusterStatus>($"{Status} -ThroughSsh -Timeout 30"));

        Assert.Equal((EtcdClusterState.Ok, ""), (direct.State, direct.Reason));
        Assert.Equal((EtcdClusterState.Ok, ""), (through.State, through.Reason));
        Assert.Equal((direct.Leader, direct.CertificateNotAfter), (through.Leader, through.CertificateNotAfter));

        using IDisposable _ = Hosts[2].Plant("pkill -STOP -x etcd", "pkill -CONT -x etcd");
        object[] plugin = Run<object>($"$status = {Status} | Export-EtcdStatus -Format Nagios; \"$status\"; $status.ExitCode").ToArray();
        Assert.Contains($"AtRisk, 2 of 3 serve: one more loss stops the cluster; {Hosts[2].Name}: ", (string)plugin[0], StringComparison.Ordinal);
        Assert.Equal(1, plugin[1]);
    }
}
