using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Staging;

public sealed class TopologyRecorderTests : IDisposable
{
    private const string Uid = "0b0e7f3c-5a53-4f0e-9d0a-6c1f2f3a4b5c";

    private readonly TemporaryFolder _folder = new();

    private string File1 => _folder["cluster.yaml"];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(null, "beef", Uid)]
    [InlineData("beef", "beef", Uid)]
    [InlineData("dead", "dead", null)]
    public void Any_saved_change_adds_the_staged_identity_unless_the_file_has_another(string? inFile, string id, string? uid)
    {
        TopologyFiles.Export(Samples.Guide() with { ClusterId = inFile }, File1, withSchema: false, replace: false);
        TopologyRecorder.WriteStaged(Samples.Guide() with { ClusterId = "beef", ClusterUid = Uid }, _folder["staging"]);

        TopologyRecorder.UpdateFile(
            TopologyFiles.Load(File1), _folder["staging"], file => file with { Name = "new" }, text => Assert.Fail($"{text}"));

        EtcdTopology saved = TopologyFiles.Load(File1);
        Assert.Equal(("new", id, uid), (saved.Name, saved.ClusterId, saved.ClusterUid));
    }

    [Fact]
    public void A_file_that_now_describes_another_cluster_is_not_changed()
    {
        TopologyFiles.Export(Samples.Guide() with { Members = [new("other", "10.0.1.1")] }, File1, withSchema: false, replace: false);
        string before = File.ReadAllText(File1);
        List<Message> warnings = [];

        TopologyRecorder.RecordIdentity(Samples.Guide() with { Path = File1 }, _folder["staging"], "beef", Uid, warnings.Add);

        Assert.Equal(before, File.ReadAllText(File1));
        Assert.Contains("another cluster", $"{Assert.Single(warnings)}", StringComparison.Ordinal);
    }
}
