using static System.FormattableString;

namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>One measurement, and the rival that it is compared with.</summary>
/// <param name="What">What the module did.</param>
/// <param name="Samples">One value per round.</param>
/// <param name="Rival">The work that was measured for comparison in the same run; null if there is none.</param>
/// <param name="RivalSamples">The rival's value in each round.</param>
internal sealed record Row(string What, IReadOnlyList<double> Samples, string? Rival = null, IReadOnlyList<double>? RivalSamples = null)
{
    public const string Heading = """
        | Operation | EtcdHa | Compared with | Time | Result | Target |
        | --- | --: | --- | --: | --: | --- |
        """;

    // The time that Get-EtcdCluster waits for a dead host by default.
    private const double TimeoutMilliseconds = 10_000;

    public string Unit { get; init; } = "ms";

    /// <summary>Whether the result is the difference to the rival in timeouts, instead of the ratio.</summary>
    public bool CountsTimeouts { get; init; }

    /// <summary>The upper limit for the result, or for the value if there is no rival.</summary>
    public required double Target { get; init; }

    public override string ToString()
    {
        double value = Median(Samples);
        if (RivalSamples is null)
        {
            return $"| {What} | {Amount(value)} | | | | {Verdict(value, Amount(Target))} |";
        }

        double rival = Median(RivalSamples);
        double result = CountsTimeouts ? Math.Round((value - rival) / TimeoutMilliseconds, 1) : Math.Round(value / rival, 2);
        string shown = CountsTimeouts ? Invariant($"{result:+0.0;-0.0;0.0} timeouts") : Invariant($"{result:0.00} times");
        return $"| {What} | {Amount(value)} | {Rival} | {Amount(rival)} | {shown} | {Verdict(result, Invariant($"{Target:0.0}"))} |";
    }

    private static double Median(IEnumerable<double> values)
    {
        double[] sorted = [.. values.Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }

    private string Verdict(double result, string limit) => $"{limit}, {(result <= Target ? "met" : "**missed**")}";

    private string Amount(double value)
        => Unit == "ms" && value >= 1000 ? Invariant($"{value / 1000:0.0} s") : Invariant($"{value:0} {Unit}").TrimEnd();
}
