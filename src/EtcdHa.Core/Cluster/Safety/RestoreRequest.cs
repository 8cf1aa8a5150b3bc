namespace EtcdHa.Core.Cluster.Safety;

/// <summary>
/// The operator's options for a restore. The data comes from <see cref="SnapshotPath"/> or, if that is null, from <see cref="Survivor"/>.
/// </summary>
/// <param name="ClusterName">The cluster name that the operator typed to confirm the restore.</param>
internal sealed record RestoreRequest(string ClusterName)
{
    /// <summary>The absolute path of the snapshot to restore.</summary>
    public string? SnapshotPath { get; init; }

    /// <summary>The name of the member whose data is restored.</summary>
    public string? Survivor { get; init; }

    /// <summary>The names of members whose hosts are permanently lost.</summary>
    public IReadOnlyCollection<string> LostMembers { get; init; } = [];

    /// <summary>Whether the restore accepts a snapshot file that has no checksum.</summary>
    public bool SkipsHashCheck { get; init; }

    /// <summary>The UID or ID of the cluster that the data may come from, besides the restored cluster itself.</summary>
    public string? SourceCluster { get; init; }

    /// <summary>
    /// Whether the restore accepts an etcd that is too old for --bump-revision. Clients can then see the revision decrease.
    /// </summary>
    public bool MayKeepRevision { get; init; }

    /// <summary>Whether the restore accepts a snapshot that the API servers cannot decrypt completely.</summary>
    public bool MayLackEncryptionKeys { get; init; }

    /// <summary>Whether the restore may replace the data of a cluster that has a quorum.</summary>
    public bool RollsBack { get; init; }

    /// <summary>The name of the one member of the restored cluster; null if all members are restored.</summary>
    public string? OnlyMember { get; init; }

    /// <summary>Whether the topology describes a copy of the <see cref="Original"/> cluster.</summary>
    public bool IsCopy { get; init; }

    /// <summary>The topology before the members got new addresses; null if the command changes no address.</summary>
    public EtcdTopology? Original { get; init; }

    /// <summary>The topology to write to its file before the restore, because the file does not exist yet; otherwise null.</summary>
    public EtcdTopology? NewFile { get; init; }

    /// <summary>The absolute path of the CA's private key, for a staging folder that lacks it; otherwise null.</summary>
    public string? CaKeyPath { get; init; }
}
