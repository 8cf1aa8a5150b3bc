using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Tests.Configuration.Topology;

/// <summary>The topology of a cluster that kubeadm or systemd manages.</summary>
public sealed class StackedTopologyTests
{
    private static readonly EtcdTopology TwoNodes = new()
    {
        KubernetesVersion = "v1.33.4",
        Members = [new("infra0", "10.0.0.6"), new("infra1", "10.0.0.7")],
        ControlPlane = [new EtcdSshTarget("10.0.0.6"), new EtcdSshTarget("10.0.0.7")],
    };

    [Theory]
    [InlineData(EtcdManager.Kubeadm, "10.0.0.6")]
    [InlineData(EtcdManager.EtcdHa, "10.0.0.6 10.0.0.7")]
    public void The_host_of_a_removed_member_leaves_the_control_plane_only_if_etcd_is_stacked(EtcdManager manager, string hosts)
    {
        EtcdTopology file = TwoNodes with { ManagedBy = manager };

        EtcdTopology changed = file.WithMemberOf(file with { Members = [file.Members[0]] }, file.Members[1]);

        Assert.Equal(hosts, string.Join(' ', changed.ControlPlaneHosts().Select(host => host.Host)));
    }

    [Theory]
    [InlineData(EtcdManager.EtcdHa, 2)]
    [InlineData(EtcdManager.Kubeadm, 0)]
    [InlineData(EtcdManager.Systemd, 0)]
    public void The_warnings_about_the_token_and_the_size_are_only_for_a_cluster_that_EtcdHa_manages(EtcdManager manager, int count)
    {
        ValidatedTopology validated = TopologyRules.Validate(TwoNodes with { ManagedBy = manager });

        Assert.Equal((count, count), (validated.Warnings.Count, validated.RepeatedWarnings.Count));
    }
}
