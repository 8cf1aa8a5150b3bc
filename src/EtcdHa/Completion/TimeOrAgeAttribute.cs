using System.Globalization;
using System.Text.RegularExpressions;

namespace EtcdHa.Completion;

/// <summary>Lets a parameter for a point in time also accept an age, such as <c>10m</c>.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed partial class TimeOrAgeAttribute : DurationTransformationAttribute
{
    /// <summary>Converts the value to a <see cref="DateTimeOffset"/>. A time without a time zone is local.</summary>
    /// <exception cref="ArgumentTransformationMetadataException">The argument is neither a time nor a duration.</exception>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        object? value = inputData.Unwrapped();
        if (value is null or DateTimeOffset)
        {
            return value;
        }

        if (value is DateTime date)
        {
            return new DateTimeOffset(date.ToUniversalTime());
        }

        if (value is string text && !Age().IsMatch(text))
        {
            return ParseTime(text.Trim());
        }

        TimeSpan age = ((TimeSpan)base.Transform(engineIntrinsics, inputData).Unwrapped()!).Duration();
        DateTimeOffset now = DateTimeOffset.UtcNow;
        return age < now - DateTimeOffset.UnixEpoch ? now - age : DateTimeOffset.UnixEpoch;
    }

    private static DateTimeOffset ParseTime(string text)
    {
        // A culture with another calendar would read the year of an ISO date in that calendar.
        CultureInfo culture = IsoDate().IsMatch(text) ? CultureInfo.InvariantCulture : CultureInfo.CurrentCulture;

        // A date with another culture's separator may also have that culture's order of day and month.
        Match date = DayAndMonth().Match(text);
        bool isAmbiguous = date.Success
            && !culture.DateTimeFormat.DateSeparator.Contains(date.Groups["separator"].Value, StringComparison.Ordinal);
        if (isAmbiguous || !DateTimeOffset.TryParse(text, culture, out DateTimeOffset time))
        {
            throw new ArgumentTransformationMetadataException(
                $"'{text}' is neither an age nor a time in the current culture, '{CultureInfo.CurrentCulture.Name}'. "
                + "Write an age such as 15m or 2d, or a time as 'yyyy-MM-dd HH:mm'.");
        }

        return time;
    }

    // A number with or without units, or days.hours:minutes. A text such as 10:30 is a time of today.
    [GeneratedRegex(@"\A\s*[-+]?([0-9]*\.?[0-9]+(\p{L}[\p{L}0-9.]*)?|[0-9]+\.[0-9]+:[0-9:.]+)\s*\z")]
    private static partial Regex Age();

    [GeneratedRegex(@"\A[0-9]{4}-")]
    private static partial Regex IsoDate();

    // Two numbers that can both be a month.
    [GeneratedRegex(@"\A(0?[1-9]|1[0-2])(?<separator>[./-]) ?(0?[1-9]|1[0-2])\b")]
    private static partial Regex DayAndMonth();
}
