namespace EtcdHa.Core.Staging;

/// <summary>The result of removing a staging folder.</summary>
/// <param name="Remaining">The absolute paths of the entries that were kept. An entry is kept if its name is not one that EtcdHa uses.
/// Empty if the whole staging folder was deleted.</param>
internal sealed record StagingRemoval(IReadOnlyList<string> Removed, IReadOnlyList<string> Remaining);
