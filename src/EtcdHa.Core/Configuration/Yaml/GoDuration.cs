using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace EtcdHa.Core.Configuration.Yaml;

/// <summary>
/// Parses and formats durations in the syntax of Go's <c>time.ParseDuration</c> and kubeadm's files: <c>8760h</c>, <c>1h30m</c>,
/// <c>1.5s</c>.
/// </summary>
internal static partial class GoDuration
{
    /// <summary>The longest duration that Go can represent (about 292 years), rounded down to whole hours.</summary>
    public static TimeSpan Max { get; } = TimeSpan.FromHours(2562047);

    /// <summary>Formats a duration as hours, minutes and seconds, and omits the parts that are zero.</summary>
    public static string Format(TimeSpan value)
    {
        if (value == TimeSpan.Zero)
        {
            return "0s";
        }

        // With a 64-bit integer, Math.Abs would overflow for TimeSpan.MinValue.
        decimal ticks = Math.Abs((decimal)value.Ticks);
        decimal hours = decimal.Floor(ticks / TimeSpan.TicksPerHour);
        decimal minutes = decimal.Floor(ticks % TimeSpan.TicksPerHour / TimeSpan.TicksPerMinute);
        decimal seconds = ticks % TimeSpan.TicksPerMinute / TimeSpan.TicksPerSecond;
        var text = new StringBuilder(value < TimeSpan.Zero ? "-" : "");
        foreach ((decimal amount, char unit) in new[] { (hours, 'h'), (minutes, 'm'), (seconds, 's') })
        {
            if (amount != 0)
            {
                text.Append(amount.ToString("0.#######", CultureInfo.InvariantCulture)).Append(unit);
            }
        }

        return text.ToString();
    }

    /// <summary>As in Go, the maximum is 292 years. The result is truncated to a multiple of 100 ns.</summary>
    public static bool TryParse(string text, out TimeSpan value)
    {
        value = TimeSpan.Zero;
        Match match = Form().Match(text);
        if (!match.Success)
        {
            return false;
        }

        bool isNegative = text[0] == '-';
        UInt128 sum = 0;
        foreach ((Capture number, Capture unit) in match.Groups["number"].Captures.Zip(match.Groups["unit"].Captures))
        {
            if (Nanoseconds(number.Value, UnitNanoseconds(unit.Value)) is not UInt128 part)
            {
                return false;
            }

            sum += part;
            if (sum > MinMagnitude)
            {
                return false;
            }
        }

        if (sum == MinMagnitude && !isNegative)
        {
            return false;
        }

        value = TimeSpan.FromTicks((long)(sum / TimeSpan.NanosecondsPerTick) * (isNegative ? -1 : 1));
        return true;
    }

    // Go stores a duration as int64 nanoseconds, so the largest magnitude is that of -2^63.
    private static UInt128 MinMagnitude => (UInt128)1 << 63;

    // "unit" is the unit's length in nanoseconds. Returns null if the result is too large for Go.
    private static UInt128? Nanoseconds(string number, ulong unit)
    {
        string[] parts = number.Split('.');
        if (!UInt128.TryParse("0" + parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out UInt128 whole) || whole > MinMagnitude)
        {
            return null;
        }

        UInt128 sum = (whole * unit) + FractionNanoseconds(parts.Length > 1 ? parts[1] : "", unit);
        return sum <= MinMagnitude ? sum : null;
    }

    // Like Go, uses floating-point arithmetic and ignores digits that would overflow a 64-bit integer.
    private static ulong FractionNanoseconds(string digits, ulong unit)
    {
        ulong fraction = 0;
        double scale = 1;
        foreach (char digit in digits)
        {
            if (fraction > long.MaxValue / 10 || (fraction * 10) + (ulong)(digit - '0') > MinMagnitude)
            {
                break;
            }

            fraction = (fraction * 10) + (ulong)(digit - '0');
            scale *= 10;
        }

        return (ulong)(fraction * (unit / scale));
    }

    private static ulong UnitNanoseconds(string unit) => unit switch
    {
        "ns" => 1,
        "us" or "\u00B5s" or "\u03BCs" => 1_000,
        "ms" => 1_000_000,
        "s" => 1_000_000_000,
        "m" => 60_000_000_000,
        _ => 3_600_000_000_000,
    };

    // Go accepts "us", the micro sign (U+00B5) and the Greek letter mu (U+03BC) for microseconds.
    [GeneratedRegex(
        @"\A[-+]?(0|((?<number>[0-9]+(\.[0-9]*)?|\.[0-9]+)(?<unit>ns|us|\u00B5s|\u03BCs|ms|s|m|h))+)\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Form();
}
