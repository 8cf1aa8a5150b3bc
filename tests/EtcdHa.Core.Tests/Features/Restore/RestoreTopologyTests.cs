using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Staging;

namespace EtcdHa.Core.Tests.Features.Restore;

public sealed class RestoreTopologyTests
{
    [Fact]
    public void SSH_files_of_another_workstation_are_left_out_with_a_warning()
    {
        using var folder = new TemporaryFolder();
        string files = Directory.CreateDirectory(new BackupFiles(folder["backup.db"]).Folder).FullName;
        EtcdSshSettings ssh = new()
        {
            IdentityFile = [folder["lost-key"], folder["key"], "~/.ssh/id_ed25519"],
            KnownHostsFile = [folder["lost-hosts"]],
            IdentityAgent = folder["lost-agent"],
        };
        File.WriteAllText(folder["key"], "");
        File.WriteAllText(Path.Combine(files, "topology.yaml"), TopologyFile.Write(Samples.Guide() with { Ssh = ssh }));
        List<string> warnings = [];

        EtcdSshSettings usable = RestoreTopology.SavedWith(folder["backup.db"], warnings.Add).Ssh;

        Assert.Equal([folder["key"], "~/.ssh/id_ed25519"], usable.IdentityFile);
        Assert.Null(usable.KnownHostsFile);
        Assert.Null(usable.IdentityAgent);
        Assert.Contains(
            $"{folder["lost-agent"]}, {folder["lost-hosts"]}, {folder["lost-key"]}.", Assert.Single(warnings), StringComparison.Ordinal);
    }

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
