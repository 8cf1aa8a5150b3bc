using EtcdHa.Core.Features.Restore;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Features.Restore;

public sealed class RestoreTopologyTests
{
    [Theory]
    [InlineData(EtcdManager.Kubeadm, "infra0=10.0.1.6 infra1=10.0.1.7 infra2=10.0.1.8", EtcdManager.EtcdHa)]
    [InlineData(EtcdManager.Systemd, "infra0=10.0.1.6 infra1=10.0.1.7 infra2=10.0.1.8", EtcdManager.EtcdHa)]
    [InlineData(EtcdManager.Kubeadm, "infra0=10.0.1.6 infra1=10.0.1.7", EtcdManager.Kubeadm)]
    [InlineData(EtcdManager.Systemd, "infra0=10.0.1.6", EtcdManager.Systemd)]
    [InlineData(EtcdManager.Kubeadm, "infra0=10.0.1.6 infra1=10.0.1.7 infra2=10.0.0.6", EtcdManager.Kubeadm)]
    public void EtcdHa_manages_a_restored_cluster_only_if_all_hosts_are_new(EtcdManager before, string addresses, EtcdManager after)
        => Assert.Equal(after, RestoreTopology.WithAddresses(Samples.Guide() with { ManagedBy = before }, Pairs(addresses)).ManagedBy);

    [Theory]
    [InlineData("infra1=10.0.1.7", EtcdManager.EtcdHa)]
    [InlineData("infra0=10.0.1.6 infra1=10.0.1.7 infra2=10.0.1.8", EtcdManager.EtcdHa)]
    [InlineData("infra0=10.0.1.6 infra1=10.0.1.7 infra2=10.0.0.8", EtcdManager.Kubeadm)]
    public void EtcdHa_manages_the_copy_of_a_stacked_cluster_only_if_all_hosts_are_new(string addresses, EtcdManager expected)
    {
        EtcdTopology stacked = Samples.Guide() with { ManagedBy = EtcdManager.Kubeadm };

        Assert.Equal(expected, RestoreTopology.CopyOf(stacked, "copy", Pairs(addresses)).ManagedBy);
    }

    private static EtcdNameValue[] Pairs(string addresses)
        => [.. addresses.Split(' ').Select(pair => pair.Split('=')).Select(pair => new EtcdNameValue(pair[0], pair[1]))];
}
