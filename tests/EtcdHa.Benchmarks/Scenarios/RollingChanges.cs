using System.Globalization;

namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>The changes that restart one member at a time, on real kubelets.</summary>
internal static class RollingChanges
{
    private const string OldTag = "3.5.16-0";
    private const string Rival = "editing each manifest in place, with 5 healthy seconds in between";

    public static async IAsyncEnumerable<Row> FlagAsync(Bench bench, int rounds)
    {
        LabCluster cluster = new(bench);
        await cluster.ResetToRealKubeletsAsync();
        await bench.Warm.RunAsync($"{cluster.Topology} | {NewCluster.Install}");
        string file = $"{cluster.Folder}/etcd.yaml";
        int count = 20000;
        Rivalry flag = new(cluster);
        List<double>[] took = await Rounds.TakeAsync(rounds, () => flag.RivalAsync("roll"), ApplyAsync);
        foreach (Row row in flag.Rows("One changed flag", took))
        {
            yield return row;
        }

        async Task<double> ApplyAsync()
        {
            string[] others = [.. File.ReadLines(file).Where(line => !line.StartsWith("extraArgs", StringComparison.Ordinal))];
            await File.WriteAllLinesAsync(file, [.. others, $"extraArgs: {{snapshot-count: '{count++}'}}"]);
            return await flag.OwnAsync(() => bench.Warm.RunAsync($"{cluster.Topology} | {NewCluster.Install}"));
        }
    }

    public static async IAsyncEnumerable<Row> UpgradeAsync(Bench bench, int rounds)
    {
        LabCluster cluster = new(bench);
        Rivalry upgrade = new(cluster);
        string command = $"{cluster.Topology} | Update-EtcdCluster -EtcdVersion $lab.ImageTag.Split('-')[0] -Confirm:$false";
        List<double>[] took = await Rounds.TakeAsync(
            rounds,
            () => FromOldVersionAsync(() => upgrade.RivalAsync("upgrade")),
            () => FromOldVersionAsync(() => upgrade.OwnAsync(() => bench.Warm.RunAsync(command))));
        foreach (Row row in upgrade.Rows("An upgrade", took))
        {
            yield return row;
        }

        async Task<double> FromOldVersionAsync(Func<Task<double>> measure)
        {
            await cluster.ResetToRealKubeletsAsync();
            await cluster.RivalAsync("use_image", OldTag);
            await bench.Warm.RunAsync($"{cluster.Topology} | {NewCluster.Install}");
            return await measure();
        }
    }

    // Collects each member's time without etcd, for the module and for the rival.
    private sealed class Rivalry(LabCluster cluster)
    {
        private readonly List<double> _own = [];
        private readonly List<double> _rival = [];

        public Task<double> OwnAsync(Func<Task<double>> change) => WatchAsync(change, _own);

        public Task<double> RivalAsync(string function) => WatchAsync(() => cluster.RivalAsync(function), _rival);

        public Row[] Rows(string what, List<double>[] took) =>
        [
            new(what, took[1], Rival, took[0]) { Target = 0.5 },
            new($"{what}: each member's time without etcd", _own, "the same", _rival) { Target = 0.5 },
        ];

        private async Task<double> WatchAsync(Func<Task<double>> change, List<double> outages)
        {
            double took = 0;
            await cluster.WatchAsync("record_outages", async () => took = await change());
            outages.AddRange(File.ReadLines($"{cluster.Folder}/outages").Select(line => double.Parse(line, CultureInfo.InvariantCulture)));
            return took;
        }
    }
}
