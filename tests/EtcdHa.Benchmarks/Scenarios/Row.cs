using System.Globalization;

namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>One measurement, and the rival that it is compared with.</summary>
/// <param name="What">What the module did.</param>
/// <param name="Samples">One value per round.</param>
/// <param name="Rival">The manual procedure that did the same work in the same rounds; null if there is none.</param>
/// <param name="RivalSamples">The rival's value in each round.</param>
internal sealed record Row(string What, IReadOnlyList<double> Samples, string? Rival = null, IReadOnlyList<double>? RivalSamples = null)
{
    public const string Heading = "| Scenario | EtcdHa | Compared with | Time | Ratio | Target |\n| --- | --: | --- | --: | --: | --- |";

    public string Unit { get; init; } = "ms";

    /// <summary>The upper limit for the ratio, or for the value if there is no rival.</summary>
    public double? Target { get; init; }

    /// <summary>The reason that is printed if the target is missed.</summary>
    public string? IfMissed { get; init; }

    /// <summary>The name of the row in the chart; null if the chart omits the row. The row must have a rival.</summary>
    public string? Label { get; init; }

    public double Value => Median(Samples);
    public double? RivalValue => RivalSamples is null ? null : Median(RivalSamples);
    public double? Ratio => Value / RivalValue;
    public bool? IsMet => Target is null ? null : (Ratio ?? Value) <= Target;

    public static double Median(IEnumerable<double> values)
    {
        double[] sorted = [.. values.Order()];
        return sorted[sorted.Length / 2];
    }

    public override string ToString()
    {
        string? limit = Rival is null ? Amount(Target) : Target?.ToString(CultureInfo.InvariantCulture);
        string target = IsMet is { } isMet ? $"≤ {limit}: {(isMet ? "met" : $"**missed** {IfMissed}".TrimEnd())}" : "";
        return FormattableString.Invariant($"| {What} | {Amount(Value)} | {Rival} | {Amount(RivalValue)} | {Ratio:0.00} | {target} |");
    }

    private string Amount(double? value) => value switch
    {
        null => "",
        >= 1000 when Unit == "ms" => FormattableString.Invariant($"{value / 1000:0.0#} s"),
        _ => FormattableString.Invariant($"{value:0} {Unit}"),
    };
}
