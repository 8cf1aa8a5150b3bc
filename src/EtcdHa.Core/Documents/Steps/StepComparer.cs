namespace EtcdHa.Core.Documents.Steps;

/// <summary>
/// Computes what a list of steps would change on a host. It has no side effects, and is used to plan, to apply and to detect drift.
/// </summary>
internal static class StepComparer
{
    /// <returns>One result per step, including the steps that change nothing.</returns>
    /// <exception cref="EtcdHostException"><c>HostPathTypeMismatch</c>: a path has the wrong type, such as a directory instead of a
    /// file.</exception>
    public static IReadOnlyList<StepChange> Compare(IReadOnlyList<HostStep> steps, HostState state)
    {
        var changes = new List<StepChange>(steps.Count);
        foreach (HostStep step in steps)
        {
            changes.Add(step switch
            {
                DirectoryStep directory => Compare(directory, state),
                FileStep file => Compare(file, state),
                PendingFileStep file => Compare(file, file.Path, file.Owner, file.Mode, state, null),
                MoveAsideStep => new StepChange(step, step.Target, null, EtcdChange.Unchanged, ""),
                UnitStep unit => Compare(unit, state, changes),
                _ => throw new ArgumentException($"Unknown step {step.GetType().Name}.", nameof(steps)),
            });
        }

        return changes;
    }

    /// <summary>Returns the owner and the mode that the path of a step should have on a host.</summary>
    public static (string Owner, int Mode) AccessOf(HostStep step, string defaultOwner, int defaultMode, HostState state)
    {
        PathState found = state.Paths[step.Target];
        (string owner, int mode) = step.Access?.For(found, defaultOwner, defaultMode) ?? (state.ResolveOwner(defaultOwner), defaultMode);
        return (owner == found.Ids?.ToString() ? found.Owner : owner, mode);
    }

    private static StepChange Compare(DirectoryStep step, HostState state)
    {
        PathState found = state.Paths[step.Path];
        if (found.Kind is not (PathKind.Absent or PathKind.Directory))
        {
            throw Blocked(state, step.Path, "directory");
        }

        (string owner, int mode) = AccessOf(step, step.Owner, step.Mode, state);
        StepDifference difference = found.Kind switch
        {
            PathKind.Absent => StepDifference.Absent,
            _ when step.Enforce => Differences(found, owner, mode, null),
            _ => StepDifference.None,
        };
        return Change(step, step.Path, owner, mode, found, difference);
    }

    private static StepChange Compare(FileStep file, HostState state)
    {
        string found = state.Paths[file.Path].Sha256;
        return Compare(file, file.Path, file.Owner, file.Mode, state, file.Matches(found) ? found : file.Sha256);
    }

    // A null sha256 means that the content is not generated yet. The file on the host then always counts as different.
    private static StepChange Compare(
        HostStep step, string desiredPath, string desiredOwner, int defaultMode, HostState state, string? sha256)
    {
        PathState found = state.Paths[desiredPath];
        string path = state.Resolve(desiredPath);
        (string owner, int mode) = AccessOf(step, desiredOwner, defaultMode, state);
        StepDifference difference = found.Kind switch
        {
            PathKind.Directory => throw Blocked(state, path, "file"),
            PathKind.Absent => StepDifference.Absent,
            PathKind.Other => StepDifference.Kind,
            _ => Differences(found, owner, mode, sha256 ?? "pending"),
        };
        StepChange change = Change(step, path, owner, mode, found, difference);
        return sha256 is null && difference.HasFlag(StepDifference.Content) ? change with { Reason = "file will be regenerated" } : change;
    }

    private static StepChange Compare(UnitStep step, HostState state, List<StepChange> before)
    {
        UnitState found = state.Units[step.Unit];
        bool fileChanged = before.Any(c => c.Change != EtcdChange.Unchanged && step.ConfiguredBy.Contains(c.Path));
        bool configuredAfterStart = step.ConfiguredBy.Any(path =>
            state.Paths.TryGetValue(path, out PathState? file) && file.ModifiedAt > found.StartedAt);
        string reason = found switch
        {
            _ when fileChanged => "configuration changed",
            { IsRunning: false } => $"unit is {found.ActiveState} ({found.SubState})",
            _ when step.Argument.Length > 0 && !found.Arguments.Contains(step.Argument) => $"running without {step.Argument}",
            _ when configuredAfterStart => "the unit's configuration changed after the unit was started",
            { UnitFileState: "disabled" } => "unit is disabled",
            _ => "",
        };
        return new StepChange(step, step.Unit, null, reason.Length == 0 ? EtcdChange.Unchanged : EtcdChange.Restarted, reason);
    }

    private static StepDifference Differences(PathState found, string owner, int mode, string? sha256)
        => (sha256 is not null && found.Sha256 != sha256 ? StepDifference.Content : StepDifference.None)
            | (found.Owner != owner ? StepDifference.Owner : StepDifference.None)
            | (found.Mode != mode ? StepDifference.Mode : StepDifference.None);

    private static StepChange Change(HostStep step, string path, string owner, int mode, PathState found, StepDifference difference)
    {
        (StepDifference, string)[] reasons =
        [
            (StepDifference.Absent, "absent"),
            (StepDifference.Kind, "not a regular file"),
            (StepDifference.Content, "content differs"),
            (StepDifference.Owner, $"owner {found.Owner}, desired {owner}"),
            (StepDifference.Mode, $"mode {StepChange.Octal(found.Mode)}, desired {StepChange.Octal(mode)}"),
        ];
        EtcdChange change = difference switch
        {
            StepDifference.None => EtcdChange.Unchanged,
            StepDifference.Absent => EtcdChange.Created,
            _ => EtcdChange.Updated,
        };
        string reason = string.Join("; ", reasons.Where(r => difference.HasFlag(r.Item1)).Select(r => r.Item2));
        return new StepChange(step, path, owner, change, reason) { Difference = difference, Mode = StepChange.Octal(mode) };
    }

    private static EtcdHostException Blocked(HostState state, string path, string expected)
        => new(EtcdError.HostPathTypeMismatch, state.Host, path, expected) { Subject = path };
}
