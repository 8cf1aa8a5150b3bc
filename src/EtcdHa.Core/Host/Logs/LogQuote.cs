using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Logs;

/// <summary>Quotes log lines with their age, so that the reader does not take an old line for the current cause.</summary>
internal static class LogQuote
{
    /// <summary>Returns the lines, joined by semicolons; empty if there are none. Lines of the same age share it.</summary>
    public static string Of(params IEnumerable<LogLine> lines) => string.Join(
        "; ",
        from line in lines
        group line.Text by When(line) into same
        let text = RemoteText.LastDistinct(same, int.MaxValue)
        select same.Key.Length == 0 ? text : text.TrimEnd('.') + same.Key);

    /// <summary>For text from a query that reads no more than the last minute of a log.</summary>
    public static string FromLastMinute(string text) => Of(text, TimeSpan.Zero);

    public static string Of(string text, TimeSpan age) => $"{text.TrimEnd('.')}, logged {Ago(age)}";

    // Seconds would keep the same finding of several hosts from being merged.
    public static string Ago(TimeSpan age) => age switch
    {
        { TotalMinutes: < 1 } => "less than a minute ago",
        { TotalHours: < 2 } => $"{Plural.Of((long)age.TotalMinutes, "minute")} ago",
        { TotalDays: < 2 } => $"{Plural.Of((long)age.TotalHours, "hour")} ago",
        _ => $"{Plural.Of((long)age.TotalDays, "day")} ago",
    };

    private static string When(LogLine line)
    {
        if (line.Age is not { } age)
        {
            return "";
        }

        return Of("", age) + (line.IsOfEarlierContainer ? " by an earlier container" : "");
    }
}
