using EtcdHa.Core.Documents.Steps;

namespace EtcdHa.Core.Host.Files;

/// <summary>
/// Writes the missing or changed files on a host, and can refuse to replace a different CA certificate. The rest of this folder inspects,
/// transfers and moves aside the files on a host.
/// </summary>
internal static class FilePlacement
{
    /// <summary>Returns the changes that the host needs, without making them.</summary>
    /// <param name="caPath">One of <paramref name="steps"/> must install the CA certificate at this path.</param>
    /// <param name="refusal">Thrown if the host has a different CA certificate. Null allows replacing it.</param>
    public static IReadOnlyList<StepChange> Decide(
        IReadOnlyList<HostStep> steps, HostState state, string caPath, EtcdHostException? refusal)
    {
        IReadOnlyList<StepChange> changes = StepComparer.Compare(steps, state);

        // A path that is not a regular file, such as a symbolic link, also counts as another CA.
        const StepDifference OtherCa = StepDifference.Content | StepDifference.Kind;
        if (refusal is not null && changes.Any(c => c.Path == caPath && c.Step is FileStep && (c.Difference & OtherCa) != 0))
        {
            throw refusal;
        }

        return changes;
    }

    /// <returns>One result per step, including unchanged steps.</returns>
    public static async Task<EtcdStepResult[]> PlaceAsync(
        HostSession session, IReadOnlyList<StepChange> changes, HostState state, StepTools tools, CancellationToken cancellationToken)
    {
        StepChange[] pending = [.. changes.Where(c => c.Change != EtcdChange.Unchanged && c.Step is not UnitStep)];
        if (pending.Length > 0)
        {
            await tools.ApplyAsync(pending, () => session.PlaceAsync(changes, state, cancellationToken), cancellationToken);
        }

        foreach (StepChange change in pending)
        {
            tools.Log.Verbose($"{session.HostName}: {change.Change} {change.Path} ({change.Reason})");
        }

        return [.. changes.Select(c => c.ToResult())];
    }
}
