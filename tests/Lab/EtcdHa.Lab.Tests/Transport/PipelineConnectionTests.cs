using System.Globalization;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>Runs the guide's steps as one pipeline, and counts the logins in the hosts' sshd logs.</summary>
public sealed class PipelineConnectionTests(LabCluster cluster) : LabTest(cluster)
{
    [LabFact]
    public void All_guide_steps_in_one_pipeline_log_in_once_per_host_and_log_out_at_the_end()
    {
        int[] before = [.. Hosts.Select(Logins)];

        IReadOnlyList<EtcdEndpointHealth> rows = Run<EtcdEndpointHealth>("""
            $topology | Install-EtcdKubeletService | New-EtcdKubeadmConfig -StagingPath $staging | New-EtcdCertificateSet |
                Copy-EtcdMemberFiles | Install-EtcdStaticPod | Test-EtcdClusterHealth -ThroughSsh -Wait -ResponseTimeout 30
            """);

        Assert.Equal(3, rows.Count);
        Assert.All(rows, row => Assert.True(row.Healthy, row.Error));

        // Counting the logins is itself a login.
        Assert.All(Hosts.Zip(before), host => Assert.Equal(2, Logins(host.First) - host.Second));
        Assert.All(Hosts, host => Assert.Equal(
            "1",
            host.Root(
                "for i in 1 2 3 4 5; do n=$(ss -Htn state established '( sport = :22 )' | wc -l); "
                + "[ \"$n\" = 1 ] && break; sleep 1; done; echo \"$n\"")));
    }

    private static int Logins(LabHost host) =>
        int.Parse(
            host.WithNewLogins.Root("journalctl -q -o cat | grep -c '^Accepted publickey for ubuntu '"), CultureInfo.InvariantCulture);
}
