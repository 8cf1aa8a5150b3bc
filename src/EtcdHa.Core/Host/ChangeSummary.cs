namespace EtcdHa.Core.Host;

/// <summary>Combines the results of several steps into one.</summary>
internal static class ChangeSummary
{
    public static EtcdChange Of(IEnumerable<EtcdStepResult> steps)
    {
        EtcdChange[] done = [.. steps.Select(s => s.Change).Where(c => c != EtcdChange.Unchanged).Distinct()];
        return done.Length == 0 ? EtcdChange.Unchanged
            : done.Contains(EtcdChange.Updated) ? EtcdChange.Updated
            : done.Contains(EtcdChange.Created) ? EtcdChange.Created
            : done[0];
    }
}
