using EtcdHa.Core.Documents.Steps;

namespace EtcdHa.Core.Host.Files;

/// <summary>Places files with the CA they belong to: what differs, unless the host holds another CA.</summary>
internal static class FilePlacement
{
    /// <summary>Compares, or refuses. Pure.</summary>
    /// <param name="authorityPath">The CA certificate among the steps.</param>
    /// <param name="refusal">The error for a CA certificate on the host that is another one; null: it is replaced.</param>
    public static IReadOnlyList<StepChange> Decide(
        IReadOnlyList<HostStep> steps, HostState state, string authorityPath, EtcdHostException? refusal)
    {
        IReadOnlyList<StepChange> changes = StepComparer.Compare(steps, state);

        // A link counts as another CA: what it leads to is not the file that is to be there.
        const StepDifference OtherAuthority = StepDifference.Content | StepDifference.Kind;
        return refusal is not null
            && changes.Any(c => c.Path == authorityPath && c.Step is FileStep && (c.Difference & OtherAuthority) != 0)
            ? throw refusal
            : changes;
    }

    /// <summary>Applies changes as <see cref="HostSession.PlaceAsync"/> does, watched, and says what changed.</summary>
    /// <returns>One result a change, unchanged ones too.</returns>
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
