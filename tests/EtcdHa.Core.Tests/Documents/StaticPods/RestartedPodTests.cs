using EtcdHa.Core.Documents.StaticPods;

namespace EtcdHa.Core.Tests.Documents.StaticPods;

public sealed class RestartedPodTests
{
    private const string Line = "kubectl.kubernetes.io/restartedAt: \"2026-12-26T01:02:03.0000000Z\"";

    private static readonly DateTimeOffset Now = new(2026, 12, 26, 1, 2, 3, TimeSpan.Zero);

    [Theory]
    [InlineData("metadata:\n  annotations:\n    a: b\n  name: x\n", $"metadata:\n  annotations:\n    {Line}\n    a: b\n  name: x\n")]
    [InlineData(
        "metadata:\n  name: x\nspec:\n  annotations: 1\n", $"metadata:\n  annotations:\n    {Line}\n  name: x\nspec:\n  annotations: 1\n")]
    [InlineData("metadata:\n  name: x\n  annotations: {}\n", $"metadata:\n  name: x\n  annotations:\n    {Line}\n")]
    [InlineData("metadata:\n# c\n    annotations:\n        a: b\n", $"metadata:\n# c\n    annotations:\n        {Line}\n        a: b\n")]
    [InlineData("metadata:\r\n  name: x\r\n", $"metadata:\r\n  annotations:\r\n    {Line}\r\n  name: x\r\n")]
    [InlineData("metadata: {name: x}\n", null)]
    [InlineData("metadata:\n  annotations: {a: b}\n", null)]
    [InlineData("{\"metadata\": {\"name\": \"x\"}}", null)]
    public void Only_the_annotation_is_added_and_flow_style_metadata_is_not_edited(string manifest, string? expected)
        => Assert.Equal(expected, RestartedPod.Annotate(manifest, Now));

    [Fact]
    public void A_second_restart_replaces_the_annotation()
    {
        const string Manifest = "metadata:\n  annotations:\n    a: b\n  name: x\n";

        Assert.Equal(RestartedPod.Annotate(Manifest, Now), RestartedPod.Annotate(RestartedPod.Annotate(Manifest, Now.AddDays(-1))!, Now));
    }
}
