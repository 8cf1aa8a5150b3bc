using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Staging;

public sealed class TopologyFilesTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private string File1 => _folder["cluster.yaml"];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_topology_is_written_with_its_schema_beside_it_and_read_back()
    {
        TopologyFiles.Export(Samples.Guide(), File1, withSchema: true, replace: false);

        Assert.Equal(TopologyFile.Schema, File.ReadAllText(_folder[TopologyFile.SchemaFileName]));
        Assert.Equal(Samples.Guide().Members, TopologyFiles.Load(File1).Members);
        Assert.Equal(["cluster.yaml", TopologyFile.SchemaFileName], Entries());
    }

    [Fact]
    public void The_same_topology_again_leaves_the_files_alone()
    {
        TopologyFiles.Export(Samples.Guide(), File1, withSchema: true, replace: false);
        File.SetLastWriteTimeUtc(File1, DateTime.UnixEpoch);

        TopologyFiles.Export(Samples.Guide(), File1, withSchema: true, replace: false);
        TopologyFiles.Export(Samples.Guide(), File1, withSchema: false, replace: true);

        Assert.Equal(DateTime.UnixEpoch, File.GetLastWriteTimeUtc(File1));
    }

    [Fact]
    public void Member_changes_are_written_to_the_file_and_keep_the_member_order()
    {
        EtcdTopology old = Samples.Guide();
        TopologyFiles.Export(old, File1, withSchema: false, replace: false);
        EtcdTopology replaced = old with { ClusterId = "beef" };
        var added = new EtcdMember("infra9", "10.0.0.99");

        TopologyFiles.Edit(File1, file => file.WithMemberOf(replaced, old.Members[0]));
        Assert.Equal(("beef", old.Members[0]), (TopologyFiles.Load(File1).ClusterId, TopologyFiles.Load(File1).Members[0]));
        TopologyFiles.Edit(File1, file => file.WithMemberOf(replaced with { Members = [.. old.Members, added] }, added));
        Assert.Equal([.. old.Members, added], TopologyFiles.Load(File1).Members);
        TopologyFiles.Edit(File1, file => file.WithMemberOf(replaced with { Members = [.. old.Members.Skip(1), added] }, old.Members[0]));
        Assert.Equal([.. old.Members.Skip(1), added], TopologyFiles.Load(File1).Members);

        EtcdMember moved = added with { Address = "10.0.0.98", Ssh = new("admin@spare"), PeerCertSans = [added.Address] };
        TopologyFiles.Edit(File1, file => file.WithMemberOf(replaced with { Members = [.. old.Members.Skip(1), moved] }, moved));
        EtcdMember renamed = moved with { Name = "web" };
        TopologyFiles.Edit(File1, file => file.WithMemberOf(replaced with { Members = [.. old.Members.Skip(1), renamed] }, renamed));
        Assert.Equal([.. old.Members.Skip(1), renamed], TopologyFiles.Load(File1).Members);

        File.AppendAllText(File1, "# ours\n");
        TopologyFiles.Edit(File1, file => file.WithMemberOf(old, renamed));
        Assert.Equal(old.Members.Skip(1), TopologyFiles.Load(File1).Members);
        Assert.Equal("beef", TopologyFiles.Load(File1).ClusterId);
        Assert.EndsWith("# ours\n", File.ReadAllText(File1), StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_that_differs_is_replaced_only_when_asked_to()
    {
        File.WriteAllText(File1, "mine");

        EtcdStagingException error =
            Assert.Throws<EtcdStagingException>(() => TopologyFiles.Export(Samples.Guide(), File1, withSchema: true, replace: false));

        Assert.Equal("FileAlreadyExists", error.ErrorId);
        Assert.Equal("mine", File.ReadAllText(File1));
        Assert.Equal(["cluster.yaml"], Entries());

        TopologyFiles.Export(Samples.Guide(), File1, withSchema: false, replace: true);
        Assert.Equal(TopologyFile.Write(Samples.Guide()), File.ReadAllText(File1));
    }

    [Integration]
    [Fact]
    public void A_file_that_a_link_leads_to_is_replaced_and_the_link_stays()
    {
        File.WriteAllText(_folder["real.yaml"], "mine");
        File.CreateSymbolicLink(File1, "real.yaml");

        TopologyFiles.Export(Samples.Guide(), File1, withSchema: false, replace: true);

        Assert.Equal("real.yaml", new FileInfo(File1).LinkTarget);
        Assert.Equal(TopologyFile.Write(Samples.Guide()), File.ReadAllText(_folder["real.yaml"]));
    }

    [Fact]
    public void A_topology_can_be_exported_to_a_world_writable_folder()
    {
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(_folder.Path, (UnixFileMode)0x1FF);
        }

        TopologyFiles.Export(Samples.Guide(), File1, withSchema: true, replace: false);

        Assert.True(File.Exists(File1));
    }

    [Fact]
    public void An_unreadable_or_unwritable_file_is_reported_with_its_path()
    {
        Directory.CreateDirectory(File1);

        EtcdTopologyException read = Assert.Throws<EtcdTopologyException>(() => TopologyFiles.Load(File1));
        EtcdStagingException write =
            Assert.Throws<EtcdStagingException>(() => TopologyFiles.Export(Samples.Guide(), File1, withSchema: false, replace: true));
        EtcdTopologyException missing = Assert.Throws<EtcdTopologyException>(() => TopologyFiles.Load(_folder["missing.yaml"]));

        Assert.Equal(
            ("TopologyFileUnreadable", "TopologyFileUnwritable", "TopologyFileUnreadable"), (read.ErrorId, write.ErrorId, missing.ErrorId));
        Assert.All((Exception[])[read, write], e => Assert.Contains(File1, e.Message, StringComparison.Ordinal));
        Assert.Equal(["cluster.yaml"], Entries());
    }

    [Fact]
    public void A_version_change_is_written_to_the_file_and_relative_paths_stay_relative()
    {
        EtcdTopology guide = Samples.Guide() with { KubernetesVersion = "v1.33.13", ImageTag = "3.5.16-0" };
        TopologyFiles.Export(
            guide with { Ssh = new EtcdSshSettings { IdentityFile = ["keys/id"] } }, File1, withSchema: false, replace: false);
        EtcdTopology desired = TopologyFiles.Load(File1) with { ImageTag = "3.5.30-0", ExtraArgs = [new("snapshot-count", "9")] };

        TopologyFiles.Edit(File1, file => file.WithVersionOf(desired));
        EtcdTopology now = TopologyFiles.Load(File1);
        Assert.Equal(("3.5.30-0", "9"), (now.ImageTag, Assert.Single(now.ExtraArgs).Value));
        Assert.DoesNotContain(_folder.Path, File.ReadAllText(File1), StringComparison.Ordinal);

        File.AppendAllText(File1, "# ours\n");
        TopologyFiles.Edit(File1, file => file.WithVersionOf(guide));
        Assert.Equal(guide.ImageTag, TopologyFiles.Load(File1).ImageTag);
    }

    [Integration]
    [Fact]
    public void Relative_paths_in_a_file_are_relative_to_it()
    {
        EtcdTopology topology = Samples.Guide() with
        {
            Ssh = new EtcdSshSettings
            {
                IdentityFile = ["keys/id", "~/.ssh/id", "/abs/id"],
                IdentityAgent = "$AGENT",
                JumpHost = [new("a") { IdentityAgent = "agent" }],
            },
        };
        TopologyFiles.Export(topology, File1, withSchema: false, replace: false);

        Assert.Equal([_folder["keys/id"], "~/.ssh/id", "/abs/id"], TopologyFiles.Load(File1).Ssh.IdentityFile);
        Assert.Equal("$AGENT", TopologyFiles.Load(File1).Ssh.IdentityAgent);
        Assert.Equal(_folder["agent"], Assert.Single(TopologyFiles.Load(File1).Ssh.JumpHost!).IdentityAgent);
    }

    [Theory]
    [InlineData("ssh_config", true)]
    [InlineData("none", false)]
    public void A_relative_SSH_config_path_is_resolved_against_the_topology_file_and_none_is_kept_as_is(string text, bool isPath)
    {
        EtcdTopology guide = Samples.Guide();
        EtcdMember member = guide.Members[0] with { Ssh = new EtcdSshTarget("h") { ConfigFile = text } };
        TopologyFiles.Export(guide with { Members = [member, .. guide.Members.Skip(1)] }, File1, withSchema: false, replace: false);

        Assert.Equal(isPath ? _folder[text] : text, TopologyFiles.Load(File1).Members[0].Ssh!.ConfigFile);
    }

    private string[] Entries()
        => [.. Directory.GetFileSystemEntries(_folder.Path).Select(e => Path.GetFileName(e)).Order(StringComparer.Ordinal)];
}
