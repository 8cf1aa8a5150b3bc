using System.Globalization;
using EtcdHa.Benchmarks.Scenarios;

namespace EtcdHa.Benchmarks;

internal static class Program
{
    private const string Help = """
        EtcdHa.Benchmarks measure MODULE RESULTS ROUNDS [SCENARIO …]
            Measures a packaged module (MODULE is its EtcdHa.psd1), and writes the file RESULTS. With 0 ROUNDS, each scenario uses its
            default. Run this command in `lab exec`, or use build.ps1 -Task Benchmark.
        EtcdHa.Benchmarks record RESULTS REPOSITORY
            Copies the scenarios in RESULTS to docs/speed.md, and to README.md and speed.json in the benchmark's folder.
        """;

    private static async Task<int> Main(string[] arguments)
    {
        switch (arguments)
        {
            case ["measure", var module, var results, var rounds, .. var names]:
                int count = int.Parse(rounds, CultureInfo.InvariantCulture);
                return await ScenarioRunner.RunAsync(Path.GetFullPath(module), results, count, names) ? 0 : 1;
            case ["record", var results, var repository]:
                SpeedPage.Record(results, repository);
                return 0;
            default:
                Console.Error.WriteLine(Help);
                return 2;
        }
    }
}
