namespace EtcdHa.Core.Features.Restore;

/// <summary>What the operator asked of a restore. <see cref="Survivor"/> counts only without <see cref="SnapshotPath"/>.</summary>
/// <param name="ClusterName">The name that the operator typed as a confirmation.</param>
internal sealed record RestoreRequest(string ClusterName)
{
    /// <summary>An absolute path.</summary>
    public string? SnapshotPath { get; init; }

    /// <summary>The name of the member whose data all members get.</summary>
    public string? Survivor { get; init; }

    /// <summary>The names of members whose hosts are gone for good.</summary>
    public IReadOnlyCollection<string> LostMembers { get; init; } = [];

    /// <summary>Whether a file without a checksum is accepted.</summary>
    public bool SkipsHashCheck { get; init; }

    /// <summary>Whether a snapshot of another cluster is accepted.</summary>
    public bool MayBeForeign { get; init; }

    /// <summary>True continues even if the image's etcd is too old to raise the revision.</summary>
    public bool MayKeepRevision { get; init; }
}
