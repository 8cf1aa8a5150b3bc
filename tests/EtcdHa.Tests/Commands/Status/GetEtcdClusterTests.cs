using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>Clusters without a staging folder. There is no client certificate, so no cluster is contacted.</summary>
public sealed class GetEtcdClusterTests : CommandTest
{
    [Fact]
    public void An_invalid_topology_is_an_error_and_the_other_clusters_are_still_queried()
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
                Get-EtcdCluster -SkipHostCheck -ClusterThrottleLimit 2 | ForEach-Object Cluster
            """));

    [Fact]
    public void A_missing_backup_folder_is_an_error_and_the_cluster_is_still_queried()
    {
        ScriptResult result = Session.Invoke($"{Topology} | Get-EtcdCluster -SkipHostCheck -BackupPath ./none, ./none/*");

        Assert.Null(result.Terminating);
        Assert.Equal(2, result.Errors.Count);
        Assert.Single(result.As<EtcdClusterStatus>());
    }

    [Fact]
    public void An_exported_status_replaces_the_old_file_and_leaves_no_temporary_file()
    {
        Folder.Write("etcd.prom", "old");
        Run($"{Topology} | Get-EtcdCluster -SkipHostCheck | Export-EtcdStatus -Format Prometheus -Path ./etcd.prom");

        string text = File.ReadAllText(Folder["etcd.prom"]);
        Assert.StartsWith("# HELP etcdha_cluster_state ", text, StringComparison.Ordinal);
        Assert.EndsWith("\n", text, StringComparison.Ordinal);
        Assert.Equal(["etcd.prom"], Directory.GetFileSystemEntries(Folder.Path).Select(Path.GetFileName));
    }

    [Fact]
    public void The_JSON_status_has_an_exit_code_and_its_lines_are_not_wrapped()
    {
        Assert.Equal(
            "3 1",
            One<string>(
                $"$status = {Topology} | Get-EtcdCluster -SkipHostCheck | Export-EtcdStatus -Format Json; "
                + $"\"$($status.ExitCode) $(($status | ConvertFrom-Json).clusters.Count)\""));
        Run("$status | Out-Host");
        Assert.Contains(Session.Host.Lines, line => line.Length > 120);
    }
}
