using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Cluster;

/// <summary>A Pod and a user without sudo pose as etcd and as an API server.</summary>
public sealed class HostileWorkloadTests(LabCluster cluster) : LabTest(cluster)
{
    // The stand-in kubelet runs only static pods, so the scope has the name that a real kubelet gives to the control group of a Pod.
    private const string InPod = "systemd-run --quiet --scope --slice=kubepods-besteffort-pod0b6c5a1e_7d0f_4c56_9a3e_2f1d8c7b6a59.slice";

    [LabFact]
    [Integration]
    public void A_Pod_and_a_user_neither_change_the_status_nor_block_a_restart()
    {
        string[] before = Findings();
        using IDisposable hostile = Hosts[1].Inject(
            $"""
            mkdir -p /srv/hostile; mkfifo /srv/hostile/fifo; cp /usr/bin/catatonit /srv/hostile/etcd
            {StartPod("hostile-fifo", "--config-file=/hostile/fifo")}
            {StartPod("hostile-flags", "--data-dir=/var/lib/etcd")}
            {HostileUser.Start}
            [ "$(pgrep -cx etcd)" -gt 200 ]
            """,
            $"podman rm --force --time 0 hostile-fifo hostile-flags; rm -r /srv/hostile; {HostileUser.Stop}");

        Assert.Equal(before, Findings());
        Run("$topology | Restart-EtcdMember -StagingPath $staging -Member infra1 -Confirm:$false").RequireNoErrors();
        Assert.Equal("2", Hosts[1].Root("pgrep -cf '^/hostile/etcd'"));
    }

    private string StartPod(string name, string flag)
        => $"{InPod} podman run -d --name {name} --network host --cap-drop all -v /srv/hostile:/hostile "
            + $"registry.k8s.io/etcd:{Cluster.Topology.ImageTag} /hostile/etcd -P -- {flag}";

    private string[] Findings()
        => [.. Run<EtcdFinding>("($topology | Get-EtcdCluster -StagingPath $staging -Detailed).Findings").Select(f => $"{f.Id}")];
}
