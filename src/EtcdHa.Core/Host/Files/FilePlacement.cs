using EtcdHa.Core.Documents.Steps;

namespace EtcdHa.Core.Host.Files;

/// <summary>
/// Installs files on a host, one of which is a CA certificate. Only missing or changed files are written. The installation is refused if
/// the host already has a different CA certificate.
/// </summary>
internal static class FilePlacement
{
    /// <summary>
    /// Compares the desired files with the host's state, and returns the necessary changes. Throws if the host has a different CA
    /// certificate. Has no side effects.
    /// </summary>
    /// <param name="caPath">The path of the CA certificate, which must be one of the files that <paramref name="steps"/> install.</param>
    /// <param name="refusal">The error to throw if the host has a different CA certificate; null to replace that certificate.</param>
    public static IReadOnlyList<StepChange> Decide(
        IReadOnlyList<HostStep> steps, HostState state, string caPath, EtcdHostException? refusal)
    {
        IReadOnlyList<StepChange> changes = StepComparer.Compare(steps, state);

        // Treat a symbolic link at the CA certificate's path like a different CA certificate, because only a regular file is accepted
        // there.
        const StepDifference OtherCa = StepDifference.Content | StepDifference.Kind;
        return refusal is not null
            && changes.Any(c => c.Path == caPath && c.Step is FileStep && (c.Difference & OtherCa) != 0)
            ? throw refusal
            : changes;
    }

    /// <summary>Applies file and directory changes to a host, and logs each change.</summary>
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
