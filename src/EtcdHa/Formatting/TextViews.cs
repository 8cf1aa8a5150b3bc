using System.Management.Automation.Host;
using EtcdHa.Async;
using EtcdHa.Core.Features.Salvage;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Views;

namespace EtcdHa.Formatting;

/// <summary>Produces the multi-line views in Views.xml. Scripts should read the objects' properties instead.</summary>
public static class TextViews
{
    /// <summary>The longest line of these views, in characters.</summary>
    public static int Width(PSHost host) => TerminalText.TextWidth(Display.LineWidth(host));

    /// <summary>Returns the lines that display a summary of a cluster's status.</summary>
    public static IReadOnlyList<ViewLine> Cluster(EtcdClusterStatus cluster, PSHost host, PathInfo location)
        => Render(StatusView.Of(cluster), host, location);

    /// <summary>Returns the lines that display one step, as in the status.</summary>
    public static IReadOnlyList<ViewLine> Action(EtcdAction action, PSHost host, PathInfo location)
        => Render(StepText.Describe(action).AsItem(), host, location);

    /// <summary>Formats the result of Repair-EtcdDatabase.</summary>
    public static IReadOnlyList<ViewLine> DatabaseRepair(EtcdDatabaseRepair repair, PSHost host, PathInfo location)
        => Render(SalvageText.Of(repair), host, location);

    /// <summary>Formats a result of Test-EtcdHost.</summary>
    public static IReadOnlyList<ViewLine> HostCheck(EtcdHostCheck check, PSHost host, PathInfo location)
        => Render(check.Report ?? PreflightSummary.Describe(check), host, location);

    /// <summary>
    /// Returns the lines that display the result of an operation: its outcome, its details, and the state of the cluster afterwards.
    /// The errors are omitted, because the cmdlet's terminating error shows them.
    /// </summary>
    /// <param name="operation">The operation.</param>
    /// <param name="format">Formats a group of detail objects with PowerShell's default view. It is called once per object type, because a
    /// table can show only one type.</param>
    public static IReadOnlyList<string> Operation(EtcdOperation operation, ScriptBlock format) =>
    [
        $"{operation} ({Display.Took(operation.Duration)})",
        .. operation.Details.GroupBy(detail => detail.GetType())
            .Select(details => $"{format.InvokeReturnAsIs([details.ToArray()])}")
            .SelectMany(text => text.ReplaceLineEndings("\n").Trim('\n').Split('\n').Prepend("")),
        .. operation.Quorum is { } quorum ? ["", $"Cluster: {StatusSummary.Quorum(quorum)}"] : Array.Empty<string>(),
    ];

    private static ViewLine[] Render(Message message, PSHost host, PathInfo location)
    {
        var renderer = new MessageRenderer(Width(host), location.AsFolder());
        return [.. message.Lines.SelectMany(line => renderer.Lines(new([line])), (line, text) => new ViewLine(text, ColorOf(line)))];

        static string ColorOf(MessageLine line) => line.Command is null ? line.Color ?? "" : "Cyan";
    }
}

/// <summary>One line of a text view.</summary>
/// <param name="Text">The text, wrapped for the console.</param>
/// <param name="Color">The name of a color of <c>$PSStyle.Foreground</c>; empty for the default.</param>
public sealed record ViewLine(string Text, string Color)
{
    /// <summary>Returns the text.</summary>
    public override string ToString() => Text;
}
