namespace EtcdHa.Core.Staging;

/// <summary>The result of removing a staging folder.</summary>
/// <param name="Remaining">The absolute paths that were kept, because EtcdHa does not recognize them. Empty if the whole folder was
/// deleted.</param>
internal sealed record StagingRemoval(IReadOnlyList<string> Removed, IReadOnlyList<string> Remaining);
