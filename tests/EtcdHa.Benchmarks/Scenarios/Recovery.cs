namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>Backup and restore with a large database, compared with the same work by hand.</summary>
internal static class Recovery
{
    private const int Megabytes = 400;

    public static async IAsyncEnumerable<Row> BackupAsync(Bench bench, int rounds)
    {
        LabCluster cluster = await BackedUpClusterAsync(bench);
        List<double>[] took = await Rounds.TakeAsync(rounds, () => BackUpAsync(bench.Warm, cluster), () => cluster.RivalAsync("backup"));
        yield return new($"Verified backup, {Megabytes} MB", took[0], "`etcdctl snapshot save`, `etcdutl snapshot status`", took[1])
        {
            Target = 1,
        };
    }

    public static async IAsyncEnumerable<Row> RestoreAsync(Bench bench, int rounds)
    {
        LabCluster cluster = await BackedUpClusterAsync(bench);
        List<double>[] took = await Rounds.TakeAsync(
            rounds, () => cluster.RivalAsync("restore"), () => LoseDataAndRestoreAsync(bench.Warm, cluster));
        yield return new($"Restore, {Megabytes} MB", took[1], "parallel copy, `etcdutl snapshot restore`, start", took[0]) { Target = 1.5 };
    }

    public static async IAsyncEnumerable<Row> RollbackAsync(Bench bench, int rounds)
    {
        LabCluster cluster = await BackedUpClusterAsync(bench);
        List<double>[] took = await Rounds.TakeAsync(
            rounds,
            () => cluster.WriteGapAsync(() => cluster.RivalAsync("roll_back")),
            () => cluster.WriteGapAsync(() => bench.Warm.RunAsync($"{Restore(cluster)} -Rollback")));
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

    private static async Task<LabCluster> BackedUpClusterAsync(Bench bench)
    {
        LabCluster cluster = await bench.RunningClusterAsync(Megabytes);
        await BackUpAsync(bench.Warm, cluster);
        return cluster;
    }

    private static async Task<double> LoseDataAndRestoreAsync(Prompt prompt, LabCluster cluster)
    {
        await cluster.RivalAsync("lose_data");
        return await prompt.RunAsync(Restore(cluster));
    }

    private static string Restore(LabCluster cluster) => $"{cluster.Topology} | Restore-EtcdCluster -ClusterName benchmark "
        + $"-BackupPath {cluster.Folder}/backups/snapshot.db -Confirm:$false";
}
