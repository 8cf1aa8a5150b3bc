using System.Globalization;
using static EtcdHa.Core.Features.Status.Html.Elements;

namespace EtcdHa.Core.Features.Status.Html;

internal static class PlanSection
{
    private const int ShortHash = 12;

    public static Markup Write(ClusterReport report)
    {
        if (report.Plan is not { } plan)
        {
            return Markup.Empty;
        }

        Markup steps = plan.Steps.Count == 0 ? Markup.Empty : Table(
            "steps", ["#", "Member", "Step", "Reason", "Before and after", "Result"], Body(plan.Steps.Select(Step)));
        (string Name, Markup Value)[] run = report.Run is not { } done ? [] :
        [
            ("Run", Lines(Code(done.RunId), Small($"{done.Command} by {done.Operator} with EtcdHa {done.ModuleVersion}"))),
            ("Start and end", Text(
                $"{ReportText.Moment(done.StartedAt)}, {(done.EndedAt is { } end ? ReportText.Moment(end) : "not finished")}"
                + (done.DurationSeconds is { } seconds ? $" ({ReportText.Duration(seconds)})" : ""))),
            ("Outcome", Lines(
                State(done.Outcome is "Completed" or "Unchanged" ? Tone.Good : Tone.Bad, Word(done.Outcome)), Small(done.Reason))),
        ];
        return Section(
            "plan",
            report.Run is null ? "Pending changes" : "Plan and run",
            Pairs([
                ("Plan", Lines(
                    Text(plan.Summary),
                    Small($"created {ReportText.Moment(plan.CreatedAt)}"),
                    plan.KeepsQuorum ? Markup.Empty : State(Tone.Bad, "the cluster will lose quorum while the plan runs"))),
                .. plan.Warnings.Select(w => ("Warning", Text(w))),
                .. run]),
            steps);
    }

    private static Markup Step(ReportStep step) => Row(
        Text(step.Number.ToString(CultureInfo.InvariantCulture)),
        Lines(Text(step.Member ?? "all"), Small(step.SshTarget is null ? "workstation" : "")),
        Lines(Text(step.Action), Code(step.Target), Small(step.RestartsEtcd ? "restarts etcd" : ""), Small(step.QuorumEffect)),
        Text(step.Reason),
        Lines(step.Before is null ? Small("absent") : Small(Found(step.Before)), Small("→ " + Found(step.After))),
        Outcome(step));

    private static string Found(ReportState state)
    {
        string? hash = state.Sha256 is { } all ? all[..Math.Min(ShortHash, all.Length)] + "…" : null;
        return string.Join(' ', new[] { state.Unit, state.Owner, state.Mode, hash }.OfType<string>());
    }

    private static Markup Outcome(ReportStep step)
    {
        if (step.Outcome is not { } outcome)
        {
            return State(Tone.Doubtful, "pending");
        }

        string time = step.StartedAt is { } start
            ? ReportText.Moment(start)[11..] + (step.DurationSeconds is { } seconds ? ", " + ReportText.Duration(seconds) : "")
            : "";
        Tone tone = outcome switch
        {
            "Done" or "AlreadyDone" => Tone.Good,
            "Failed" => Tone.Bad,
            _ => Tone.Doubtful,
        };
        return Lines(State(tone, Word(outcome)), Small(time), Small(step.Error));
    }

    // Converts a PascalCase name to lower-case words. For example, "AlreadyDone" becomes "already done".
    private static string Word(string name) => string.Concat(
        name.Select((c, i) => char.IsUpper(c) ? (i == 0 ? "" : " ") + char.ToLowerInvariant(c) : c.ToString(CultureInfo.InvariantCulture)));
}
