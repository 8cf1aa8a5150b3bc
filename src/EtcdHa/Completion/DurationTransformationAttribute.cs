using System.Globalization;
using EtcdHa.Core.Spec.Yaml;

namespace EtcdHa.Completion;

/// <summary>Lets a parameter of <see cref="TimeSpan"/> also take durations as kubeadm writes them, such as <c>8760h</c> or <c>1h30m</c>,
/// and days, <c>365d</c>. A bare number is never ticks of 100 ns, as PowerShell would take it: seconds where a parameter says so, else
/// refused.</summary>
[AttributeUsage(AttributeTargets.Property)]
public class DurationTransformationAttribute : ArgumentTransformationAttribute
{
    /// <summary>Whether a number without a unit means seconds.</summary>
    private protected virtual bool BareIsSeconds => false;

    /// <summary>Translates kubeadm's form and .NET's, <c>d.hh:mm:ss</c>; a TimeSpan stays as it is.</summary>
    /// <exception cref="ArgumentTransformationMetadataException">A number without a unit, or a text of neither form.</exception>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        object? value = inputData.Unwrapped();
        if (value is null or TimeSpan)
        {
            return inputData;
        }

        // An unquoted 10s is a number to PowerShell (s: a short); converted to a string, an argument is again what was typed.
        string text = LanguagePrimitives.ConvertTo<string>(inputData).Trim();
        if (GoDuration.TryParse(text, out TimeSpan duration))
        {
            return duration;
        }

        if (text.IndexOf('d', StringComparison.OrdinalIgnoreCase) is > 0 and var end
            && int.TryParse(text[..end], NumberStyles.None, CultureInfo.InvariantCulture, out int days)
            && (end == text.Length - 1 || GoDuration.TryParse(text[(end + 1)..], out duration)))
        {
            return TimeSpan.FromDays(days) + duration;
        }

        if (BareIsSeconds && IsNumber(text))
        {
            return TimeSpan.FromSeconds(double.Parse(text, CultureInfo.InvariantCulture));
        }

        if (value is ValueType || IsNumber(text))
        {
            throw new ArgumentTransformationMetadataException($"'{text}' has no unit. {Forms}");
        }

        return TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out TimeSpan time)
            ? time
            : throw new ArgumentTransformationMetadataException($"'{text}' is not a duration. {Forms}");
    }

    private const string Forms = "Write a duration such as 8760h, 365d, 1h30m or 365.00:00:00 (days.hours:minutes:seconds).";

    private static bool IsNumber(string text)
        => text.Length > 0 && text.All(c => char.IsAsciiDigit(c) || c == '.') && text.Count(c => c == '.') <= 1;
}
