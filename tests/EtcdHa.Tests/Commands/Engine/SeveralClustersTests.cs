using System.Management.Automation;
using EtcdHa.Commands;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>Writes the selected members. Fails for a cluster whose first member is named "broken".</summary>
/// <remarks>Internal, because xUnit reads the method signatures of public classes before the module can resolve the core's types.</remarks>
[Cmdlet(VerbsDiagnostic.Test, "ClusterWork")]
internal sealed class TestClusterWorkCommand : ClusterCommand
{
    private protected override string Activity => "Testing";

    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        if (cluster.Members[0].Name == "broken")
        {
            throw new EtcdTopologyException(EtcdError.MemberRequired, cluster.Topology) { Subject = cluster.Topology };
        }

        cluster.Pipeline.WriteObject(string.Join(',', cluster.Members));
        Verdict!.Add(hasPassed: true);
        return Task.CompletedTask;
    }

    private protected override void Begin() => Verdict = new(isQuiet: true);
}

/// <summary>Several clusters in one pipeline, without a staging folder. No host can be reached.</summary>
public sealed class SeveralClustersTests() : CommandTest(typeof(TestClusterWorkCommand))
{
    private const string Two = """
        $one, $two = 'one', 'two' | ForEach-Object { $name = $_
            0..2 | ForEach-Object { New-EtcdMember "$name$_" "192.0.2.$($_ + 6)" -SshTarget "ubuntu@127.0.0.1:$($_ + 7)" } |
            New-EtcdTopology -InitialClusterToken $name };
        """;

    [Fact]
    public void Each_cluster_is_processed_with_its_own_members()
        => Assert.Equal(
            ["one0,one2", "two0,two2", "True"], Run(Two + "$one, $two | Test-ClusterWork -Member *[02]").Output.Select(o => o.ToString()));

    [Fact]
    public void An_error_in_one_cluster_does_not_stop_the_others()
    {
        ScriptResult result = Session.Invoke(Two + "$one, (New-EtcdMember broken 192.0.2.9 | New-EtcdTopology), $two | Test-ClusterWork");

        Assert.Equal(["one0,one1,one2", "two0,two1,two2", "False"], result.Output.Select(o => o.ToString()));
        Assert.Equal("MemberRequired", Assert.IsType<EtcdTopologyException>(Assert.Single(result.Errors).Exception).ErrorId);
    }

    [Theory]
    [InlineData("Compare-EtcdCluster -SkipMembership -Quiet")]
    [InlineData("Uninstall-EtcdCluster -Confirm:$false")]
    public void Every_unreachable_cluster_reports_its_own_error(string command)
    {
        ScriptResult result = Session.Invoke(Two + "$one, $two | " + command);

        Assert.Null(result.Terminating);
        Assert.All(["one0", "two0"], name => Assert.Contains(result.Errors, e => e.ToString().Contains(name, StringComparison.Ordinal)));
        Assert.DoesNotContain(true, result.As<bool>());
    }
}
