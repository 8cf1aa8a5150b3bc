using System.Globalization;
using System.Text.RegularExpressions;
using DiffPlex.Renderer;

namespace EtcdHa.Core.Documents.Steps;

/// <summary>The unified diff of two short texts, with three lines of context. Values that look like secrets are hidden.</summary>
internal static partial class TextDiff
{
    // Diff time grows with the product of the two line counts, and a diff above this limit is too long to be useful.
    private const int MaxLinePairs = 4_000_000;

    /// <summary>Returns the hunks without file headers, or an empty string if the texts have the same lines.</summary>
    public static string Unified(string before, string after)
    {
        (string old, string desired) = (Normalize(before), Normalize(after));
        (int oldLines, int desiredLines) = (old.AsSpan().Count('\n') + 1, desired.AsSpan().Count('\n') + 1);
        if ((long)oldLines * desiredLines > MaxLinePairs)
        {
            return string.Create(CultureInfo.InvariantCulture, $"(too long to compare: {oldLines} lines, {desiredLines} lines desired)");
        }

        string diff = UnidiffRenderer.GenerateUnidiff(old, desired, ignoreWhitespace: false);
        return string.Concat(diff.Split(["\r\n", "\n"], StringSplitOptions.RemoveEmptyEntries).Skip(2)
            .Select(line => line[0] == '@' ? $"{Header(line)}\n" : $"{line[0]}{WithoutSecret(line[1..])}\n"));
    }

    // diff(1) and patch(1) put an empty text at line 0, and DiffPlex puts it at line 1.
    private static string Header(string line)
        => line.Replace("-1,0 ", "-0,0 ", StringComparison.Ordinal).Replace("+1,0 ", "+0,0 ", StringComparison.Ordinal);

    // DiffPlex would show the line end of the last line as one more line.
    private static string Normalize(string text)
    {
        text = text.Replace("\r\n", "\n", StringComparison.Ordinal);
        return text.EndsWith('\n') ? text[..^1] : text;
    }

    // A hand-written kubeadm configuration may contain join tokens and keys; a generated one never does. initialClusterToken is not secret.
    // A drop-in may also contain secrets: a proxy password, an environment variable or an HTTP header.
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
