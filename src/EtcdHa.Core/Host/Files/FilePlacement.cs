using EtcdHa.Core.Documents.Steps;

namespace EtcdHa.Core.Host.Files;

/// <summary>
/// Installs files on a host, one of which is a CA certificate. Only missing or changed files are written. The installation is refused if
/// the host already has a different CA certificate.
/// </summary>
internal static class FilePlacement
{
    /// <summary>
    /// Compares the desired files with the files on a host, and returns the changes that are needed. Does not change the host.
    /// </summary>
    /// <param name="caPath">The path of the CA certificate on the host. <paramref name="steps"/> must install a file at this path.</param>
    /// <param name="refusal">The error to throw if the host's CA certificate differs from the desired one. Pass null to allow the host's CA
    /// certificate to be replaced.</param>
    public static IReadOnlyList<StepChange> Decide(
        IReadOnlyList<HostStep> steps, HostState state, string caPath, EtcdHostException? refusal)
    {
        IReadOnlyList<StepChange> changes = StepComparer.Compare(steps, state);

        // The host's CA certificate conflicts with the desired one if its content differs. It also conflicts if the path is not a regular
        // file, for example if it is a symbolic link.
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
