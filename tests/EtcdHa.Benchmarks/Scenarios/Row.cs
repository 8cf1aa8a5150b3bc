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

    // A median alone would hide rounds that differ by more than this factor.
    private const double WideSpread = 1.5;

    public string Unit { get; init; } = "ms";

    /// <summary>Whether the result is the difference to the rival in timeouts, instead of the ratio.</summary>
    public bool CountsTimeouts { get; init; }

    /// <summary>Whether the rival's fastest round counts, instead of its median.</summary>
    public bool TakesFastestRival { get; init; }

    /// <summary>Whether the row stands in docs/speed.md, instead of the benchmark's README.md.</summary>
    public bool IsHeadline { get; init; }

    /// <summary>The upper limit for the result, or for the value if there is no rival.</summary>
    public required double Target { get; init; }

    private double Result
    {
        get
        {
            double own = Median(Samples);
            if (RivalSamples is null)
            {
                return own;
            }

            double rival = TakesFastestRival ? RivalSamples.Min() : Median(RivalSamples);
            return CountsTimeouts ? Math.Round((own - rival) / TimeoutMilliseconds, 1) : Math.Round(own / rival, 2);
        }
    }

    public override string ToString()
    {
        string limit = RivalSamples is null ? Amount(Target) : Invariant($"{Target:0.0}");
        return $"{WithoutTarget()} {limit}, {(Result <= Target ? "met" : "**missed**")} |";
    }

    private string WithoutTarget()
    {
        if (RivalSamples is null)
        {
            return $"| {What} | {Summary(Samples)} | | | |";
        }

        string shown = CountsTimeouts ? Invariant($"{Result:+0.0;-0.0;0.0} timeouts") : Invariant($"{Result:0.00} times");
        string basis = TakesFastestRival ? " over the fastest round" : "";
        return $"| {What} | {Summary(Samples)} | {Rival} | {Summary(RivalSamples)} | {shown}{basis} |";
    }

    private static double Median(IEnumerable<double> values)
    {
        double[] sorted = [.. values.Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }

    private string Summary(IReadOnlyList<double> rounds)
    {
        string median = Amount(Median(rounds));
        return rounds.Max() > WideSpread * rounds.Min() ? $"{median} ({Amount(rounds.Min())} to {Amount(rounds.Max())})" : median;
    }

    private string Amount(double value)
        => Unit == "ms" && value >= 1000 ? Invariant($"{value / 1000:0.0} s") : Invariant($"{value:0} {Unit}").TrimEnd();
}
