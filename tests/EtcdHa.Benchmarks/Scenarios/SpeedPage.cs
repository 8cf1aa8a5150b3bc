namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>Writes the figures of docs/speed.md and of the benchmark's README.md, so that nobody copies them by hand.</summary>
internal static class SpeedPage
{
    private const string Begin = "<!-- Begin of the results. build.ps1 -Task Benchmark -Record writes them. -->";
    private const string End = "<!-- End of the results. -->";

    /// <summary>A scenario that was not measured keeps its recorded rows.</summary>
    public static void Record(string resultsFile, string repository)
    {
        string folder = Path.Combine(repository, "tests", "EtcdHa.Benchmarks");
        string recordFile = Path.Combine(folder, "speed.json");
        ScenarioResult[] newestFirst = [.. ScenarioResult.Read(resultsFile), .. ScenarioResult.Read(recordFile)];
        ScenarioResult[] results = [.. ScenarioRunner.Names.SelectMany(name => newestFirst.Where(r => r.Scenario == name).Take(1))];
        ScenarioResult.Write(recordFile, results);

        Write(Path.Combine(repository, "docs", "speed.md"), results, row => row.IsHeadline);
        Write(Path.Combine(folder, "README.md"), results, row => !row.IsHeadline);
    }

    private static void Write(string page, ScenarioResult[] results, Func<Row, bool> isShown)
    {
        ScenarioResult[] shown = [.. results.Where(result => result.Rows.Any(isShown))];
        IEnumerable<string> machines = shown.Select(result => result.Machine).Distinct();
        IEnumerable<string> rows = shown.SelectMany(result => result.Rows).Where(isShown).Select(row => row.ToString());
        string[] lines = [Row.Heading, .. rows, "", $"Measured with {string.Join(", and with ", machines)}."];
        if (File.ReadAllText(page).Split([Begin, End], StringSplitOptions.None) is not [var before, _, var after])
        {
            throw new InvalidDataException($"{page} must contain the lines '{Begin}' and '{End}'.");
        }

        File.WriteAllText(page, $"{before}{Begin}\n\n{string.Join('\n', lines)}\n\n{End}{after}");
    }
}
