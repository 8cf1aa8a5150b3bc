using System.Globalization;
using System.Text.RegularExpressions;
using EtcdHa.Core.Features.Status;

namespace EtcdHa.Formatting;

/// <summary>
/// Produces the text that PowerShell displays for EtcdHa's output objects, through the views in Views.xml. Scripts should read the objects'
/// properties instead of parsing this text.
/// </summary>
public static partial class TextViews
{
    // The maximum length of an output line, chosen to fit a console window of 100 columns. The value is 99, because PowerShell wraps a line
    // that reaches the last column.
    private const int Width = 99;

    // Continues a command on the next line, so that the user can copy and run a wrapped command.
    private const string Backtick = " `";

    /// <summary>Returns the lines that display a summary of a cluster's status.</summary>
    public static IReadOnlyList<string> Cluster(EtcdClusterStatus cluster) => [.. StatusSummary.Of(cluster).SelectMany(Wrap)];

    /// <summary>The lines for one numbered recovery option: what to do, which data is lost, and the command.</summary>
    public static IReadOnlyList<string> RecoveryOption(EtcdRecoveryOption option)
    {
        if (option.Method == EtcdRecoveryMethod.None)
        {
            return [.. Wrap($"-  Not usable: {option.Source}"), .. Field("Reason", option.AvailableData)];
        }

        string?[] found =
        [
            option.AvailableData,
            option.Revision is { } revision ? string.Create(CultureInfo.InvariantCulture, $"revision {revision}") : null,
            option.WrittenAt is { } time ? $"written {Display.Moment(time)}" : null,
        ];
        return
        [
            .. Wrap($"{option.Number}. {option.Description}"),
            .. option.AvailableData.Length > 0 ? Field("Found", string.Join(", ", found.OfType<string>())) : [],
            .. Field("Data loss", option.DataLoss.Length > 0 ? option.DataLoss : "none"),
            .. option.Command.Length > 0 ? Field("Command", option.Command, Backtick) : [],
        ];
    }

    /// <summary>
    /// Returns the lines that display the result of an operation: its outcome, its details, and the state of the cluster afterwards.
    /// The errors are omitted, because the cmdlet's terminating error shows them.
    /// </summary>
    /// <param name="operation">The operation.</param>
    /// <param name="format">Formats a group of detail objects with PowerShell's default view. It is called once per object type, because a
    /// table can show only one type.</param>
    public static IReadOnlyList<string> Operation(EtcdOperation operation, Func<object[], string> format) =>
    [
        $"{operation} ({Display.Took(operation.Duration)})",
        .. operation.Details.GroupBy(detail => detail.GetType())
            .SelectMany(details => format([.. details]).ReplaceLineEndings("\n").Trim('\n').Split('\n').Prepend("")),
        .. operation.Quorum is { } quorum ? ["", $"Cluster: {StatusSummary.Quorum(quorum)}"] : Array.Empty<string>(),
    ];

    private static IEnumerable<string> Field(string label, string text, string lineEnd = "")
        => Wrap($"   {label + ":",-12}", text, lineEnd);

    private static IEnumerable<string> Wrap(string line)
    {
        string prefix = ListPrefix().Match(line).Value;
        return Wrap(prefix, line[prefix.Length..], IndentedCommand().IsMatch(line) ? Backtick : "");
    }

    // Wraps a text and indents the continuation lines. PowerShell's own line wrapping would not indent them.
    private static IEnumerable<string> Wrap(string prefix, string text, string lineEnd)
    {
        int width = Width - lineEnd.Length;
        string line = prefix;
        foreach (string word in Word().Matches(TerminalText.Sanitize(text)).Select(match => match.Value))
        {
            if (line.Length + word.Length <= width)
            {
                line += word;
                continue;
            }

            yield return line + lineEnd;

            // Indent a long path less, because PowerShell would break a line that is too long inside the path.
            line = word.TrimStart();
            line = line.PadLeft(Math.Min(prefix.Length + line.Length, width));
        }

        yield return line;
    }

    [GeneratedRegex(@"^ *(([!-]|\d+\.) +)?")]
    private static partial Regex ListPrefix();

    [GeneratedRegex(@"^ +(\$\w+ |[A-Z][a-z]+-Etcd)")]
    private static partial Regex IndentedCommand();

    // A word with its leading spaces. A quoted path or a <placeholder> is one word, even if it contains spaces.
    [GeneratedRegex(" *(('[^']*')+[^ ]*|\"(`.|[^\"`])*\"[^ ]*|<[^<>]*>[^ ]*|[^ ]+)")]
    private static partial Regex Word();
}
