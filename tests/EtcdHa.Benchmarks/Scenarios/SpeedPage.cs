namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>Writes the figures of docs/speed.md, so that nobody copies them by hand.</summary>
internal static class SpeedPage
{
    private const string Begin = "<!-- Begin of the results. build.ps1 -Task Benchmark -Record writes them. -->";
    private const string End = "<!-- End of the results. -->";

    /// <summary>A scenario that was not measured keeps its recorded rows.</summary>
    public static void Record(string resultsFile, string page)
    {
        string text = File.ReadAllText(page);
        if (text.Split([Begin, End], StringSplitOptions.None) is not [var before, _, var after])
        {
            throw new InvalidDataException($"{page} must contain the lines '{Begin}' and '{End}'.");
        }

        string recordFile = Path.ChangeExtension(page, "json");
        ScenarioResult[] newestFirst = [.. ScenarioResult.Read(resultsFile), .. ScenarioResult.Read(recordFile)];
        ScenarioResult[] results = [.. ScenarioRunner.Names.SelectMany(name => newestFirst.Where(r => r.Scenario == name).Take(1))];
        ScenarioResult.Write(recordFile, results);

        IEnumerable<string> runs = results.Select(r => FormattableString.Invariant($"on {r.Date:yyyy-MM-dd} with {r.Machine}")).Distinct();
        File.WriteAllText(page, $"""
            {before}{Begin}

            Measured {string.Join(", and ", runs)}.

            {Row.Heading}
            {string.Join('\n', results.SelectMany(r => r.Rows))}

            {End}{after}
            """);
    }
}
