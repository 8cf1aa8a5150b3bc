using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Staging;

/// <summary>Files that one operating system writes must work on the others.</summary>
public sealed class PortableFilesTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("repo/cluster/k", false, "./k")]
    [InlineData("repo/cluster/keys/k", false, "./keys/k")]
    [InlineData("repo/keys/k", true, "../keys/k")]
    [InlineData("repo/keys/k", false, null)]
    [InlineData("repository/k", true, null)]
    public void A_key_in_the_topologys_folder_or_git_repository_is_exported_as_a_relative_path(string key, bool hasGit, string? written)
    {
        Directory.CreateDirectory(_folder[hasGit ? "repo/.git" : "repo"]);
        string file = _folder["repo/cluster/etcd.yaml"];
        EtcdTopology topology = Samples.Guide() with { Ssh = new() { IdentityFile = [_folder[key]] } };

        TopologyFiles.Export(topology, file, withSchema: false, replace: false);
        TopologyFiles.Export(topology, file, withSchema: false, replace: false);

        Assert.Equal([written ?? _folder[key]], AsWritten(file).Ssh.IdentityFile!);
        Assert.Equal([_folder[key]], TopologyFiles.Load(file).Ssh.IdentityFile!);
    }

    [Fact]
    public void A_path_that_an_update_adds_is_relative_too()
    {
        string file = _folder["etcd.yaml"];
        TopologyFiles.Export(Samples.Guide(), file, withSchema: false, replace: false);
        var added = new EtcdMember("infra3", "10.0.0.9") { Ssh = new("10.0.0.9") { KnownHostsFile = [_folder["hosts"], "~/hosts"] } };

        TopologyFiles.Edit(file, old => old with { Members = [.. old.Members, added] });

        Assert.Equal(["./hosts", "~/hosts"], AsWritten(file).Members[3].Ssh!.KnownHostsFile!);
    }

    [Theory]
    [InlineData("aux", "_aux")]
    [InlineData("com1", "_com1")]
    [InlineData("con.example.com", "_con.example.com")]
    [InlineData("auxiliary", "auxiliary")]
    [InlineData("com10", "com10")]
    public void A_member_with_the_name_of_a_Windows_device_gets_another_file_name(string name, string expected)
    {
        var backup = new EtcdBackup
        {
            Path = _folder["backup.db"],
            Cluster = name,
            Time = DateTimeOffset.UnixEpoch,
            Source = name,
            Snapshot = new EtcdSnapshot { Path = _folder["backup.db"], Length = 0, Sha256 = "" },
        };

        string key = new StagingFolder(_folder.Path).KeyPath(new EtcdMember(name, "10.0.0.6"), "etcd/peer");
        BackupFiles.WriteMetadata(_folder.Path, backup, Samples.Guide(), null, new Dictionary<string, string> { [name] = "manifest" });

        Assert.Equal(_folder[$"{expected}/pki/etcd/peer.key"], key);
        Assert.Equal([_folder[$"manifests/{expected}.yaml"]], Directory.GetFiles(_folder["manifests"]));
    }

    private static EtcdTopology AsWritten(string file) => Core.Configuration.Topology.TopologyFile.Read(File.ReadAllText(file), file);
}
