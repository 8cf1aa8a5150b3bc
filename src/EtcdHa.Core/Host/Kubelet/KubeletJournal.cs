using System.Text.RegularExpressions;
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
        (string Severity, string Text)[] lines = [.. journal.Split('\n').Where(l => !string.IsNullOrWhiteSpace(l)).Select(Parse)];
        if (lines.Any(l => l.Severity is "E" or "F"))
        {
            // A line without a klog header has no severity, and is kept.
            lines = [.. lines.Where(l => l.Severity is "E" or "F" or "")];
        }

        return RemoteText.LastDistinct(lines.Select(l => l.Text), MaximumLines);
    }

    /// <summary>Returns the reasons that the kubelet has logged for pods that it could not start, oldest first.</summary>
    public static IEnumerable<string> PodErrors(IEnumerable<string> journal) =>
        from line in journal
        let error = PodError().Match(line)
        where error.Success
        select RemoteText.Clean(error.Groups["reason"].Value.Replace("\\", "", StringComparison.Ordinal));

    private static (string Severity, string Text) Parse(string line)
    {
        Match header = KlogHeader().Match(line);
        return header.Success ? (header.Groups[1].Value, line[header.Length..]) : ("", line);
    }

    // Kubernetes 1.21 changed this message of pod_workers.go from text to key-value pairs.
    [GeneratedRegex(@"Error syncing pod(, skipping"" err=""(?<reason>.*)"" pod=| .*, skipping: (?<reason>.*))")]
    private static partial Regex PodError();

    // Matches the header of a kubelet log line. The format is "Lmmdd hh:mm:ss.uuuuuu threadid file:line] text" (k8s.io/klog).
    [GeneratedRegex(@"^([IWEF])\d{4} [\d:.]+\s+\d+ [^\]]+\] ")]
    private static partial Regex KlogHeader();
}
