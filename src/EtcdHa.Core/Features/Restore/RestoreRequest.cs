namespace EtcdHa.Core.Features.Restore;

/// <summary>The operator's options for a restore. <see cref="Survivor"/> is ignored if <see cref="SnapshotPath"/> is set.</summary>
/// <param name="ClusterName">The name that the operator typed as a confirmation.</param>
internal sealed record RestoreRequest(string ClusterName)
{
    /// <summary>The absolute path of the snapshot to restore.</summary>
    public string? SnapshotPath { get; init; }

    /// <summary>The name of the member whose data is restored to all members.</summary>
    public string? Survivor { get; init; }

    /// <summary>The names of members whose hosts are permanently lost.</summary>
    public IReadOnlyCollection<string> LostMembers { get; init; } = [];

    /// <summary>Whether a file without a checksum is accepted.</summary>
    public bool SkipsHashCheck { get; init; }

    /// <summary>Whether a snapshot of another cluster is accepted.</summary>
    public bool MayBeForeign { get; init; }

    /// <summary>Whether to continue even if the image's etcd is too old to bump the revision.</summary>
    public bool MayKeepRevision { get; init; }
}
