using System.Globalization;
using EtcdHa.Benchmarks.Scenarios;

namespace EtcdHa.Benchmarks;

internal static class Program
{
    private const string Help = """
        EtcdHa.Benchmarks measure MODULE RESULTS ROUNDS [SCENARIO …]
            Measures a packaged module (MODULE is its EtcdHa.psd1), and writes the file RESULTS. With 0 ROUNDS, each scenario uses its
            default. Run this command in `lab exec`, or use build.ps1 -Task Benchmark.
        EtcdHa.Benchmarks record RESULTS PAGE
            Copies the scenarios in RESULTS to the table in PAGE (docs/speed.md), and to the JSON file next to that page.
        """;

    private static async Task<int> Main(string[] arguments)
    {
        switch (arguments)
        {
            case ["measure", var module, var results, var rounds, .. var names]:
                int count = int.Parse(rounds, CultureInfo.InvariantCulture);
                return await ScenarioRunner.RunAsync(Path.GetFullPath(module), results, count, names) ? 0 : 1;
            case ["record", var results, var page]:
                SpeedPage.Record(results, page);
                return 0;
            default:
                Console.Error.WriteLine(Help);
                return 2;
        }
    }
}
