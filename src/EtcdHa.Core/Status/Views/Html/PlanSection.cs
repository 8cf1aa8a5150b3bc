using System.Globalization;
using static EtcdHa.Core.Status.Views.Html.Elements;

namespace EtcdHa.Core.Status.Views.Html;

internal static class PlanSection
{
    private const int ShortHash = 12;

    // The diffs are left out, because they can contain secrets.
    public static Markup Write(EtcdPlan? plan)
    {
        if (plan is null)
        {
            return Markup.Empty;
        }

        Markup steps = plan.Steps.Count == 0 ? Markup.Empty : Table(
            "steps", ["#", "Member", "Step", "Reason", "Before and after"], Body(plan.Steps.Select(Step)));
        return Section(
            "plan",
            "Pending changes",
            Pairs([
                ("Plan", Lines(
                    Text(plan.Summary),
                    Small($"created {ReportText.Moment(plan.CreatedAt)}"),
                    plan.KeepsQuorum ? Markup.Empty : State(Tone.Bad, "the cluster will lose quorum while the plan runs"))),
                .. plan.Warnings.Select(w => ("Warning", Text(w)))]),
            steps);
    }

    private static Markup Step(EtcdPlanStep step) => Row(
        Text(step.Number.ToString(CultureInfo.InvariantCulture)),
        Lines(Text(step.Member?.Name ?? "all"), Small(step.HostName is null ? "workstation" : "")),
        Lines(Text(step.Action), Code(step.Target), Small(step.RestartsEtcd ? "restarts etcd" : ""), Small(step.QuorumEffect)),
        Text(step.Reason),
        Lines(step.Before is null ? Small("absent") : Small(Found(step.Before)), Small("→ " + Found(step.After))));

    private static string Found(EtcdPlanState state)
    {
        string? hash = state.Sha256 is { } all ? all[..Math.Min(ShortHash, all.Length)] + "…" : null;
        return string.Join(' ', new[] { state.Unit, state.Owner, state.Mode, hash }.OfType<string>());
    }
}
