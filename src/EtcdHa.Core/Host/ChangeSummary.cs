namespace EtcdHa.Core.Host;

/// <summary>Summarizes the results of several steps as one status.</summary>
internal static class ChangeSummary
{
    /// <summary>
    /// Returns Updated if any step replaced something, else Created if any step created something, else the first other change, such as
    /// Restarted.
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
