using EtcdHa.Lab.Tests.Lab;
using static EtcdHa.Lab.Tests.NextStartTests;

namespace EtcdHa.Lab.Tests;

/// <summary>The cases of <see cref="NextStartTests"/> that can be undone, on the shared cluster.</summary>
public sealed class NextStartRefusalTests(LabCluster cluster) : LabTest(cluster)
{
    [LabFact]
    public void No_command_restarts_a_member_that_would_force_a_new_cluster()
    {
        // The kubelet is paused, so that the manifest has the variable and the running member does not.
        const string Kubelet = "systemctl kill --kill-whom=main --signal";
        using IDisposable forced = Hosts[0].Inject(
            $"{Kubelet} STOP kubelet; cp -p {Manifest} /root/; "
                + $"sed -i 's/^    image: .*/    env:\\n    - name: ETCD_FORCE_NEW_CLUSTER\\n      value: \"1\"\\n&/' {Manifest}",
            $"{Start}; {Kubelet} CONT kubelet");
        string before = Hosts[0].Processes();

        Assert.Equal(EtcdQuorumVerdict.Deny, All<EtcdQuorumDecision>("Test-EtcdQuorum -Member infra0").Single().Verdict);
        Assert.Equal(EtcdClusterState.Degraded, All<EtcdClusterStatus>("Get-EtcdCluster -ThroughSsh -Timeout 30").Single().State);
        Assert.Equal(["ForceNewClusterSet"], Errors("Restart-EtcdMember -Member infra0 -Confirm:$false -AllowQuorumLoss"));
        Assert.Equal(["ForceNewClusterSet"], Errors("Stop-EtcdMember -Member infra0 -Confirm:$false"));
        Assert.Equal(before, Hosts[0].Processes());
    }

    [LabFact]
    public void An_unmounted_data_disk_is_not_treated_as_lost_data()
    {
        LabHost host = Hosts[2];
        using IDisposable disk = host.Inject(
            $"""
            {Stop}
            mv /var/lib/etcd /var/lib/etcd.disk
            mkdir -m 700 /var/lib/etcd
            echo '/var/lib/etcd.disk /var/lib/etcd none bind,nofail 0 0' >> /etc/fstab
            {Start}
            """,
            $"{Stop}; sed -i /etcd.disk/d /etc/fstab; umount -l /var/lib/etcd || :; rm -r /var/lib/etcd; "
                + $"mv /var/lib/etcd.disk /var/lib/etcd; {Start}");

        Assert.Equal("DataUnavailable", All<EtcdMemberStatus>($"Get-EtcdMember -Member {host.Name}").Single().State.ToString());
        EtcdAction stop = All<EtcdClusterStatus>("Get-EtcdCluster").Single().NextSteps[0];
        Assert.Equal("Stop-EtcdMember", stop.Cmdlet);
        Assert.Contains("how to mount the disk", stop.Afterwards, StringComparison.Ordinal);
        Assert.Contains(
            Run($"$topology | Test-EtcdHost -Member {host.Name} -StagingPath $staging").As<EtcdHostCheck>(),
            row => row is { Check: EtcdHostCheckKind.DataDirectory, Severity: EtcdCheckSeverity.Error });
        Assert.Equal(["DataDirectoryNotMounted"], Errors($"Repair-EtcdMember -Member {host.Name} -Confirm:$false"));
        Assert.Equal(["DataDirectoryNotMounted"], Errors("Install-EtcdCluster -Confirm:$false"));
        Assert.Equal(
            ["DataDirectoryNotMounted"],
            Errors($"Restore-EtcdCluster -FromMember infra0 -ClusterName '{Cluster.Topology}' -Confirm:$false"));

        host.Root($"{Stop}; mount /var/lib/etcd; {Start}");
        host.Settle();
        Assert.Empty(Errors("Install-EtcdCluster -Confirm:$false"));
    }

    private IReadOnlyList<T> All<T>(string command) => Run<T>($"$topology | {command} -StagingPath $staging");

    private string[] Errors(string command) => ErrorsOf(Run($"$topology | {command} -StagingPath $staging"));
}
