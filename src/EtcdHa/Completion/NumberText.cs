using System.Collections;
using System.Globalization;

namespace EtcdHa.Completion;

/// <summary>
/// Returns a number to the text that the operator has typed. Without quotes, PowerShell reads the unit of 7d, 10s, 500us or 1y as a type
/// suffix, so only the number's type still shows the unit.
/// </summary>
internal static class NumberText
{
    /// <summary>Returns null if the value has no unit. The other suffixes, such as l and u, are not units of time.</summary>
    public static string? WithUnit(object? value) => value.Unwrapped() switch
    {
        decimal days => string.Create(CultureInfo.InvariantCulture, $"{days}d"),
        short seconds => string.Create(CultureInfo.InvariantCulture, $"{seconds}s"),
        ushort microseconds => string.Create(CultureInfo.InvariantCulture, $"{microseconds}us"),
        sbyte years => string.Create(CultureInfo.InvariantCulture, $"{years}y"),
        _ => null,
    };

    /// <exception cref="ArgumentTransformationMetadataException">The value may be a fraction that was rounded to zero.</exception>
    public static string Of(object? value) => value.Unwrapped() switch
    {
        // Zero turns many settings off.
        (short)0 => throw new ArgumentTransformationMetadataException(
            "Without quotes, PowerShell rounds a duration such as 0.5s to 0s. Write the value in quotes."),
        _ when WithUnit(value) is { } text => text,

        // 1.5PB is a double, whose default format has an exponent.
        double size when double.IsInteger(size) => size.ToString("F0", CultureInfo.InvariantCulture),
        var other => Convert.ToString(other, CultureInfo.InvariantCulture) ?? "",
    };

    /// <summary>Copies a hashtable whose values PowerShell will convert, which would drop a unit or add an exponent.</summary>
    public static Hashtable InValues(IDictionary map)
    {
        Hashtable copy = new(StringComparer.OrdinalIgnoreCase);
        foreach (DictionaryEntry entry in map)
        {
            copy[entry.Key] = entry.Value.Unwrapped() is double ? Of(entry.Value) : WithUnit(entry.Value) ?? entry.Value;
        }

        return copy;
    }
}
