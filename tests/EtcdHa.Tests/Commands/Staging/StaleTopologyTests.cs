using System.Management.Automation;

namespace EtcdHa.Tests.Commands;

/// <summary>A topology variable that the user still holds after a command recorded a new token and cluster ID.</summary>
public sealed class StaleTopologyTests : CommandTest
{
    private const string Given = Topology + " -InitialClusterToken first";

    private string Staged => Folder["etcd-staging/topology.yaml"];

    [Fact]
    public void A_variable_takes_the_token_and_cluster_ID_that_a_restore_wrote_to_its_file()
    {
        Run(Given + " | Export-EtcdTopology etcd.yaml; $held = Import-EtcdTopology etcd.yaml; $held | New-EtcdKubeadmConfig");
        Record(Folder["etcd.yaml"], "second", "beef");
        Record(Staged, "second", "beef");

        EtcdTopology used = All<EtcdKubeadmConfig>("$held | New-EtcdKubeadmConfig")[0].Topology;

        Assert.Equal(("second", "beef"), (used.InitialClusterToken, used.ClusterId));
    }

    [Fact]
    public void A_generated_token_and_its_cluster_ID_never_overwrite_the_staged_values()
    {
        Run($"$held = {Topology}; $held | New-EtcdKubeadmConfig; $held.ClusterId = 'dead'");
        Record(Staged, "second", "beef");

        Run("$held | New-EtcdKubeadmConfig");

        Assert.Contains("initialClusterToken: second\nclusterId: beef\n", File.ReadAllText(Staged), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("second", "StagingTokenMismatch")]
    [InlineData("first", "StagingClusterIdMismatch")]
    public void A_stale_variable_without_a_file_is_refused_and_the_error_names_the_refresh_command(string token, string errorId)
    {
        Run($"$held = {Given}; $held | New-EtcdKubeadmConfig; $held.ClusterId = 'dead'");
        Record(Staged, token, "beef");

        ErrorRecord error = Refusal("$held | New-EtcdKubeadmConfig", errorId, "NewEtcdKubeadmConfig");

        Assert.Contains(
            "<your topology variable> = Import-EtcdCluster <your topology variable> -Refresh", error.ErrorDetails.RecommendedAction,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Exporting_onto_an_equivalent_file_keeps_its_comments_and_CRLF_line_endings()
    {
        Run(Given + " | Export-EtcdTopology etcd.yaml");
        string text = (File.ReadAllText(Folder["etcd.yaml"]) + "ssh: {identityFile: [keys/id]} # ours\n").ReplaceLineEndings("\r\n");
        File.WriteAllText(Folder["etcd.yaml"], text);

        Run("Import-EtcdTopology etcd.yaml | Export-EtcdTopology etcd.yaml");

        Assert.Equal(text, File.ReadAllText(Folder["etcd.yaml"]));
    }

    private static void Record(string path, string token, string clusterId) => File.WriteAllLines(path, File.ReadAllLines(path).Select(
        line => line.StartsWith("initialClusterToken:", StringComparison.Ordinal)
            ? $"initialClusterToken: {token}\nclusterId: {clusterId}"
            : line));
}
