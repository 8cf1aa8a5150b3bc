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
}
