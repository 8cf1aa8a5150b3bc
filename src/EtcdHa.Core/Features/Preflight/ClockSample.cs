using System.Globalization;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>The offset of a host's clock from the workstation's clock, measured over one round trip, as NTP does.</summary>
/// <param name="Offset">The offset; positive if the host is ahead of the workstation.</param>
/// <param name="Uncertainty">The maximum error of the offset: half of the network round-trip time.</param>
internal sealed record ClockSample(TimeSpan Offset, TimeSpan Uncertainty)
{
    /// <summary>
    /// Returns a script that prints a host's current time. To measure the offset of the host's clock, EtcdHa runs this script twice in one
    /// SSH round trip: at the start and at the end of a batch of scripts.
    /// </summary>
    public static string Script(string when) => $"printf 'clock|%s\\n' \"$(date +%s.%N)\" # {when}";

    /// <summary>Computes the offset of a host's clock from the times that the host printed during one SSH round trip.</summary>
    /// <param name="times">The Unix times that the host printed, such as <c>1764150000.123456789</c>. BusyBox prints only whole
    /// seconds.</param>
    /// <returns>The clock offset and its uncertainty; null if the host reported no time.</returns>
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

        // If the host printed its time in whole seconds, the missing fraction is unknown. Assume half a second, so that the error is at
        // most half a second.
        bool hasFraction = parts is [_, { Length: 9 } digits] && digits.All(char.IsAsciiDigit);
        TimeSpan fraction = hasFraction
            ? TimeSpan.FromTicks(long.Parse(parts[1], CultureInfo.InvariantCulture) / 100)
            : TimeSpan.FromSeconds(0.5);
        return (DateTimeOffset.FromUnixTimeSeconds(seconds) + fraction, hasFraction);
    }
}
