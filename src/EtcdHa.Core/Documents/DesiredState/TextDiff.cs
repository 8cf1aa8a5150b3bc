using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using DiffPlex.Renderer;
using EtcdHa.Core.Configuration.Text;

namespace EtcdHa.Core.Documents.DesiredState;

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
        IEnumerable<string> lines = diff.Split(["\r\n", "\n"], StringSplitOptions.RemoveEmptyEntries).Skip(2);
        return WithoutSecrets(lines, Redaction.DiffLines(old), Redaction.DiffLines(desired));
    }

    /// <summary>Returns only the removed and the added lines of two lists, in the format of <see cref="Unified"/>.</summary>
    public static string CompareSettings(string[] before, string[] after)
        => string.Concat([.. before.Except(after).Select(line => $"-{line}\n"), .. after.Except(before).Select(line => $"+{line}\n")]);

    /// <summary>Returns the added and removed lines of a diff from <see cref="Unified"/>, with their signs.</summary>
    public static IEnumerable<string> ChangedLines(string diff) => diff.Split('\n').Where(line => line is ['+' or '-', ..]);

    // Takes each line from the masked texts, because the name that marks a value as secret can be outside the hunk.
    private static string WithoutSecrets(IEnumerable<string> diff, string[] old, string[] desired)
    {
        var result = new StringBuilder();
        int oldIndex = 0;
        int desiredIndex = 0;
        foreach (string line in diff)
        {
            switch (line[0])
            {
                case '@':
                    GroupCollection start = HunkStart().Match(line).Groups;
                    oldIndex = int.Parse(start["old"].ValueSpan, CultureInfo.InvariantCulture) - 1;
                    desiredIndex = int.Parse(start["desired"].ValueSpan, CultureInfo.InvariantCulture) - 1;
                    result.Append(Header(line));
                    break;
                case '-':
                    result.Append('-').Append(old[oldIndex++]);
                    break;
                case '+':
                    result.Append('+').Append(desired[desiredIndex++]);
                    break;
                default:
                    result.Append(' ').Append(old[oldIndex++]);
                    desiredIndex++;
                    break;
            }

            result.Append('\n');
        }

        return result.ToString();
    }

    // For an empty text, DiffPlex writes line 1 in the hunk header, but diff(1) and patch(1) use line 0.
    private static string Header(string line)
        => line.Replace("-1,0 ", "-0,0 ", StringComparison.Ordinal).Replace("+1,0 ", "+0,0 ", StringComparison.Ordinal);

    // Removes the final line ending, which DiffPlex would show as an extra line. DiffPlex also ends a line at a single carriage return.
    private static string Normalize(string text)
    {
        text = text.ReplaceLineEndings("\n");
        return text.EndsWith('\n') ? text[..^1] : text;
    }

    [GeneratedRegex(@"^@@ -(?<old>[0-9]+)\S* \+(?<desired>[0-9]+)", RegexOptions.CultureInvariant)]
    private static partial Regex HunkStart();
}
