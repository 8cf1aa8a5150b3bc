using System.Globalization;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Completion;

/// <summary>
/// Lets a <see cref="TimeSpan"/> parameter accept kubeadm durations, such as <c>8760h</c> or <c>1h30m</c>, and days, such as <c>365d</c>.
/// Depending on the parameter, a number without a unit is either read as seconds or refused. Without this attribute, PowerShell would read
/// such a number as ticks of 100 ns.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
public class DurationTransformationAttribute : ArgumentTransformationAttribute
{
    /// <summary>Whether a number without a unit is read as seconds.</summary>
    private protected virtual bool BareIsSeconds => false;

    /// <summary>Converts a kubeadm duration, such as <c>1h30m</c>, or text in the .NET format <c>d.hh:mm:ss</c> to a TimeSpan.</summary>
    /// <exception cref="ArgumentTransformationMetadataException">The argument is a number without a unit, or is not a duration.</exception>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        object? value = inputData.Unwrapped();
        if (value is null or TimeSpan)
        {
            return inputData;
        }

        // For a number that was typed as an argument, ConvertTo<string> recovers the typed text. The value of 1.5s is already rounded.
        string typed = LanguagePrimitives.ConvertTo<string>(inputData).Trim();
        string text = IsNumber(typed, out _) ? NumberText.WithUnit(value) ?? typed : typed;
        try
        {
            return Parse(text);
        }
        catch (OverflowException e)
        {
            throw new ArgumentTransformationMetadataException($"'{text}' is too long for a duration. {Forms}", e);
        }
    }

    private TimeSpan Parse(string text)
    {
        if (IsNumber(text, out double seconds))
        {
            // Zero needs no unit, as in Go.
            return seconds == 0 || (BareIsSeconds && seconds > 0)
                ? TimeSpan.FromSeconds(seconds)
                : throw new ArgumentTransformationMetadataException($"'{text}' has no unit. {Forms}");
        }

        // M is not lowered, because it may mean months.
        string lower = text.Replace('D', 'd').Replace('H', 'h').Replace('S', 's');
        if (GoDuration.TryParse(lower, out TimeSpan duration))
        {
            return duration;
        }

        if (lower.Split('d') is [var count, var rest] && IsNumber(count, out double days)
            && (rest.Length == 0 || GoDuration.TryParse(rest, out duration)))
        {
            return TimeSpan.FromDays(days) + (double.IsNegative(days) ? -duration : duration);
        }

        return TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out TimeSpan time) && time >= TimeSpan.Zero
            ? time
            : throw new ArgumentTransformationMetadataException($"'{text}' is not a duration. {Forms}");
    }

    private const string Forms = "Write a duration such as 8760h, 365d, 1h30m or 365.00:00:00 (days.hours:minutes:seconds).";

    private static bool IsNumber(string text, out double number)
        => double.TryParse(text, NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out number)
            && double.IsFinite(number);
}
