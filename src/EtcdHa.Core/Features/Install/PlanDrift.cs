using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// Compares a saved plan with a newly computed plan for the same topology and settings. The comparison covers all values that can be
/// recomputed, so it also detects manual edits to the saved plan file.
/// </summary>
internal static class PlanDrift
{
    private const int MaxListed = 5;

    /// <summary>
    /// Throws if a saved plan is outdated. For each file, directory and systemd unit, the plan records two states: before and after the
    /// planned change. The plan is outdated if the current state matches neither of the two recorded states.
    /// </summary>
    /// <exception cref="EtcdPlanException"><c>PlanOutdated</c>. The message names the host, the file or unit, the recorded state and the
    /// current state.</exception>
    public static void ThrowIfDrifted(EtcdPlan plan, EtcdPlan now)
    {
        string[] all = [.. OfHosts(plan, now), .. OfSteps(plan, now)];
        if (all.Length > 0)
        {
            string more = all.Length > MaxListed ? $"; and {all.Length - MaxListed} more" : "";
            string what = string.Join("; ", all.Take(MaxListed)) + more;
            throw new EtcdPlanException(EtcdError.PlanOutdated, what + "; nothing was changed") { Subject = plan };
        }
    }

    /// <summary>
    /// Searches <paramref name="steps"/> for the plan step that matches <paramref name="step"/>. Two steps match if they belong to the same
    /// member and change the same file, directory or systemd unit. Returns null if no step matches.
    /// </summary>
    public static EtcdPlanStep? FindMatchingStep(EtcdPlanStep step, IEnumerable<EtcdPlanStep> steps)
        => steps.FirstOrDefault(s =>
            s.Member?.Name == step.Member?.Name && s.HostName is null == step.HostName is null && s.Target == step.Target);

    private static IEnumerable<string> OfHosts(EtcdPlan plan, EtcdPlan now)
    {
        foreach (EtcdPlanHost host in now.Hosts)
        {
            EtcdPlanHost shown = plan.Hosts.First(h => h.Member.Name == host.Member.Name);
            if ((shown.HostName, shown.KubeletVersion) != (host.HostName, host.KubeletVersion))
            {
                yield return $"the plan was created for the host {shown} with kubelet version {shown.KubeletVersion}, "
                    + $"but the host is now {host} with kubelet version {host.KubeletVersion}";
            }
        }

        // Report any step whose host is missing from the plan's list of hosts, because such a step would never be displayed or run.
        bool HasHost(EtcdPlanStep step) => plan.Hosts.Any(h => (h.Member.Name, h.HostName) == (step.Member?.Name, step.HostName));
        foreach (EtcdPlanStep step in plan.Steps.Where(s => s.HostName is not null && !HasHost(s)))
        {
            yield return Text(step, "belongs to a host that is missing from the plan's list of hosts");
        }
    }

    // Lists the differences between the steps of the saved plan and the current plan. A step that has already been completed is not a
    // difference, so that an interrupted plan can be run again.
    private static IEnumerable<string> OfSteps(EtcdPlan plan, EtcdPlan now)
    {
        foreach (EtcdPlanStep step in now.Steps)
        {
            if (FindMatchingStep(step, plan.Steps) is not { } planned)
            {
                yield return Text(
                    step,
                    $"needed no change when the plan was created, but its state is now {Describe(step.Before)}. Reason: {step.Reason}");
            }
            else if (step.Before != planned.Before && step.RestartsUnit is null)
            {
                yield return Text(step, $"was {Describe(planned.Before)}, but is now {Describe(step.Before)}");
            }
            else if (step.After != planned.After && !(IsGeneratedInRun(planned) && step.After with { Sha256 = null } == planned.After))
            {
                yield return Text(
                    step,
                    $"would become {Describe(planned.After)} according to the plan, "
                    + $"but the topology and staging folder now require {Describe(step.After)}");
            }
            else if (step.RestartsEtcd && !planned.RestartsEtcd)
            {
                yield return Text(step, "would now restart etcd, which was not running when the plan was created");
            }
            else if ((step.Action, step.Diff) != (planned.Action, planned.Diff) || HasDifferentReason(step, planned)
                || (plan.KeepsQuorum && HasDifferentEffect(step, planned)))
            {
                yield return Text(step, $"now needs a different step: {PlanText.Line(step)} {step.QuorumEffect}".TrimEnd());
            }
        }

        if (plan.KeepsQuorum && !now.KeepsQuorum)
        {
            string effect = now.Steps.First(s => s.RestartsEtcd).QuorumEffect;
            yield return "the plan would now cause a loss of quorum: " + effect;
        }
    }

    // Checks whether a plan step writes a certificate or key that will be generated when the plan is executed. Such a file has random
    // content, so it is the only kind of file whose hash the plan cannot contain.
    private static bool IsGeneratedInRun(EtcdPlanStep planned) => planned is { Component: EtcdComponent.Files, After.Sha256: null }
        && KubeadmCertificates.FilesOf(includeCaKey: true).Any(file => planned.Target.EndsWith("/" + file, StringComparison.Ordinal));

    // Checks whether a step of a newly computed plan differs from the same step of the saved plan, either in its kind of change or in the
    // reason for that change. Steps that restart a systemd unit or generate a certificate never count as different, because their reason
    // normally changes when an interrupted plan is resumed.
    private static bool HasDifferentReason(EtcdPlanStep step, EtcdPlanStep planned)
        => step.RestartsUnit is null && !IsGeneratedInRun(planned)
            && planned is not { Component: EtcdComponent.StagingFolder, After.Sha256: null }
            && (step.Change, step.Reason) != (planned.Change, planned.Reason);

    // Compares a newly computed plan step with the same step in the saved plan. Returns true if the step restarts etcd, and the two plans
    // describe the restart's effect on the quorum differently. Digits in the descriptions are ignored, so that a different number of
    // members does not count as a different effect.
    private static bool HasDifferentEffect(EtcdPlanStep step, EtcdPlanStep planned)
    {
        static string Words(EtcdPlanStep step) => string.Concat(step.QuorumEffect.Where(c => !char.IsAsciiDigit(c)));
        return step.RestartsEtcd && Words(step) != Words(planned);
    }

    private static string Text(EtcdPlanStep step, string what)
        => $"{(step.HostName is null ? "workstation" : $"{step.Member} ({step.HostName})")}: {step.Target} {what}";

    private static string Describe(EtcdPlanState? state)
        => state is null ? "absent" : state.ToString() is { Length: > 0 } text ? text : "not known yet";
}
