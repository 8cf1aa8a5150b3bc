namespace EtcdHa.Core.Host.Sessions;

/// <summary>Combines the results of several steps into one.</summary>
internal static class ChangeSummary
{
    public static EtcdChange Of(IEnumerable<EtcdStepResult> steps)
    {
        EtcdChange[] done = [.. steps.Select(s => s.Change).Where(c => c != EtcdChange.Unchanged).Distinct()];
        if (done.Contains(EtcdChange.Updated))
        {
            return EtcdChange.Updated;
        }

        return done.Contains(EtcdChange.Created) ? EtcdChange.Created : done.FirstOrDefault(EtcdChange.Unchanged);
    }
}
