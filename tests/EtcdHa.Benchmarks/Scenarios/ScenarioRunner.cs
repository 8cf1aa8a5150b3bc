using System.Diagnostics;
using System.Runtime.InteropServices;

namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>Measures the commands that an operator waits for. Prints a Markdown table, and writes the rows as JSON.</summary>
internal static class ScenarioRunner
{
    // Neighbors that need the same cluster share it.
    private static readonly (string Name, int Rounds, Func<Bench, int, IAsyncEnumerable<Row>> Measure)[] All =
    [
        ("SingleNode", 3, Outages.SingleNodeAsync),
        ("Survivor", 3, Outages.SurvivorAsync),
        ("External", 3, Outages.ExternalAsync),
        ("Install", 3, NewCluster.InstallAsync),
        ("Roll", 3, RollingChanges.FlagAsync),
        ("Upgrade", 3, RollingChanges.UpgradeAsync),
        ("Health", 51, RunningCluster.HealthAsync),
        ("Programs", 1, RunningCluster.ProgramsAsync),
        ("DeadStatus", 3, DeadHosts.StatusAsync),
        ("DeadBackup", 1, DeadHosts.BackupAsync),
        ("DeadRestore", 1, DeadHosts.RestoreAsync),
        ("Fleet", 1, RunningCluster.FleetAsync),
        ("SlowLink", 3, SlowLink.MeasureAsync),
        ("Backup", 3, Recovery.BackupAsync),
        ("Restore", 1, Recovery.RestoreAsync),
        ("Rollback", 1, Recovery.RollbackAsync),
        ("Memory", 1, Recovery.MemoryAsync),
        ("Large", 1, Recovery.LargeAsync),
    ];

    public static string[] Names => [.. All.Select(scenario => scenario.Name)];

    /// <param name="module">The module's manifest.</param>
    /// <param name="file">The JSON file.</param>
    /// <param name="rounds">0 for each scenario's default.</param>
    /// <param name="names">The scenarios; empty for all.</param>
    /// <returns>False if a scenario failed. A missed target is a result, not a failure.</returns>
    public static async Task<bool> RunAsync(string module, string file, int rounds, string[] names)
    {
        if (names.Except(Names, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } unknown)
        {
            Console.Error.WriteLine($"Unknown scenario {unknown}. The scenarios are: {string.Join(", ", Names)}.");
            return false;
        }

        using Bench bench = await Bench.OpenAsync(module);
        string machine = $"{Environment.ProcessorCount} cores, {RuntimeInformation.OSDescription}";
        Console.WriteLine($"{machine}\n\n{Row.Heading}");
        List<ScenarioResult> results = [];
        ScenarioResult.Write(file, results);
        bool hasFailed = false;
        foreach (var scenario in All.Where(s => names.Length == 0 || names.Contains(s.Name, StringComparer.OrdinalIgnoreCase)))
        {
            long start = Stopwatch.GetTimestamp();
            List<Row> rows = [];
            try
            {
                await foreach (Row row in scenario.Measure(bench, rounds == 0 ? scenario.Rounds : rounds))
                {
                    Console.WriteLine(row);
                    rows.Add(row);
                }
            }
            catch (InvalidOperationException error)
            {
                Console.Error.WriteLine($"The scenario {scenario.Name} failed: {error.Message}");
                bench.DiscardCluster();
                hasFailed = true;
                continue;
            }

            int seconds = (int)Stopwatch.GetElapsedTime(start).TotalSeconds;
            results.Add(new(scenario.Name, DateOnly.FromDateTime(DateTime.UtcNow), machine, seconds, rows));
            ScenarioResult.Write(file, results);
        }

        Console.WriteLine($"\nThe scenarios took {results.Sum(r => r.Seconds)} s. The samples are in {file}.");
        return !hasFailed;
    }
}
