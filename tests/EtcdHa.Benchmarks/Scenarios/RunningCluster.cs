namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>The scenarios for a running cluster.</summary>
internal static class RunningCluster
{
    private const string SecondRun =
        NewCluster.Install + " | ForEach-Object { if ($_.Outcome -ne 'Unchanged') { throw \"$($_.Phases)\" } }";

    public static async IAsyncEnumerable<Row> QueriesAsync(Bench bench)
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
        await cluster.ResetAsync();
    }

    public static async IAsyncEnumerable<Row> HealthAsync(Bench bench)
    {
        foreach (string algorithm in (string[])["ECDSA-P256", "RSA-2048"])
        {
            using LabCluster cluster = new(bench, algorithm: algorithm);
            await NewCluster.BuildAsync(bench.Warm, cluster, NewCluster.Install);
            await bench.Warm.RunAsync($"$topology = {cluster.Topology}");
            List<double>[] took = await Rounds.TakeAsync(
                51,
                () => bench.Warm.RunAsync("if (-not ($topology | Test-EtcdClusterHealth -Quiet)) { throw 'not healthy' }"),
                () => cluster.RivalAsync("health"));
            yield return new($"health of 3 members, {algorithm}", took[0], "etcdctl endpoint health --cluster", took[1]) { Target = 1 };
            await cluster.ResetAsync();
        }
    }

    public static async IAsyncEnumerable<Row> ProgramsAsync(Bench bench)
    {
        using LabCluster cluster = new(bench);
        await NewCluster.BuildAsync(bench.Warm, cluster, NewCluster.Install);
        yield return await CountAsync("Get-EtcdCluster", "Get-EtcdCluster", 40);
        yield return await CountAsync(
            "a report", $"Get-EtcdCluster -Detailed | Export-EtcdStatus -Format Html -Path {cluster.Folder}/report.html -Force", 60);
        yield return await CountAsync("a second run", SecondRun, 60);
        await cluster.ResetAsync();

        async Task<Row> CountAsync(string what, string command, int target)
        {
            await Bench.RunLabAsync("trace", "infra1");
            await bench.Warm.RunAsync($"{cluster.Topology} | {command}");
            int count = (await Bench.RunLabAsync("traced", "infra1")).Count(c => c == '\n');
            return new($"programs started on each host by {what}, including the login", [count]) { Unit = "programs", Target = target };
        }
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

    /// <summary>Takes a backup, verifies it against its checksum and the members, and starts a real etcd with it.</summary>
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

    /// <summary>
    /// Each cluster has its own folder and its own connections with a round trip of 20 ms. All clusters use the same three hosts.
    /// </summary>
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
            foreach (LabCluster cluster in clusters)
            {
                cluster.Dispose();
            }
        }
    }

    /// <summary>Each build installs its own clusters, because it may not understand the other build's files.</summary>
    public static async IAsyncEnumerable<Row> AgainstOtherBuildAsync(Bench bench)
    {
        const string Variable = "ETCDHA_BENCHMARK_OTHER_MODULE";
        if (Environment.GetEnvironmentVariable(Variable) is not { Length: > 0 } module)
        {
            Console.Error.WriteLine($"OtherBuild is skipped, because {Variable} does not name the EtcdHa.psd1 of another build.");
            yield break;
        }

        using Bench other = await Bench.OpenAsync(module);
        (double otherTime, double otherUnknown) = await StatusOfHundredAsync(other);
        (double time, double unknown) = await StatusOfHundredAsync(bench);
        yield return new("Get-EtcdCluster in a new pwsh, 100 clusters, 8 at a time", [time], "the other build", [otherTime])
        {
            Target = 0.33,
        };
        yield return new("clusters whose state was Unknown", [unknown]) { Unit = "clusters", Target = 0 };
        yield return new("the same with the other build", [otherUnknown]) { Unit = "clusters" };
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
            foreach (LabCluster cluster in clusters)
            {
                cluster.Dispose();
            }
        }
    }

    // A status that times out can be fast, so the clusters without a result are counted too. All clusters share three hosts and their
    // processors, so the logins would time out with the default of 32 clusters at a time. Builds name that limit differently.
    private static async Task<(double Time, double Unknown)> StatusOfHundredAsync(Bench bench)
    {
        LabCluster[] clusters = [.. Enumerable.Range(0, 100).Select(_ => new LabCluster(bench, roundTrip: TimeSpan.FromMilliseconds(20)))];
        try
        {
            await InstallAsCopiesAsync(bench, clusters);
            using Prompt prompt = await Prompt.StartAsync();
            string topologies = string.Join("; ", clusters.Select(c => c.Topology));
            await prompt.RunAsync(
                "$global:PSDefaultParameterValues = @{ 'Get-EtcdCluster:ClusterThrottleLimit' = 8; 'Get-EtcdCluster:ThrottleLimit' = 8 }");
            double took = await prompt.RunAsync($"{bench.Import}; $all = & {{ {topologies} }} | Get-EtcdCluster");
            string states = bench.NewPath();
            await prompt.RunAsync($"$all.State | Set-Content {states}");
            await clusters[0].ResetAsync();
            return (took, clusters.Length - File.ReadLines(states).Count(state => state != "Unknown"));
        }
        finally
        {
            foreach (LabCluster cluster in clusters)
            {
                cluster.Dispose();
            }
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
