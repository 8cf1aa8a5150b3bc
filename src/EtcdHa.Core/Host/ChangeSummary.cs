namespace EtcdHa.Core.Host;

/// <summary>Summarizes the results of several steps as one status.</summary>
internal static class ChangeSummary
{
    /// <summary>
    /// Summarizes the changes of several steps as one value. Updated takes precedence, then Created, then any other change, such as
    /// Restarted. Returns Unchanged if no step changed anything.
    /// </summary>
    public static EtcdChange Of(IEnumerable<EtcdStepResult> steps)
    {
        EtcdChange[] done = [.. steps.Select(s => s.Change).Where(c => c != EtcdChange.Unchanged).Distinct()];
        return done.Length == 0 ? EtcdChange.Unchanged
            : done.Contains(EtcdChange.Updated) ? EtcdChange.Updated
            : done.Contains(EtcdChange.Created) ? EtcdChange.Created
            : done[0];
    }
}
