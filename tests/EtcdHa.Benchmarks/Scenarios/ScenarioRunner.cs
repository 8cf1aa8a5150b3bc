using System.Runtime.InteropServices;
using System.Text.Json;

namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>
/// Measures the commands that an operator waits for, each with its rival. Prints a Markdown table, and writes the rows as JSON.
/// </summary>
internal static class ScenarioRunner
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    private static readonly (string Name, Func<Bench, IAsyncEnumerable<Row>> Measure)[] All =
    [
        ("Build", NewCluster.OfThreeAsync),
        ("Rsa", NewCluster.WithRsaAsync),
        ("Distant", NewCluster.DistantAsync),
        ("Members", NewCluster.OfEachSizeAsync),
        ("Copy", NewCluster.CopyAsync),
        ("Stop", NewCluster.StopAsync),
        ("Running", RunningCluster.QueriesAsync),
        ("Health", RunningCluster.HealthAsync),
        ("Programs", RunningCluster.ProgramsAsync),
        ("Roll", RunningCluster.RollAsync),
        ("Drill", RunningCluster.DrillAsync),
        ("Backup", Recovery.BackupAsync),
        ("Recovery", Recovery.OfMediumClusterAsync),
        ("LargeRestore", Recovery.OfLargeClusterAsync),
        ("RealRollback", Recovery.RollbackWithRealKubeletAsync),
        ("Several", NewCluster.SeveralAsync),
        ("TenClusters", RunningCluster.TenDistantAsync),
        ("Clusters", RunningCluster.ManyAsync),
        ("OtherBuild", RunningCluster.AgainstOtherBuildAsync),
        ("Start", Workstation.StartAsync),
        ("Artefacts", Workstation.ArtefactsAsync),
        ("KnownHosts", Workstation.KnownHostsAsync),
        ("Snapshot", Workstation.SnapshotAsync),
    ];

    /// <param name="module">The module's manifest.</param>
    /// <param name="file">The JSON file. The chart is written next to it.</param>
    /// <param name="names">The scenarios; empty for all.</param>
    public static async Task RunAsync(string module, string file, string[] names)
    {
        if (names.Except(All.Select(s => s.Name), StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } unknown)
        {
            throw new ArgumentException($"Unknown scenario {unknown}. The scenarios are: {string.Join(", ", All.Select(s => s.Name))}.");
        }

        using Bench bench = await Bench.OpenAsync(module);
        string? processor = File.ReadLines("/proc/cpuinfo").FirstOrDefault(l => l.StartsWith("model name", StringComparison.Ordinal));
        string machine = $"{Environment.ProcessorCount} cores ({processor?.Split(": ")[1]}), {RuntimeInformation.OSDescription}, "
            + $"{RuntimeInformation.FrameworkDescription}; the kubeadm guide with {bench.GuideTool}";
        Console.WriteLine($"{machine}\n\n{Row.Heading}");
        List<Row> rows = [];
        foreach (var scenario in All.Where(s => names.Length == 0 || names.Contains(s.Name, StringComparer.OrdinalIgnoreCase)))
        {
            await foreach (Row row in scenario.Measure(bench))
            {
                Console.WriteLine(row);
                rows.Add(row);
                await File.WriteAllTextAsync(file, JsonSerializer.Serialize(new { machine, rows }, Json) + "\n");
                await File.WriteAllTextAsync(Path.ChangeExtension(file, "svg"), Chart.Of(rows));
            }
        }
    }
}
