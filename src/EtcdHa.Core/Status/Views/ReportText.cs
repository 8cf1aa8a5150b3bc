using System.Globalization;

namespace EtcdHa.Core.Status.Views;

/// <summary>Formats the values of a report, independently of the culture.</summary>
internal static class ReportText
{
    /// <summary>Formats a time in UTC for JSON, such as <c>2026-11-26T10:44:41Z</c>.</summary>
    public static string Time(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    /// <summary>Formats a time in UTC for display, such as <c>2026-11-26 10:44:41</c>.</summary>
    public static string Moment(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);

    /// <summary>Formats a date in UTC, such as <c>2026-11-26</c>.</summary>
    public static string Day(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    /// <summary>Formats a duration, such as <c>12.3 ms</c>, <c>4.56 s</c> or <c>2 min 5 s</c>.</summary>
    public static string Duration(double seconds) => seconds switch
    {
        < 1 => string.Create(CultureInfo.InvariantCulture, $"{seconds * 1000:0.#} ms"),
        < 60 => string.Create(CultureInfo.InvariantCulture, $"{seconds:0.##} s"),
        _ when seconds % 60 < 0.5 => string.Create(CultureInfo.InvariantCulture, $"{Math.Floor(seconds / 60):0} min"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{Math.Floor(seconds / 60):0} min {Math.Floor(seconds % 60):0} s"),
    };

    /// <summary>
    /// Formats a number of hours. From 48 hours on, the equivalent in days or years is appended, as in <c>8760 h (365 days)</c>.
    /// </summary>
    public static string Hours(double hours) => hours switch
    {
        >= 2 * 8760 => string.Create(CultureInfo.InvariantCulture, $"{hours:0.##} h ({hours / 8760:0.#} years)"),
        >= 48 => string.Create(CultureInfo.InvariantCulture, $"{hours:0.##} h ({hours / 24:0.#} days)"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{hours:0.##} h"),
    };
}
