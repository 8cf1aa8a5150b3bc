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

        using IDisposable _ = Hosts[2].Inject("pkill -STOP -x etcd", "pkill -CONT -x etcd");
        object[] plugin = Run<object>($"$status = {Status} | Export-EtcdStatus -Format Nagios; \"$status\"; $status.ExitCode").ToArray();
        Assert.Contains($"AtRisk, 2 of 3 healthy: {Hosts[2].Name}: ", (string)plugin[0], StringComparison.Ordinal);
        Assert.Equal(1, plugin[1]);
    }

    // With an MTU problem, the TCP connection opens, but the TLS handshake hangs. Members without a quorum can look the same.
    [LabTheory]
    [InlineData("tcp dport 2379 ip length gt 100")]
    [InlineData("tcp dport 2379")]
    public void A_healthy_cluster_that_the_workstation_cannot_reach_directly_is_Ok_with_a_note(string dropped)
    {
        using IDisposable _ = Firewall.Drop(dropped);

        EtcdClusterStatus status = Assert.Single(Run<EtcdClusterStatus>(Status));

        Assert.Equal((EtcdClusterState.Ok, ""), (status.State, status.Reason));
        Assert.Contains(status.Findings, finding => finding.Id == EtcdFindingId.QueriedThroughSsh);
    }

    [LabFact]
    public void A_member_that_pauses_for_longer_than_its_first_limit_is_healthy()
    {
        Hosts[2].Root("pkill -STOP -x etcd; systemd-run --quiet --collect sh -c 'sleep 8; pkill -CONT -x etcd'");

        EtcdClusterStatus status = Assert.Single(Run<EtcdClusterStatus>(Status));

        Assert.Equal(3, status.Healthy);
    }

    [LabFact]
    public void Without_any_answer_the_expiry_and_the_healthy_members_are_left_out_of_the_metrics()
    {
        using IDisposable _ = Firewall.Drop("tcp dport { 22, 2379, 2380 }");

        EtcdClusterStatus status = Assert.Single(Run<EtcdClusterStatus>($"{Status} -OutVariable status"));
        string metrics = Run<string>("$status | Export-EtcdStatus -Format Prometheus").Single();

        Assert.Equal((EtcdClusterState.Unknown, null), (status.State, status.CertificateNotAfter));
        Assert.DoesNotMatch(@"etcdha_cluster_(certificate\w+|healthy|fault_tolerance)\{", metrics);
        Assert.Contains("-Timeout", status.NextSteps[0].Description, StringComparison.Ordinal);
    }

    [LabFact]
    public void The_status_recommends_replacing_a_dead_host_whose_member_has_an_unknown_state()
    {
        using IDisposable _ = Firewall.Drop($"ip daddr {Hosts[2].Address} tcp dport {{ 22, 2379, 2380 }}");

        string shown = Run<string>($"{Status} | Out-String -Width 300").Single();
        EtcdMemberStatus member = Run<EtcdMemberStatus>($"$topology | Get-EtcdMember -StagingPath $staging")[2];

        Assert.Matches($@"Repair-EtcdMember '[^']+/topology\.yaml'[\s`]+-Member {Hosts[2].Name}[\s`]+-Address <new host>", shown);
        Assert.Equal(EtcdMemberState.Unknown, member.State);
    }
}
