namespace EtcdHa.Core.Host;

/// <summary>Combines the results of several installation steps on a host into one status, such as Created or Unchanged.</summary>
internal static class ChangeSummary
{
    /// <summary>
    /// Combines the results of several installation steps into one status. If any step reports Updated, the status is Updated. If no step
    /// reports Updated but at least one reports Created, the status is Created. If the steps report only other kinds of change, such as
    /// Restarted, the status is the first change that was reported. If no step changed anything, the status is Unchanged.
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
