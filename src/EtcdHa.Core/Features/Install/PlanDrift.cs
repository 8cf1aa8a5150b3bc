namespace EtcdHa.Core.Features.Install;

/// <summary>Compares the plan that the operator has confirmed with the plan that was made under the locks.</summary>
internal static class PlanDrift
{
    private const int MaxListed = 5;

    /// <summary>Throws if the new plan would do something that the confirmed plan does not show. Fewer steps are no drift.</summary>
    /// <exception cref="EtcdPlanException"><c>PlanOutdated</c>, with the host, the file or unit, and both states.</exception>
    public static void ThrowIfDrifted(EtcdPlan shown, EtcdPlan now)
    {
        List<string> drift = [];
        foreach (EtcdPlanStep step in now.Steps)
        {
            string place = step.HostName is null ? "workstation" : $"{step.Member} ({step.HostName})";
            EtcdPlanStep? planned = shown.Steps.FirstOrDefault(s => (s.HostName, s.Target) == (step.HostName, step.Target));
            if (DriftOf(planned, step) is { } difference)
            {
                drift.Add($"{place}: {step.Target} {difference}");
            }
        }

        if (shown.KeepsQuorum && !now.KeepsQuorum)
        {
            drift.Add("the plan would now cause a loss of quorum: " + now.Steps.First(step => step.RestartsEtcd).QuorumEffect);
        }

        if (drift.Count > 0)
        {
            string more = drift.Count > MaxListed ? $"; and {drift.Count - MaxListed} more" : "";
            throw new EtcdPlanException(EtcdError.PlanOutdated, string.Join("; ", drift.Take(MaxListed)) + more) { Subject = shown };
        }
    }

    private static string? DriftOf(EtcdPlanStep? planned, EtcdPlanStep step)
    {
        if (planned is null)
        {
            return $"needed no change when the plan was created, but its state is now {Describe(step.Before)}. Reason: {step.Reason}";
        }

        // A kubelet that was never configured keeps changing its state.
        if (step.Before != planned.Before && step.RestartsUnit is null)
        {
            return $"was {Describe(planned.Before)}, but is now {Describe(step.Before)}";
        }

        if (step.After != planned.After)
        {
            return $"would become {Describe(planned.After)} according to the plan, "
                + $"but the topology and staging folder now require {Describe(step.After)}";
        }

        return step.RestartsEtcd && !planned.RestartsEtcd ? "would now restart etcd, which has started since the plan was created" : null;
    }

    private static string Describe(EtcdPlanState? state)
        => state is null ? "absent" : state.ToString() is { Length: > 0 } text ? text : "not known yet";
}
