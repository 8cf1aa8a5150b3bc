namespace EtcdHa.Tests.Commands;

/// <summary>A path becomes a topology outside the cmdlets too. The session's location is not the process's.</summary>
public sealed class TopologyConversionTests : CommandTest
{
    public TopologyConversionTests()
        => Run(Topology + " | Export-EtcdTopology ./etcd.yaml; function Use([EtcdHa.EtcdTopology] $Topology) { $Topology }");

    [Theory]
    [InlineData("Use ./etcd.yaml")]
    [InlineData("Use $ExecutionContext.InvokeProvider.Item.Get('./etcd.yaml')[0]")]
    [InlineData("Use $ExecutionContext.SessionState.Path.GetResolvedPSPathFromPSPath('./etcd.yaml')[0]")]
    [InlineData("[EtcdHa.EtcdTopology] 'etcd.yaml'")]
    [InlineData("[EtcdHa.EtcdTopology[]] @('etcd.yaml')")]
    [InlineData("(New-EtcdKubeadmConfig $ExecutionContext.SessionState.Path.GetResolvedPSPathFromPSPath('./etcd.yaml')[0])[0].Topology")]
    [InlineData("$path = (Get-Module EtcdHa).Path; Remove-Module EtcdHa; Import-Module $path; Use ./etcd.yaml")]
    public void A_path_is_read_as_a_topology(string script) => Assert.Equal(Folder["etcd.yaml"], One<EtcdTopology>(script).Path);

    [Theory]
    [InlineData("./nothing.yaml", "TopologyFileUnreadable")]
    [InlineData("./invalid.yaml", "TopologyFileKindInvalid")]
    [InlineData("Env:/x", "PathNotFileSystem")]
    public void A_failed_conversion_has_the_typed_error_and_its_advice(string path, string errorId)
    {
        Folder.Write("invalid.yaml", "kind: EtcdTopology\n");

        Exception error = One<Exception>($"try {{ Use {path} }} catch {{ $_.Exception }}");

        Exception? cause = error;
        while (cause is not (null or EtcdHaException))
        {
            cause = cause.InnerException;
        }

        var typed = Assert.IsType<EtcdHaException>(cause, exactMatch: false);
        Assert.Equal(errorId, typed.ErrorId);
        Assert.Contains(typed.RecommendedAction, error.Message, StringComparison.Ordinal);
    }
}
