using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>Extracts the lines of the kubelet's journal that are worth quoting in an error message.</summary>
internal static partial class KubeletJournal
{
    private const int MaximumLines = 3;

    /// <summary>
    /// Returns the last three distinct errors without their klog headers, joined by <c>"; "</c>. If there are no errors, returns the last
    /// messages of any severity. Empty if the log is empty.
    /// </summary>
    /// <param name="journal">Oldest first. It can span several starts of a crashing kubelet.</param>
    public static string Excerpt(string journal)
    {
        LogLine[] lines = [.. journal.Split('\n').Where(l => !string.IsNullOrWhiteSpace(l)).Select(LogLine.Parse)];
        if (lines.Any(l => l.Level >= EtcdLogLevel.Error))
        {
            // A line without a klog header has no severity, and is kept.
            lines = [.. lines.Where(l => l.Level is null or >= EtcdLogLevel.Error)];
        }

        return RemoteText.LastDistinct(lines.Select(l => l.Text), MaximumLines);
    }

    /// <summary>Returns the last line that is an error; null if there is none.</summary>
    public static string? LastError(string[] journal)
    {
        int last = Array.FindLastIndex(journal, line => LogLine.Parse(line).Level >= EtcdLogLevel.Error);
        if (last < 0)
        {
            return null;
        }

        // klog starts a value that has several lines on the next line.
        bool continues = journal[last].EndsWith("=<", StringComparison.Ordinal) && last + 1 < journal.Length;
        return continues ? journal[last][..^1] + journal[last + 1].Trim() : journal[last];
    }

    /// <summary>Returns the reasons that the kubelet has logged for pods that it could not start, oldest first.</summary>
    public static IEnumerable<string> PodErrors(IEnumerable<string> journal) =>
        from line in journal
        let error = PodError().Match(line)
        where error.Success
        let reason = Redaction.Line(error.Groups["reason"].Value).Replace("\\", "", StringComparison.Ordinal)
        select TerminalText.Line(reason, maxLength: 800).Trim();

    // Kubernetes 1.21 changed this message of pod_workers.go from text to key-value pairs.
    [GeneratedRegex(@"Error syncing pod(, skipping"" err=""(?<reason>.*)"" pod=| .*, skipping: (?<reason>.*))")]
    private static partial Regex PodError();
}
