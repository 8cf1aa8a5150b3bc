using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>Clusters without a staging folder. There is no client certificate, so no cluster is contacted.</summary>
public sealed class GetEtcdClusterTests : CommandTest
{
    [Fact]
    public void A_topology_that_cannot_be_taken_is_an_error_and_the_others_are_asked()
    {
        EtcdTopology topology = One<EtcdTopology>($"($topology = {Topology})");
        Session.Runspace.SessionStateProxy.SetVariable("broken", topology with { KubernetesVersion = "nonsense" });

        ScriptResult result = Session.Invoke("'./missing.yaml', $broken, $topology | Get-EtcdCluster -SkipHostCheck");

        Assert.Null(result.Terminating);
        Assert.Equal(2, result.Errors.Count);
        EtcdClusterStatus status = Assert.Single(result.As<EtcdClusterStatus>());
        Assert.Equal((EtcdClusterState.Unknown, 3), (status.State, status.Voters));
        Assert.Contains("ca.crt", status.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Several_clusters_keep_the_order_of_the_pipeline() => Assert.Equal(
        ["c3", "c2", "c1"],
        All<string>("""
            3..1 | ForEach-Object { New-EtcdTopology "a=192.0.2.$_" -Name "c$_" -WarningAction Ignore } |
                Get-EtcdCluster -SkipHostCheck -ClusterThrottleLimit 2 -ThrottleLimit 1 | ForEach-Object Cluster
            """));

    [Fact]
    public void A_folder_that_is_not_there_is_an_error_and_the_clusters_are_asked()
    {
        ScriptResult result = Session.Invoke($"{Topology} | Get-EtcdCluster -SkipHostCheck -BackupPath ./none, ./none/*");

        Assert.Null(result.Terminating);
        Assert.Equal(2, result.Errors.Count);
        Assert.Single(result.As<EtcdClusterStatus>());
    }

    [Fact]
    public void A_status_is_written_whole_and_in_the_place_of_the_last_one()
    {
        Folder.Write("etcd.prom", "old");
        Run($"{Topology} | Get-EtcdCluster -SkipHostCheck | Export-EtcdStatus -Format Prometheus -Path ./etcd.prom");

        string text = File.ReadAllText(Folder["etcd.prom"]);
        Assert.StartsWith("# HELP etcdha_cluster_state ", text, StringComparison.Ordinal);
        Assert.EndsWith("\n", text, StringComparison.Ordinal);
        Assert.Equal(["etcd.prom"], Directory.GetFileSystemEntries(Folder.Path).Select(Path.GetFileName));
    }

    [Fact]
    public void A_text_for_a_program_has_its_exit_code_and_keeps_its_lines()
    {
        Assert.Equal("3 1", One<string>($"$status = {Topology} | Get-EtcdCluster -SkipHostCheck | Export-EtcdStatus -Format Json; \"$($status.ExitCode) $(($status | ConvertFrom-Json).clusters.Count)\""));
        Run("$status | Out-Host");
        Assert.Contains(Session.Host.Lines, line => line.Length > 120);
    }
}
