using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Staging;

public sealed class StagedTopologyTests
{
    [Fact]
    public void A_recreated_topology_gets_the_cluster_ID_from_the_staging_folder()
    {
        using var folder = new TemporaryFolder();
        EtcdTopology topology = With("abc");
        TopologyRecorder.WriteStaged(topology with { ClusterId = "beef" }, folder["staging"]);

        EtcdTopology resolved = TopologyResolver.Resolve(topology, folder["staging"]);

        Assert.Equal("beef", resolved.ClusterId);
        Assert.Contains("--initial-cluster-state=existing", EtcdManifest.Write(resolved, resolved.Members[0]), StringComparison.Ordinal);
    }

    // A plain word is a specified token, and "made:" marks one that New-EtcdTopology generated. "new" is not generated yet, "none" means no
    // token, and "-" means no staging folder.
    [Theory]
    [InlineData("abc", "-", "abc")]
    [InlineData("abc", "abc", "abc")]
    [InlineData("abc", "xyz", null)]
    [InlineData("abc", "none", null)]
    [InlineData("made:abc", "-", "abc")]
    [InlineData("made:abc", "abc", "abc")]
    [InlineData("made:abc", "xyz", "xyz")]
    [InlineData("made:abc", "none", null)]
    [InlineData("new", "-", "made")]
    [InlineData("new", "xyz", "xyz")]
    [InlineData("new", "none", null)]
    [InlineData("none", "-", "none")]
    [InlineData("none", "none", "none")]
    [InlineData("none", "xyz", null)]
    public void The_staged_token_replaces_a_generated_token_but_never_a_specified_token(string given, string staged, string? result)
    {
        using var folder = new TemporaryFolder();
        string staging = folder["staging"];
        if (staged != "-")
        {
            TopologyRecorder.WriteStaged(With(staged), staging);
        }

        if (result is null)
        {
            EtcdStagingException error = Assert.Throws<EtcdStagingException>(() => TopologyResolver.Resolve(With(given), staging));
            Assert.Equal("StagingTokenMismatch", error.ErrorId);
            Wording.Approve(error.Message);
            return;
        }

        EtcdTopology resolved = PendingToken.Generate(TopologyResolver.Resolve(With(given), staging), count => new byte[count]);
        PendingToken.Refuse(resolved);
        TopologyRecorder.WriteStaged(resolved, staging);
        byte[] first = File.ReadAllBytes(Path.Combine(staging, "topology.yaml"));
        TopologyRecorder.WriteStaged(TopologyResolver.Resolve(With(given), staging), staging);

        Assert.Equal(
            result switch { "none" => null, "made" => "etcd-cluster-" + new string('0', 32), _ => result }, resolved.InitialClusterToken);
        Assert.Equal(first, File.ReadAllBytes(Path.Combine(staging, "topology.yaml")));
    }

    [Fact]
    public void A_token_that_is_not_generated_yet_is_refused_where_it_would_not_be_saved()
    {
        EtcdStagingException error = Assert.Throws<EtcdStagingException>(() => PendingToken.Refuse(With("new")));

        Assert.Equal("StagingTokenMissing", error.ErrorId);
        Wording.Mentions(error.Message, "infra0,infra1,infra2", "initial-cluster-token");
    }

    [Fact]
    public void A_staged_topology_without_a_token_yet_does_not_override_a_specified_token()
    {
        using var folder = new TemporaryFolder();
        TopologyFiles.Export(With("new"), folder["topology.yaml"], withSchema: false, replace: false);

        Assert.Equal("abc", TopologyResolver.Resolve(With("abc"), folder.Path).InitialClusterToken);
    }

    [Fact]
    public void An_invalid_staged_topology_is_reported_with_its_line_number()
    {
        using var folder = new TemporaryFolder();
        File.WriteAllText(folder["topology.yaml"], "apiVersion: etcdha/v1\nkind: EtcdTopology\nmembres: []\n");

        EtcdTopologyException error = Assert.Throws<EtcdTopologyException>(() => TopologyResolver.Resolve(With("abc"), folder.Path));

        Assert.Equal(3, error.Line);
    }

    private static EtcdTopology With(string token) => token switch
    {
        "none" => Samples.Guide(),
        "new" => Samples.Guide() with { InitialClusterTokenGenerated = true },
        _ when token.StartsWith("made:", StringComparison.Ordinal)
            => Samples.Guide() with { InitialClusterToken = token[5..], InitialClusterTokenGenerated = true },
        _ => Samples.Guide() with { InitialClusterToken = token },
    };
}
