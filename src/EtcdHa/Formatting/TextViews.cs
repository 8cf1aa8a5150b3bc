using System.Globalization;
using System.Management.Automation.Host;
using EtcdHa.Async;
using EtcdHa.Core.Features.Status;

namespace EtcdHa.Formatting;

/// <summary>Produces the multi-line views in Views.xml. Scripts should read the objects' properties instead.</summary>
public static class TextViews
{
    /// <summary>The longest line of these views, in characters.</summary>
    public static int Width(PSHost host) => TerminalText.TextWidth(Display.LineWidth(host));

    /// <summary>Returns the lines that display a summary of a cluster's status.</summary>
    public static IReadOnlyList<string> Cluster(EtcdClusterStatus cluster, PSHost host, PathInfo location)
        => Render(StatusSummary.Of(cluster), host, location);

    /// <summary>Returns the lines that display one step, as in the status.</summary>
    public static IReadOnlyList<string> Action(EtcdAction action, PSHost host, PathInfo location)
        => Render(StatusSummary.Step(action).AsItem(), host, location);

    /// <summary>The lines for one numbered recovery option: what to do, which data is lost, and the command.</summary>
    public static IReadOnlyList<string> RecoveryOption(EtcdRecoveryOption option, PSHost host, PathInfo location)
    {
        int width = Width(host);
        if (option.Method == EtcdRecoveryMethod.None)
        {
            return [.. TerminalText.Wrap($"-  Not usable: {option.Source}", width), .. Field("Reason", option.AvailableData)];
        }

        string?[] found =
        [
            option.AvailableData,
            option.Revision is { } revision ? string.Create(CultureInfo.InvariantCulture, $"revision {revision}") : null,
            option.WrittenAt is { } time ? $"written {Display.Moment(time)}" : null,
        ];
        return
        [
            .. Render($"{option.Number}. " + option.Instructions, host, location),
            .. option.AvailableData.Length > 0 ? Field("Found", string.Join(", ", found.OfType<string>())) : [],
            .. Field("Data loss", option.DataLoss.Length > 0 ? option.DataLoss : "none"),
            .. option.CommandLine is { } command ? Render("   Command:" + command, host, location) : [],
        ];

        IEnumerable<string> Field(string label, string text) => TerminalText.Wrap($"   {label + ":",-12}", text, width);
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

    private static string[] Render(Message message, PSHost host, PathInfo location)
        => [.. new MessageRenderer(Width(host), location.AsFolder()).Lines(message)];
}
