namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>What is done with a cluster that runs.</summary>
internal static class RunningCluster
{
    private const string SecondRun = NewCluster.Install + " | ForEach-Object { if ($_.Outcome -ne 'Unchanged') { throw \"$($_.Phases)\" } }";

    public static async IAsyncEnumerable<Row> LooksAsync(Bench bench)
    {
        using LabCluster cluster = new(bench);
        await NewCluster.BuildAsync(bench.Warm, cluster, NewCluster.Install);
        await bench.Warm.RunAsync($"$topology = {cluster.Topology}");
        List<double>[] took = await Rounds.TakeAsync(
            11,
            () => bench.Warm.RunAsync($"$topology | {SecondRun}"),
            () => bench.Warm.RunAsync("$topology | Get-EtcdPlan"));
        yield return new("second run, 0 changes", took[0]) { Target = 1000 };
        yield return new("plan", took[1]) { Target = 500 };
        took = await Rounds.TakeAsync(
            51,
            () => bench.Warm.RunAsync("if (-not ($topology | Test-EtcdClusterHealth -Quiet)) { throw 'not healthy' }"),
            () => cluster.RivalAsync("health"));
        yield return new("health of 3 members", took[0], "etcdctl endpoint health --cluster", took[1]) { Target = 1 };
        await cluster.ResetAsync();
    }

    public static async IAsyncEnumerable<Row> RollAsync(Bench bench)
    {
        using LabCluster cluster = new(bench);
        await NewCluster.BuildAsync(bench.Warm, cluster, NewCluster.Install);

        // The rival changes an argument, and the module changes it back.
        List<double>[] took = await Rounds.TakeAsync(
            3, () => cluster.RivalAsync("roll"), () => bench.Warm.RunAsync($"{cluster.Topology} | {NewCluster.Install}"));
        yield return new("rolling change of one argument", took[1], "3 restarts, 5 s between", took[0])
        {
            Target = 1.3,
            IfMissed = "EtcdHa also waits for 5 stable seconds before the first member and after the last.",
            Label = "Rolling restart",
        };
        took = await Rounds.TakeAsync(
            3, () => cluster.WriteGapAsync(() => cluster.RivalAsync("roll")),
            () => cluster.WriteGapAsync(() => bench.Warm.RunAsync($"{cluster.Topology} | {NewCluster.Install}")));
        yield return new("longest pause of a writer during a rolling change", took[1], "3 restarts, 5 s between", took[0]) { Target = 1 };
        await cluster.ResetAsync();
    }

    /// <summary>A backup, checked byte by byte and against the members, and a real etcd started with it.</summary>
    public static async IAsyncEnumerable<Row> DrillAsync(Bench bench)
    {
        using LabCluster cluster = new(bench);
        await NewCluster.BuildAsync(bench.Warm, cluster, NewCluster.Install);
        string drill = $"{cluster.Topology} | Backup-EtcdCluster {cluster.Folder}/backups";
        string boot = $"{drill} | Test-EtcdSnapshot -Boot -Topology {cluster.Folder}/etcd.yaml";
        await cluster.RivalAsync("fill", "20");
        List<double>[] took = await Rounds.TakeAsync(5, () => bench.Warm.RunAsync(drill), () => bench.Warm.RunAsync(boot));
        yield return new("backup of 20 MB, verified against the members", took[0]) { Target = 3000 };
        yield return new("the same, with a test start of etcd", took[1]) { Target = 3000 };
        await cluster.RivalAsync("fill", "480");
        using Prompt prompt = await Prompt.StartAsync();
        yield return new("backup of 500 MB in a new pwsh, once", [await prompt.RunAsync($"{bench.Import}; {drill}")]);
        yield return new("peak memory above an empty pwsh", [prompt.Memory]) { Unit = "MB", Target = 100 };
        await cluster.ResetAsync();
    }

    /// <summary>Each cluster has its own folder and its own connections, 20 ms away; behind all are the same three hosts.</summary>
    public static async IAsyncEnumerable<Row> ManyAsync(Bench bench)
    {
        LabCluster[] clusters = [.. Enumerable.Range(0, 100).Select(_ => new LabCluster(bench, roundTrip: TimeSpan.FromMilliseconds(20)))];
        try
        {
            await InstallAsCopiesAsync(bench, clusters);
            foreach (string cmdlet in (string[])[SecondRun, "Get-EtcdCluster"])
            {
                foreach (int count in (int[])[1, 10, 100])
                {
                    using Prompt prompt = await Prompt.StartAsync();
                    string topologies = string.Join("; ", clusters[..count].Select(c => c.Topology));
                    double took = await prompt.RunAsync($"{bench.Import}; & {{ {topologies} }} | {cmdlet}");
                    string what = cmdlet == SecondRun ? "second run" : cmdlet;
                    yield return new($"{what} in a new pwsh, {count} cluster{(count > 1 ? "s" : "")}, once", [took]);
                    yield return new("peak memory above an empty pwsh", [prompt.Memory]) { Unit = "MB" };
                }
            }

            await clusters[0].ResetAsync();
        }
        finally
        {
            Array.ForEach(clusters, cluster => cluster.Dispose());
        }
    }

    public static async IAsyncEnumerable<Row> TenDistantAsync(Bench bench)
    {
        LabCluster[] clusters = [.. Enumerable.Range(0, 10).Select(_ => new LabCluster(bench, roundTrip: TimeSpan.FromMilliseconds(100)))];
        try
        {
            await InstallAsCopiesAsync(bench, clusters);
            await bench.Warm.RunAsync($"$clusters = & {{ {string.Join("; ", clusters.Select(c => c.Topology))} }}");
            List<double>[] took = await Rounds.TakeAsync(
                5, () => bench.Warm.RunAsync($"$clusters | {SecondRun}"), () => bench.Warm.RunAsync($"$clusters[0] | {SecondRun}"));
            await clusters[0].ResetAsync();
            yield return new("second run over 10 clusters, round trips of 100 ms", took[0], "one cluster", took[1])
            {
                Target = 3,
                IfMissed = "The workstation and the hosts of all ten clusters share the same processors.",
            };
        }
        finally
        {
            Array.ForEach(clusters, cluster => cluster.Dispose());
        }
    }

    // Installs the first cluster, and gives each other cluster a copy of its staging folder.
    private static async Task InstallAsCopiesAsync(Bench bench, LabCluster[] clusters)
    {
        await NewCluster.BuildAsync(bench.Warm, clusters[0], NewCluster.Install);
        foreach (LabCluster cluster in clusters[1..])
        {
            await cluster.DescribeAsync();
            await Programs.RunAsync("cp", "", "-a", clusters[0].Staging, cluster.Staging);
            await bench.Warm.RunAsync($"{cluster.Topology} | New-EtcdKubeadmConfig");
        }
    }
}
