namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>The time from the start of a restore until kubectl works, on real Kubernetes.</summary>
internal static class Outages
{
    public static async IAsyncEnumerable<Row> SingleNodeAsync(Bench bench, int rounds)
    {
        LabCluster cluster = await StackedAsync(bench, "infra0");
        await cluster.RivalAsync("create_object", "saved");
        await Recovery.BackUpAsync(bench.Warm, cluster);
        await cluster.RivalAsync("create_object", "discarded");
        Row row = await MeasureAsync(
            bench, cluster, rounds, "A single node from a snapshot", "damage_database", "restore_node", Recovery.Restore(cluster));
        yield return row with { IsHeadline = true };
    }

    public static async IAsyncEnumerable<Row> SurvivorAsync(Bench bench, int rounds)
    {
        LabCluster cluster = await StackedAsync(bench, "infra0", "infra1", "infra2");
        await cluster.RivalAsync("create_object", "saved");
        Row row = await MeasureAsync(
            bench, cluster, rounds, "The last survivor of three nodes", "lose_two_nodes", "restore_survivor",
            DeadHosts.RestoreSurvivor(cluster));

        // The script does not wait for the dead hosts, and in its slow rounds, etcd or the kubelet hangs for half a minute.
        yield return row with { CountsTimeouts = true, TakesFastestRival = true, Target = 2 };
    }

    public static async IAsyncEnumerable<Row> ExternalAsync(Bench bench, int rounds)
    {
        (string name, string address) = LabCluster.Hosts[3];
        await bench.ReinstallAsync(Bench.RealKubelet);
        LabCluster cluster = new(bench);
        await cluster.DescribeAsync();
        await bench.Warm.RunAsync($"""
            {cluster.Topology} | {NewCluster.Install};
            {cluster.Topology} | New-EtcdExternalConfig {cluster.Folder}/kubeadm-config.yaml;
            {cluster.Topology} | Copy-EtcdClientFiles ubuntu@{address}
            """);
        await cluster.RivalAsync("init_external", name);
        await cluster.RivalAsync("create_object", "saved");
        await Recovery.BackUpAsync(bench.Warm, cluster);
        await cluster.RivalAsync("create_object", "discarded");
        Row row = await MeasureAsync(
            bench, cluster, rounds, "A rollback of external etcd", fault: null, "roll_back_external",
            $"{Recovery.Restore(cluster)} -Rollback");
        yield return row with { Target = 0.5, IsHeadline = true };
    }

    private static async Task<LabCluster> StackedAsync(Bench bench, params string[] nodes)
    {
        await bench.ReinstallAsync(Bench.RealKubelet);
        LabCluster cluster = new(bench);
        await cluster.RivalAsync("init_stacked", nodes);
        await bench.Warm.RunAsync($"""
            {cluster.FirstHost} | Import-EtcdCluster -Name benchmark -StagingPath {cluster.Staging} -Confirm:$false |
            Export-EtcdTopology {cluster.Folder}/etcd.yaml
            """);
        return cluster;
    }

    // Every run starts from the same files on the hosts and on the workstation.
    private static async Task<Row> MeasureAsync(
        Bench bench, LabCluster cluster, int rounds, string what, string? fault, string rival, string command)
    {
        await cluster.RivalAsync("save_state");
        List<double>[] took = await Rounds.TakeAsync(
            rounds, () => RecoverAsync(() => cluster.RivalAsync(rival)), () => RecoverAsync(() => bench.Warm.RunAsync(command)));
        return new($"{what}, until `kubectl` works", took[1], "the documented procedure as a script", took[0]) { Target = 1 };

        async Task<double> RecoverAsync(Func<Task> restore)
        {
            await cluster.RivalAsync("rewind_state");
            if (fault is not null)
            {
                await cluster.RivalAsync(fault);
            }

            return await cluster.WatchAsync("time_until_kubectl_works", restore);
        }
    }
}
