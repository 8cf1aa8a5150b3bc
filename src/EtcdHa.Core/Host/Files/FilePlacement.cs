using EtcdHa.Core.Documents.Steps;

namespace EtcdHa.Core.Host.Files;

/// <summary>Installs files together with their CA. Only files that differ are written, and a host with a different CA is refused.</summary>
internal static class FilePlacement
{
    /// <summary>Returns the changes that the steps need, or throws if the host has a different CA. Has no side effects.</summary>
    /// <param name="caPath">The path of the CA certificate among the steps.</param>
    /// <param name="refusal">The error to throw if the host has a different CA certificate; null to replace that certificate.</param>
    public static IReadOnlyList<StepChange> Decide(
        IReadOnlyList<HostStep> steps, HostState state, string caPath, EtcdHostException? refusal)
    {
        IReadOnlyList<StepChange> changes = StepComparer.Compare(steps, state);

        // A symbolic link counts as a different CA, because the path must be a regular file.
        const StepDifference OtherAuthority = StepDifference.Content | StepDifference.Kind;
        return refusal is not null
            && changes.Any(c => c.Path == caPath && c.Step is FileStep && (c.Difference & OtherAuthority) != 0)
            ? throw refusal
            : changes;
    }

    /// <summary>Applies changes with <see cref="HostSession.PlaceAsync"/>, calls the change hook, and logs each change.</summary>
    /// <returns>One result per step, including unchanged steps.</returns>
    public static async Task<EtcdStepResult[]> PlaceAsync(
        HostSession session, IReadOnlyList<StepChange> changes, HostState state, StepTools tools, CancellationToken cancellationToken)
    {
        StepChange[] desired = [.. changes.Where(c => c.Change != EtcdChange.Unchanged && c.Step is not UnitStep)];
        if (desired.Length > 0)
        {
            await tools.ApplyAsync(desired, () => session.PlaceAsync(changes, state, cancellationToken), cancellationToken);
        }

        foreach (StepChange change in desired)
        {
            tools.Log.Verbose($"{session.HostName}: {change.Change} {change.Path} ({change.Reason})");
        }

        return [.. changes.Select(c => c.ToResult())];
    }
}
