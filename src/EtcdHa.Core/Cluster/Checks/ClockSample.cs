using System.Globalization;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>The offset of a host's clock from the workstation's clock, measured over one round trip, as NTP does.</summary>
/// <param name="Offset">The offset; positive if the host is ahead of the workstation.</param>
/// <param name="Uncertainty">The maximum error of the offset: half of the network round-trip time.</param>
internal sealed record ClockSample(TimeSpan Offset, TimeSpan Uncertainty)
{
    /// <summary>Prints the host's time. It runs twice in one round trip, first and last.</summary>
    public static string Script(string when) => $"printf 'clock|%s\\n' \"$(date +%s.%N)\" # {when}";

    /// <summary>Null if the host reported no time.</summary>
    /// <param name="times">Unix times, such as <c>1764150000.123456789</c>. BusyBox prints only whole seconds.</param>
    public static ClockSample? Of(DateTimeOffset sent, DateTimeOffset answered, IReadOnlyList<string> times)
    {
        if (times.Count == 0 || Read(times[0]) is not { } first || Read(times[^1]) is not { } last)
        {
            return null;
        }

        TimeSpan networkTime = answered - sent - (last.Time - first.Time);
        TimeSpan rounded = first.HasFraction ? TimeSpan.Zero : TimeSpan.FromSeconds(0.5);
        TimeSpan uncertainty = TimeSpan.FromTicks(Math.Max(0, networkTime.Ticks / 2)) + rounded;
        return new(TimeSpan.FromTicks((first.Time - sent + (last.Time - answered)).Ticks / 2), uncertainty);
    }

    private static (DateTimeOffset Time, bool HasFraction)? Read(string text)
    {
        string[] parts = text.Split('.', 2);
        if (!long.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out long seconds)
            || seconds > DateTimeOffset.MaxValue.ToUnixTimeSeconds())
        {
            return null;
        }

        // If the host printed whole seconds, assume a fraction of half a second, which keeps the error within half a second.
        bool hasFraction = parts is [_, { Length: 9 } digits] && digits.All(char.IsAsciiDigit);
        TimeSpan fraction = hasFraction
            ? TimeSpan.FromTicks(long.Parse(parts[1], CultureInfo.InvariantCulture) / 100)
            : TimeSpan.FromSeconds(0.5);
        return (DateTimeOffset.FromUnixTimeSeconds(seconds) + fraction, hasFraction);
    }
}
