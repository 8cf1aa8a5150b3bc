namespace EtcdHa;

/// <summary>The result of restoring a cluster from a snapshot or from one member's data, and verifying its health.</summary>
public sealed record EtcdClusterRestore : ICompactJson
{
    /// <summary>The topology to use for later commands. It has the token and ID of the new cluster.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The absolute path of the staging folder on the workstation.</summary>
    public required string StagingPath { get; init; }

    /// <summary>The snapshot file or the member that the data was restored from.</summary>
    public required string Source { get; init; }

    /// <summary>The ID of the new cluster in lower-case hex. Members of the old cluster cannot join it.</summary>
    public required string ClusterId { get; init; }

    /// <summary>The latest restored revision; later writes are lost. Null if the revision could not be read.</summary>
    public long? RestoredRevision { get; init; }

    /// <summary>The index of the last restored entry of the old cluster's Raft log.</summary>
    public ulong? RestoredIndex { get; init; }

    /// <summary>The Raft term of the entry at <see cref="RestoredIndex"/>; null for etcd 3.4, or if unknown.</summary>
    public ulong? RestoredTerm { get; init; }

    /// <summary>
    /// The latest revision in the source or on any host before the restore. Revisions after RestoredRevision exist only in the data that
    /// was moved aside. Lost hosts may have had later revisions.
    /// </summary>
    public long NewestKnownRevision { get; init; }

    /// <summary>The current revision. The restore bumps the revision so that clients never see it decrease.</summary>
    public required long Revision { get; init; }

    /// <summary>The number of voting members.</summary>
    public required int Voters { get; init; }

    /// <summary>The number of healthy voting members.</summary>
    public required int Serving { get; init; }

    /// <summary>The time from the first inspection to the final verification.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>Returns the cluster name and the source.</summary>
    public override string ToString() => $"{Topology}: restored from {Source}";
}
