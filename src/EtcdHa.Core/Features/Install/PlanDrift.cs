using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Features.Install;

/// <summary>Compares a plan with one that was made just now, of the same topology and settings. Nothing a plan shows is taken for true, as
/// its file may have been edited: whatever can be known anew must be as it was shown. Pure.</summary>
internal static class PlanDrift
{
    private const int MostNamed = 5;

    /// <summary>Refuses a plan that no longer fits: something is neither as it was when the plan was made, nor as the plan leaves
    /// it.</summary>
    /// <exception cref="EtcdPlanException"><c>EtcdPlanDrifted</c>, with host, target, before and now.</exception>
    public static void Refuse(EtcdPlan plan, EtcdPlan now)
    {
        string[] all = [.. OfHosts(plan, now), .. OfSteps(plan, now)];
        if (all.Length > 0)
        {
            string more = all.Length > MostNamed ? $"; and {all.Length - MostNamed} more" : "";
            string what = string.Join("; ", all.Take(MostNamed)) + more;
            throw new EtcdPlanException(EtcdError.EtcdPlanDrifted, what + "; nothing was touched") { Subject = plan };
        }
    }

    /// <summary>The step of <paramref name="steps"/> that is the same change as <paramref name="step"/>; null when there is none.</summary>
    public static EtcdPlanStep? Same(EtcdPlanStep step, IEnumerable<EtcdPlanStep> steps)
        => steps.FirstOrDefault(s =>
            s.Member?.Name == step.Member?.Name && s.HostName is null == step.HostName is null && s.Target == step.Target);

    private static IEnumerable<string> OfHosts(EtcdPlan plan, EtcdPlan now)
    {
        foreach (EtcdPlanHost host in now.Hosts)
        {
            EtcdPlanHost shown = plan.Hosts.First(h => h.Member.Name == host.Member.Name);
            if ((shown.HostName, shown.KubeletVersion) != (host.HostName, host.KubeletVersion))
            {
                yield return $"{shown} with kubelet {shown.KubeletVersion} is {host} with kubelet {host.KubeletVersion}";
            }
        }

        // A step elsewhere would be shown beside no host, and never be taken.
        bool HasHost(EtcdPlanStep step) => plan.Hosts.Any(h => (h.Member.Name, h.HostName) == (step.Member?.Name, step.HostName));
        foreach (EtcdPlanStep step in plan.Steps.Where(s => s.HostName is not null && !HasHost(s)))
        {
            yield return Text(step, "is on none of the plan's hosts");
        }
    }

    // What a plan's step left is no drift: the same plan may be run again after it was interrupted.
    private static IEnumerable<string> OfSteps(EtcdPlan plan, EtcdPlan now)
    {
        foreach (EtcdPlanStep step in now.Steps)
        {
            if (Same(step, plan.Steps) is not { } planned)
            {
                yield return Text(step, $"was right, is {Shown(step.Before)}: {step.Reason}");
            }
            else if (step.Before != planned.Before && step.RestartsUnit is null)
            {
                yield return Text(step, $"was {Shown(planned.Before)}, is {Shown(step.Before)}");
            }
            else if (step.After != planned.After && !(IsMadeInRun(planned) && step.After with { Sha256 = null } == planned.After))
            {
                yield return Text(step, $"was to be {Shown(planned.After)}, is to be {Shown(step.After)} by topology and staging folder");
            }
            else if (step.RestartsEtcd && !planned.RestartsEtcd)
            {
                yield return Text(step, "etcd did not run, runs");
            }
            else if ((step.Action, step.Diff) != (planned.Action, planned.Diff) || HasOtherReason(step, planned)
                || (plan.KeepsQuorum && HasOtherEffect(step, planned)))
            {
                yield return Text(step, $"is not what the plan shows, but {PlanText.Line(step)} {step.QuorumEffect}".TrimEnd());
            }
        }

        if (plan.KeepsQuorum && !now.KeepsQuorum)
        {
            string effect = now.Steps.First(s => s.RestartsEtcd).QuorumEffect;
            yield return "the running cluster went on answering, and would not any more: " + effect;
        }
    }

    // Certificates and keys are random: until they are made nobody knows their bytes. Everything else has its hash from the beginning.
    private static bool IsMadeInRun(EtcdPlanStep planned) => planned is { Phase: EtcdPlanPhase.Files, After.Sha256: null }
        && KubeadmCertificates.FilesOf(includeCaKey: true).Any(file => planned.Target.EndsWith("/" + file, StringComparison.Ordinal));

    // When an interrupted run goes on, a unit may restart for another reason, and fewer certificates are missing.
    private static bool HasOtherReason(EtcdPlanStep step, EtcdPlanStep planned)
        => step.RestartsUnit is null && !IsMadeInRun(planned) && planned is not { Phase: EtcdPlanPhase.Workstation, After.Sha256: null }
            && (step.Change, step.Reason) != (planned.Change, planned.Reason);

    // How many others run may change as long as the quorum is kept; what is done to a running etcd may not.
    private static bool HasOtherEffect(EtcdPlanStep step, EtcdPlanStep planned)
    {
        static string Words(EtcdPlanStep step) => string.Concat(step.QuorumEffect.Where(c => !char.IsAsciiDigit(c)));
        return step.RestartsEtcd && Words(step) != Words(planned);
    }

    private static string Text(EtcdPlanStep step, string what)
        => $"{(step.HostName is null ? "workstation" : $"{step.Member} ({step.HostName})")}: {step.Target} {what}";

    private static string Shown(EtcdPlanState? state)
        => state is null ? "not there" : state.ToString() is { Length: > 0 } text ? text : "not known yet";
}
