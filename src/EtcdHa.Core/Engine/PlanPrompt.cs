using System.Globalization;
using System.Text.RegularExpressions;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;

namespace EtcdHa.Core.Engine;

/// <summary>A plan as text. Lines end with LF.</summary>
/// <param name="Full">Everything that the plan does, for -WhatIf.</param>
/// <param name="Brief">The text of the prompt. It ends with the data loss and the downtime.</param>
/// <param name="IsRoutine">See <see cref="ProcedurePlan.IsRoutine"/>.</param>
internal sealed partial record PlanPrompt(string Full, string Brief, bool IsRoutine)
{
    // A window of 30 lines also needs room for the caption, the question and the choices.
    private const int MaxLines = 25;
    private const int MinPhaseLines = 5;
    private const string Indent = "      ";

    private static int Width => TerminalText.TextWidth(TerminalText.ConsoleWidth);

    /// <param name="warnings">The warnings that the procedure has reported. They are directly above the prompt.</param>
    public static PlanPrompt Of(ProcedurePlan plan, ClusterContext context, IReadOnlyList<Message> warnings)
    {
        string members = string.Join(", ", context.Topology.Members.Select(m => WithHost(m, context)));
        string[] header = [plan.Summary + ".", "Cluster members: " + members];
        string[] notes = [.. plan.LeftOut.Select(failure => $"Left out: {failure.Message}"), .. plan.Notes, .. Quorum(context)];
        string[] risks = [.. Risks(plan, context)];
        string[] details = plan.Details is null ? [] : [plan.Details, ""];
        IEnumerable<string> phases =
            plan.Shown.SelectMany((phase, index) => PhaseWithChanges(phase.IsInDetails ? phase with { Pending = [] } : phase, index));
        string[] full = [.. header, "", .. details, .. phases, "", .. notes, .. risks];

        string[] abovePhases = [.. Wrap(header), ""];
        string[] belowPhases = ["", .. Wrap([.. notes, .. plan.Warnings.Select(warning => $"Warning: {warning}")])];
        string[] last = Wrap(risks);
        int room = MaxLines - abovePhases.Length - belowPhases.Length - last.Length;

        // Leave room for the warnings, so that they stay in the window.
        int warningLines = Wrap(warnings.Select(warning => $"WARNING: {warning}")).Length;
        bool mayScroll = warningLines > 0 && room - warningLines < MinPhaseLines;
        string[] reminder = mayScroll ? [$"Before you answer, read the {Plural.Of(warnings.Count, "warning")} above this plan."] : [];
        int roomForPhases = room - (mayScroll ? reminder.Length : warningLines);
        string[] brief = [.. abovePhases, .. PhaseLines(plan, roomForPhases), .. belowPhases, .. reminder, .. last];
        return new(string.Join('\n', full).TrimEnd() + "\n", string.Join('\n', brief).TrimEnd() + "\n", plan.IsRoutine);
    }

    private static IEnumerable<string> Quorum(ClusterContext context) => context.Guard is not { } guard ? []
        : guard.Request.Disruptions(guard.Facts).Select(guard.Facts.Decide).OrderBy(decision => (decision.IsAllowed, decision.Remaining))
            .Take(1).Select(decision => DisruptionGate.Forecast(decision, context.Settings));

    private static IEnumerable<string> Risks(ProcedurePlan plan, ClusterContext context)
    {
        if (plan.DataLoss is { } loss)
        {
            yield return $"Data loss: {loss}";
        }

        string? downtime = plan.Downtime ?? (context.Settings.MayLoseQuorum ? "possible, because of -AllowQuorumLoss." : null);
        if (downtime is not null)
        {
            yield return $"Downtime: {downtime}";
        }
    }

    // Returns the most detailed description of the phases that fits.
    private static string[] PhaseLines(ProcedurePlan plan, int room)
    {
        string[] details = plan.BriefDetails is null ? [] : [.. Wrap([plan.BriefDetails]), ""];
        string[] withChanges = [.. details, .. Wrap(plan.Shown.SelectMany(PhaseWithChanges))];
        if (withChanges.Length <= room)
        {
            return withChanges;
        }

        const string More = "Run the command with -WhatIf to see every change.";
        string[] withHosts = [.. details, .. Wrap(plan.Shown.Select(PhaseWithHosts)), More];
        if (withHosts.Length <= room)
        {
            return withHosts;
        }

        IEnumerable<string> ids = plan.Shown.Select(phase => phase.IsPointOfNoReturn ? $"{phase.Id} (POINT OF NO RETURN)" : phase.Id);
        string[] onlyIds = [.. Wrap([$"Phases: {string.Join(", ", ids)}."]), More];
        return [.. WholeFiles(plan.BriefDetails, room - onlyIds.Length), .. onlyIds];
    }

    // A diff that ends early could show a removed line without the line that replaces it. The lines of a file are indented.
    private static List<string> WholeFiles(string? details, int room)
    {
        List<string> shown = [];
        List<string> hidden = [];
        foreach (string part in details is null ? [] : UnindentedLine().Split(details))
        {
            string[] lines = Wrap([part]);
            if (shown.Count == 0 || shown.Count + lines.Length < room)
            {
                shown.AddRange(lines);
            }
            else
            {
                hidden.AddRange(part.Split('\n').Skip(1));
            }
        }

        if (hidden.Count == 0)
        {
            return shown;
        }

        string settings = string.Join(", ", hidden.Select(SettingIn).Except(shown.Select(SettingIn)));
        string names = settings.Length == 0 ? "" : $", of {settings}";
        return [.. shown, .. Wrap([$"Not shown: {Plural.Of(hidden.Count, "changed line")}{names}."])];
    }

    // Returns "--flag" for "  added: --flag=value", "key" for "  removed: key: value", and "GOGC" for "  added: name: GOGC".
    private static string SettingIn(string changedLine) => Setting().Match(changedLine).Groups["name"].Value;

    private static string[] Wrap(IEnumerable<string> texts)
        => [.. texts.SelectMany(text => text.Split('\n')).SelectMany(line => TerminalText.Wrap(line, Width))];

    private static string Numbered(int index, string text) => string.Create(CultureInfo.InvariantCulture, $"{index + 1,2}. {text}");

    private static IEnumerable<string> PhaseWithChanges(Phase phase, int index)
    {
        yield return Numbered(index, phase.ToString());
        foreach (var targets in phase.Pending.GroupBy(change => change.Action, change => change.Target))
        {
            yield return $"{Indent}{string.Join(", ", targets)}: {TerminalText.Line(targets.Key, TerminalText.MaxSentence)}";
        }

        if (phase.IsPointOfNoReturn)
        {
            yield return Indent + "This phase is the POINT OF NO RETURN.";
        }
    }

    private static string PhaseWithHosts(Phase phase, int index)
    {
        string targets = string.Join(", ", phase.Pending.Select(change => change.Target).Distinct());
        string line = Numbered(index, targets.Length == 0 ? phase.Description : $"{phase.Description} ({targets})");
        return phase.IsPointOfNoReturn ? line + ". POINT OF NO RETURN" : line;
    }

    private static string WithHost(EtcdMember member, ClusterContext context)
    {
        try
        {
            return $"{member} ({context.Hosts.NameOf(member)})";
        }
        catch (EtcdSshException)
        {
            // The invalid SSH settings are reported later, when the command connects to the host.
            return $"{member} ({member.Address})";
        }
    }

    [GeneratedRegex(@"^ *((added|removed): +)?(name: )?(?<name>.*?)(=|: |:?$)")]
    private static partial Regex Setting();

    [GeneratedRegex(@"\n(?=\S)")]
    private static partial Regex UnindentedLine();
}
