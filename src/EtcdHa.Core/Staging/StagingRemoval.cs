namespace EtcdHa.Core.Staging;

/// <summary>The result of removing a staging folder.</summary>
/// <param name="Remaining">The absolute paths that were not deleted because their names show that EtcdHa did not create them. Empty if the
/// whole staging folder was deleted.</param>
internal sealed record StagingRemoval(IReadOnlyList<string> Removed, IReadOnlyList<string> Remaining);
