using System.Globalization;
using System.Text.RegularExpressions;
using DiffPlex.Renderer;

namespace EtcdHa.Core.Documents.Steps;

/// <summary>The unified diff of two short texts, with three lines of context. Values that look like secrets are hidden.</summary>
internal static partial class TextDiff
{
    // The limit for old lines times new lines. A larger diff would be slow to compute and too long to be useful.
    private const int MaxLinePairs = 4_000_000;

    /// <summary>Returns the unified diff of two texts, without file headers. The diff is empty if the texts have the same lines.</summary>
    public static string Unified(string before, string after)
    {
        string old = Normalize(before);
        string desired = Normalize(after);
        int oldLines = old.AsSpan().Count('\n') + 1;
        int desiredLines = desired.AsSpan().Count('\n') + 1;
        if ((long)oldLines * desiredLines > MaxLinePairs)
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"(too long to compare: the current file has {oldLines} lines, and the desired file has {desiredLines} lines)");
        }

        string diff = UnidiffRenderer.GenerateUnidiff(old, desired, ignoreWhitespace: false);
        return string.Concat(diff.Split(["\r\n", "\n"], StringSplitOptions.RemoveEmptyEntries).Skip(2)
            .Select(line => line[0] == '@' ? $"{Header(line)}\n" : $"{line[0]}{WithoutSecret(line[1..])}\n"));
    }

    /// <summary>Returns the added and removed lines of a diff from <see cref="Unified"/>, with their signs.</summary>
    public static IEnumerable<string> ChangedLines(string diff) => diff.Split('\n').Where(line => line is ['+' or '-', ..]);

    // For an empty text, DiffPlex writes line 1 in the hunk header, but diff(1) and patch(1) use line 0.
    private static string Header(string line)
        => line.Replace("-1,0 ", "-0,0 ", StringComparison.Ordinal).Replace("+1,0 ", "+0,0 ", StringComparison.Ordinal);

    // Removes the final line ending, which DiffPlex would show as an extra line.
    private static string Normalize(string text)
    {
        text = text.Replace("\r\n", "\n", StringComparison.Ordinal);
        return text.EndsWith('\n') ? text[..^1] : text;
    }

    // A kubeadm configuration may contain join tokens and keys. A drop-in may contain a proxy password, a secret variable or an HTTP
    // header. initialClusterToken is not a secret, so it stays visible.
    private static string WithoutSecret(string line) => Assigned().Replace(Secret().Replace(line, "$1(hidden)"), "(hidden)");

    [GeneratedRegex(
        """^([\s-]*["']?(?!initialClusterToken)[A-Za-z]*(?:token|certificateKey|password|secret)["']?\s*:\s*)\S.*$""",
        RegexOptions.CultureInvariant | RegexOptions.IgnoreCase)]
    private static partial Regex Secret();

    [GeneratedRegex(
        @"(?<=://[^\s/@]*:)[^\s/@]+(?=@)|(?<=(?<![-\w])\w*(?:token|pass|secret|key)\w*=|-url-header=|\b(?:bearer|basic)\s).+",
        RegexOptions.CultureInvariant | RegexOptions.IgnoreCase)]
    private static partial Regex Assigned();
}
