namespace EtcdHa.Core.Staging;

/// <summary>The result of removing a staging folder.</summary>
/// <param name="Remaining">The absolute paths of the files and folders that were not deleted, because EtcdHa does not recognize their
/// names. The list is empty if the whole staging folder was deleted.</param>
internal sealed record StagingRemoval(IReadOnlyList<string> Removed, IReadOnlyList<string> Remaining);
