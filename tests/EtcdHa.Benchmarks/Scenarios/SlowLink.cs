namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>A workstation that is far from the hosts. Each host has two old data directories from earlier rollbacks.</summary>
internal static class SlowLink
{
    private const string RoundTripMilliseconds = "100";
    private const string Status = "`Get-EtcdCluster`, same link";

    public static async IAsyncEnumerable<Row> MeasureAsync(Bench bench, int rounds)
    {
        LabCluster cluster = new(bench);
        await NewCluster.BuildAsync(bench.Warm, cluster, NewCluster.Install);
        await cluster.RivalAsync("fill_with_objects");
        await Recovery.BackUpAsync(bench.Warm, cluster);
        string rollback = $"{Recovery.Restore(cluster)} -Rollback";
        await bench.Warm.RunAsync(rollback);
        await bench.Warm.RunAsync(rollback);

        List<double>[] took;
        await Bench.RunLabAsync("delay", RoundTripMilliseconds);
        try
        {
            took = await Rounds.TakeAsync(
                rounds,
                () => bench.Warm.RunAsync($"{cluster.Topology} | Get-EtcdCluster"),
                () => bench.Warm.RunAsync($"{cluster.Topology} | Get-EtcdCluster -Detailed"),
                () => bench.Warm.RunAsync($"{rollback} -WhatIf"));
        }
        finally
        {
            await Bench.RunLabAsync("delay", "off");
        }

        yield return new($"`Get-EtcdCluster -Detailed`, round trip {RoundTripMilliseconds} ms", took[1], Status, took[0]) { Target = 3 };
        yield return new($"Preview of a rollback, round trip {RoundTripMilliseconds} ms", took[2], Status, took[0]) { Target = 3 };
    }
}
