using System.Globalization;

namespace EtcdHa.Core.Host.BackupTimer;

/// <summary>The time in a backup's file name, such as <c>2026-12-23T041731Z</c>, on the hosts and on the workstation.</summary>
internal static class BackupNameTime
{
    private const string Pattern = "yyyy-MM-dd'T'HHmmss'Z'";

    public static string Format(DateTimeOffset time) => time.UtcDateTime.ToString(Pattern, CultureInfo.InvariantCulture);

    /// <summary>Null if the text is no such time.</summary>
    public static DateTimeOffset? Parse(string text)
        => DateTimeOffset.TryParseExact(text, Pattern, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : null;
}
