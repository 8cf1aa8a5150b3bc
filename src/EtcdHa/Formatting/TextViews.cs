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
            .. Field("Found", string.Join(", ", found.OfType<string>())),
            .. Field("Data loss", option.DataLoss.Length > 0 ? option.DataLoss : "none"),

            // Do not wrap the recovery command, so that the user can copy it as one line from a wide window.
            .. option.Command.Length > 0 ? [$"   Command:    {option.Command}"] : Array.Empty<string>(),
        ];
    }

    /// <summary>
    /// Returns the lines that display the result of an operation: its outcome, its details, its errors, and the state of the cluster
    /// afterwards.
    /// </summary>
    /// <param name="operation">The operation.</param>
    /// <param name="format">Formats a group of detail objects with PowerShell's default view. It is called once per object type, because a
    /// table can show only one type.</param>
    public static IReadOnlyList<string> Operation(EtcdOperation operation, Func<object[], string> format) =>
    [
        $"{operation} ({Display.Took(operation.Duration)})",
        .. operation.Details.GroupBy(detail => detail.GetType())
            .SelectMany(details => format([.. details]).ReplaceLineEndings("\n").Trim('\n').Split('\n').Prepend("")),
        .. operation.Errors.Count > 0 ? ["", "Errors"] : Array.Empty<string>(),
        .. operation.Errors.SelectMany(error => Wrap($"  ! {error.Message} {error.RecommendedAction}".TrimEnd())),
        .. operation.Quorum is { } quorum ? ["", $"Cluster: {StatusSummary.Quorum(quorum)}"] : Array.Empty<string>(),
    ];

    private static IEnumerable<string> Field(string label, string text) => Wrap($"   {label + ":",-12}", text);

    private static IEnumerable<string> Wrap(string line)
    {
        string prefix = ListPrefix().Match(line).Value;
        return Wrap(prefix, line[prefix.Length..]);
    }

    // Wraps a text and indents the continuation lines. PowerShell's own line wrapping would not indent them.
    private static IEnumerable<string> Wrap(string prefix, string text)
    {
        int width = Width - prefix.Length;
        while (text.Length > width && text.LastIndexOf(' ', width) is > 0 and int space)
        {
            yield return prefix + text[..space];
            (prefix, text) = (new string(' ', prefix.Length), text[(space + 1)..]);
        }

        yield return prefix + text;
    }

    [GeneratedRegex(@"^ *(([!-]|\d+\.) +)?")]
    private static partial Regex ListPrefix();
}
