namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>Backup and restore with a large database, compared with the same work by hand.</summary>
internal static class Recovery
{
    private const int Megabytes = 400;

    // The database must stay below etcd's default quota of 2 GiB.
    private const int LargeMegabytes = 1900;

    public static async IAsyncEnumerable<Row> BackupAsync(Bench bench, int rounds)
    {
        yield return await BackupRowAsync(bench, rounds, Megabytes) with { IsHeadline = true };
    }

    public static async IAsyncEnumerable<Row> RestoreAsync(Bench bench, int rounds)
    {
        yield return await RestoreRowAsync(bench, rounds, Megabytes) with { IsHeadline = true };
    }

    public static async IAsyncEnumerable<Row> LargeAsync(Bench bench, int rounds)
    {
        yield return await BackupRowAsync(bench, rounds, LargeMegabytes);
        yield return await RestoreRowAsync(bench, rounds, LargeMegabytes);
    }

    public static async IAsyncEnumerable<Row> RollbackAsync(Bench bench, int rounds)
    {
        LabCluster cluster = await BackedUpClusterAsync(bench, Megabytes);
        List<double>[] took = await Rounds.TakeAsync(
            rounds,
            () => cluster.WatchAsync("longest_write_gap", () => cluster.RivalAsync("roll_back")),
            () => cluster.WatchAsync("longest_write_gap", () => bench.Warm.RunAsync($"{Restore(cluster)} -Rollback")));
        yield return new($"Time without writes in a rollback, {Megabytes} MB", took[1], "stop, `etcdutl snapshot restore`, start", took[0])
        {
            Target = 1,
        };
    }

    /// <summary>The peak above the memory of an empty pwsh. Each command runs in a new process.</summary>
    public static async IAsyncEnumerable<Row> MemoryAsync(Bench bench, int rounds)
    {
        LabCluster cluster = await bench.RunningClusterAsync(Megabytes);
        List<double>[] peaks = await Rounds.TakeAsync(
            rounds,
            () => PeakAsync(prompt => BackUpAsync(prompt, cluster)),
            () => PeakAsync(prompt => LoseDataAndRestoreAsync(prompt, cluster)));
        yield return new($"Extra memory for a backup, {Megabytes} MB", peaks[0]) { Unit = "MB", Target = 100 };
        yield return new($"Extra memory for a restore, {Megabytes} MB", peaks[1]) { Unit = "MB", Target = 120 };

        peaks = await Rounds.TakeAsync(rounds, () => PeakAsync(prompt => NewCluster.BuildAsync(prompt, cluster, NewCluster.Install)));
        yield return new("Extra memory for `Install-EtcdCluster`", peaks[0]) { Unit = "MB", Target = 60 };

        async Task<double> PeakAsync(Func<Prompt, Task> work)
        {
            using Prompt prompt = await Prompt.StartAsync();
            await prompt.RunAsync(bench.Import);
            await work(prompt);
            return prompt.Memory;
        }
    }

    public static async Task<double> BackUpAsync(Prompt prompt, LabCluster cluster)
    {
        await cluster.RivalAsync("remove_backups");
        return await prompt.RunAsync($"{cluster.Topology} | Backup-EtcdCluster {cluster.Folder}/backups/snapshot.db");
    }

    public static string Restore(LabCluster cluster) => $"{cluster.Topology} | Restore-EtcdCluster -ClusterName benchmark "
        + $"-BackupPath {cluster.Folder}/backups/snapshot.db -Confirm:$false";

    private static async Task<Row> BackupRowAsync(Bench bench, int rounds, int megabytes)
    {
        LabCluster cluster = await BackedUpClusterAsync(bench, megabytes);
        List<double>[] took = await Rounds.TakeAsync(rounds, () => BackUpAsync(bench.Warm, cluster), () => cluster.RivalAsync("backup"));
        return new($"Verified backup, {Size(megabytes)}", took[0], "`etcdctl snapshot save`, `etcdutl snapshot status`", took[1])
        {
            Target = 0.7,
        };
    }

    private static async Task<Row> RestoreRowAsync(Bench bench, int rounds, int megabytes)
    {
        LabCluster cluster = await BackedUpClusterAsync(bench, megabytes);
        List<double>[] took = await Rounds.TakeAsync(
            rounds, () => cluster.RivalAsync("restore"), () => LoseDataAndRestoreAsync(bench.Warm, cluster));
        return new($"Restore, {Size(megabytes)}", took[1], "parallel copy, `etcdutl snapshot restore`, start", took[0]) { Target = 1 };
    }

    private static string Size(int megabytes) => megabytes < 1000 ? $"{megabytes} MB" : $"{(megabytes + 500) / 1000} GB";

    private static async Task<LabCluster> BackedUpClusterAsync(Bench bench, int megabytes)
    {
        LabCluster cluster = await bench.RunningClusterAsync(megabytes);
        await BackUpAsync(bench.Warm, cluster);
        return cluster;
    }

    private static async Task<double> LoseDataAndRestoreAsync(Prompt prompt, LabCluster cluster)
    {
        await cluster.RivalAsync("lose_data");
        return await prompt.RunAsync(Restore(cluster));
    }
}
