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

        // PowerShell parses an unquoted 10s as a number, because the suffix s means Int16. ConvertTo<string> recovers the text that the
        // user typed, including the suffix.
        string text = LanguagePrimitives.ConvertTo<string>(inputData).Trim();
        try
        {
            return Parse(text, isNumeric: value is ValueType);
        }
        catch (OverflowException e)
        {
            throw new ArgumentTransformationMetadataException($"'{text}' is too long for a duration. {Forms}", e);
        }
    }

    private TimeSpan Parse(string text, bool isNumeric)
    {
        if (GoDuration.TryParse(text, out TimeSpan duration))
        {
            return duration;
        }

        if (text.IndexOf('d', StringComparison.OrdinalIgnoreCase) is > 0 and var end
            && long.TryParse(text[..end], NumberStyles.None, CultureInfo.InvariantCulture, out long days)
            && (end == text.Length - 1 || GoDuration.TryParse(text[(end + 1)..], out duration)))
        {
            return TimeSpan.FromDays(days) + duration;
        }

        if (BareIsSeconds && IsNumber(text))
        {
            return TimeSpan.FromSeconds(double.Parse(text, CultureInfo.InvariantCulture));
        }

        if (isNumeric || IsNumber(text))
        {
            throw new ArgumentTransformationMetadataException($"'{text}' has no unit. {Forms}");
        }

        return TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out TimeSpan time) && time >= TimeSpan.Zero
            ? time
            : throw new ArgumentTransformationMetadataException($"'{text}' is not a duration. {Forms}");
    }

    private const string Forms = "Write a duration such as 8760h, 365d, 1h30m or 365.00:00:00 (days.hours:minutes:seconds).";

    private static bool IsNumber(string text)
        => text.Length > 0 && text.All(c => char.IsAsciiDigit(c) || c == '.') && text.Count(c => c == '.') <= 1;
}
