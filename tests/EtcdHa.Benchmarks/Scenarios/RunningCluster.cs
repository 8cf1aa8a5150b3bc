namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>The scenarios for healthy clusters.</summary>
internal static class RunningCluster
{
    private const string SecondRun =
        NewCluster.Install + " | ForEach-Object { if ($_.Outcome -ne 'Unchanged') { throw \"$($_.Phases)\" } }";

    public static async IAsyncEnumerable<Row> HealthAsync(Bench bench, int rounds)
    {
        const string Check = "if (-not ($topology | Test-EtcdClusterHealth -Quiet)) { throw 'not healthy' }";
        LabCluster cluster = await bench.RunningClusterAsync();
        await bench.Warm.RunAsync($"$topology = {cluster.Topology}; {Check}");
        List<double>[] took = await Rounds.TakeAsync(rounds, () => bench.Warm.RunAsync(Check), () => cluster.RivalAsync("health"));
        yield return new("Health check", took[0], "`etcdctl endpoint health --cluster`", took[1]) { Target = 1 };
    }

    public static async IAsyncEnumerable<Row> ProgramsAsync(Bench bench, int rounds)
    {
        LabCluster cluster = await bench.RunningClusterAsync();
        string report = $"Get-EtcdCluster -Detailed | Export-EtcdStatus -Format Html -Path {cluster.Folder}/report.html -Force";
        List<double>[] counts = await Rounds.TakeAsync(
            rounds, () => CountAsync("Get-EtcdCluster"), () => CountAsync(report), () => CountAsync(SecondRun));
        yield return CountRow("Programs started on a host by `Get-EtcdCluster`", counts[0], 42);
        yield return CountRow("Programs started by `Get-EtcdCluster -Detailed`", counts[1], 60);
        yield return CountRow("Programs started by `Install-EtcdCluster` without changes", counts[2], 60);

        async Task<double> CountAsync(string command)
        {
            await Bench.RunLabAsync("trace", "infra1");
            await bench.Warm.RunAsync($"{cluster.Topology} | {command}");
            return (await Bench.RunLabAsync("traced", "infra1")).Count(c => c == '\n');
        }
    }

    /// <summary>
    /// Each cluster has its own folder, and its own SSH connections with a round trip of 20 ms. All clusters use the same three hosts.
    /// </summary>
    public static async IAsyncEnumerable<Row> FleetAsync(Bench bench, int rounds)
    {
        const int Count = 100;
        DelayingProxy[][] proxies = [.. Enumerable.Range(0, Count).Select(_ => NewProxies())];
        try
        {
            LabCluster[] clusters = [.. proxies.Select(own => new LabCluster(bench, own))];
            await InstallAsCopiesAsync(bench, clusters);

            List<double>[] ok = await Rounds.TakeAsync(rounds, () => CountOkAsync(bench, clusters));
            yield return CountRow($"Statuses that were not Ok, of {rounds * Count}", [(rounds * Count) - ok[0].Sum()], 0);
        }
        finally
        {
            foreach (DelayingProxy proxy in proxies.SelectMany(own => own))
            {
                proxy.Dispose();
            }
        }

        static DelayingProxy[] NewProxies()
            => [.. LabCluster.Members.Select(member => new DelayingProxy(member.Address, TimeSpan.FromMilliseconds(20)))];
    }

    private static Row CountRow(string what, IReadOnlyList<double> counts, int limit)
        => new(what, counts) { Unit = "", Target = limit };

    // A scheduled job starts a new pwsh for each run.
    private static async Task<double> CountOkAsync(Bench bench, LabCluster[] clusters)
    {
        using Prompt prompt = await Prompt.StartAsync();
        string topologies = string.Join("; ", clusters.Select(c => c.Topology));
        await prompt.RunAsync($"{bench.Import}; $all = & {{ {topologies} }} | Get-EtcdCluster");
        await prompt.RunAsync("""
            $all | Where-Object State -ne Ok | Group-Object State | ForEach-Object {
            [Console]::Error.WriteLine("$($_.Count) $($_.Name), for example: $($_.Group[0].Reason)") }
            """);
        return await prompt.EvaluateAsync("@($all | Where-Object State -eq Ok).Count");
    }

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
