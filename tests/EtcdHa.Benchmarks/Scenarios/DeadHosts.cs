namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>Measures how much longer a command takes when hosts are dead. The database is almost empty.</summary>
internal static class DeadHosts
{
    // The name of a network condition, and the function of rivals.sh that creates it.
    private static readonly (string Name, string Function)[] Networks =
        [("packets dropped", "drop_packets"), ("no route to host", "remove_route")];

    private static readonly string[] LastTwo = ["infra1", "infra2"];

    public static async IAsyncEnumerable<Row> StatusAsync(Bench bench, int rounds)
    {
        LabCluster cluster = await bench.RunningClusterAsync();
        string[] names = ["Get-EtcdCluster", "Import-EtcdCluster"];
        Func<Task<double>>[] commands =
        [
            () => bench.Warm.RunAsync($"{cluster.Topology} | Get-EtcdCluster"),
            () => bench.Warm.RunAsync($"{cluster.FirstHost} | Import-EtcdCluster -StagingPath {bench.NewPath()} -Confirm:$false"),
        ];
        List<double>[] up = await TakeWarmAsync(rounds, commands);
        foreach ((string network, string function) in Networks)
        {
            List<double>[] took = await WhileDeadAsync(cluster, function, LastTwo, () => Rounds.TakeAsync(rounds, commands));
            await cluster.RivalAsync("await_health");
            for (int i = 0; i < commands.Length; i++)
            {
                yield return new($"`{names[i]}`, two dead hosts, {network}", took[i], "all hosts up", up[i])
                {
                    CountsTimeouts = true,
                    Target = 1,
                };
            }
        }
    }

    /// <summary>The first member is dead, because a client that tries the members in order waits longest for that one.</summary>
    public static async IAsyncEnumerable<Row> BackupAsync(Bench bench, int rounds)
    {
        LabCluster cluster = await bench.RunningClusterAsync();
        List<double>[] up = await TakeWarmAsync(rounds, BackUpAsync);
        foreach ((string network, string function) in Networks)
        {
            List<double>[] took = await WhileDeadAsync(cluster, function, ["infra0"], () => Rounds.TakeAsync(rounds, BackUpAsync));
            await cluster.RivalAsync("await_health");
            yield return new($"Backup, one dead host, {network}", took[0], "all hosts up", up[0]) { CountsTimeouts = true, Target = 1 };
        }

        Task<double> BackUpAsync() => Recovery.BackUpAsync(bench.Warm, cluster);
    }

    public static async IAsyncEnumerable<Row> RestoreAsync(Bench bench, int rounds)
    {
        List<double> unreported = [];
        List<double>[] up = await Rounds.TakeAsync(rounds, async () =>
        {
            LabCluster cluster = await bench.RunningClusterAsync();
            await cluster.RivalAsync("stop_members", LastTwo);
            return await RestoreSurvivorAsync(cluster);
        });
        foreach ((string network, string function) in Networks)
        {
            List<double>[] took = await Rounds.TakeAsync(rounds, async () =>
            {
                LabCluster cluster = await bench.RunningClusterAsync();
                return await WhileDeadAsync(cluster, function, LastTwo, () => RestoreSurvivorAsync(cluster));
            });
            yield return new($"Restore from a survivor, two dead hosts, {network}", took[0], "hosts up, their etcd stopped", up[0])
            {
                CountsTimeouts = true,
                Target = 2,
            };
        }

        yield return new("Largest error in the `Duration` that these restores report", [unreported.Max()]) { Target = 1000 };

        async Task<double> RestoreSurvivorAsync(LabCluster cluster)
        {
            bench.DiscardCluster();
            double took = await bench.Warm.RunAsync($"$restore = {RestoreSurvivor(cluster)}");
            unreported.Add(Math.Round(Math.Abs(took - await bench.Warm.EvaluateAsync("$restore.Duration.TotalMilliseconds")), 1));
            return took;
        }
    }

    public static string RestoreSurvivor(LabCluster cluster) => $"{cluster.Topology} | Restore-EtcdCluster -FromMember infra0 "
        + $"-SingleMember -LostMember {string.Join(", ", LastTwo)} -ClusterName benchmark -Confirm:$false";

    // A slow first call would make the difference to the dead hosts look smaller.
    private static async Task<List<double>[]> TakeWarmAsync(int rounds, params Func<Task<double>>[] commands)
    {
        await Rounds.TakeAsync(1, commands);
        return await Rounds.TakeAsync(rounds, commands);
    }

    private static async Task<T> WhileDeadAsync<T>(LabCluster cluster, string network, string[] hosts, Func<Task<T>> measure)
    {
        try
        {
            await cluster.RivalAsync("cut_power", hosts);
            await cluster.RivalAsync(network, hosts);
            return await measure();
        }
        finally
        {
            await cluster.RivalAsync("restore_power", hosts);
        }
    }
}
