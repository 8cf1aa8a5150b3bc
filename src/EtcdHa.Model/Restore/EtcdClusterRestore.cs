namespace EtcdHa;

/// <summary>A cluster that was made anew of a snapshot, or of one member's data, and was seen to serve.</summary>
public sealed record EtcdClusterRestore
{
    /// <summary>The topology to go on with: it has the new cluster's token and ID.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The staging folder on the workstation, absolute.</summary>
    public required string StagingPath { get; init; }

    /// <summary>The file, or whose data it was.</summary>
    public required string Source { get; init; }

    /// <summary>ID of the new cluster, in lower-case hex. Nobody of the old one is let in.</summary>
    public required string ClusterId { get; init; }

    /// <summary>The newest revision that came back: what was written after it is lost. Null: it could not be read.</summary>
    public long? RestoredRevision { get; init; }

    /// <summary>The last entry of the old cluster's Raft log that came back.</summary>
    public ulong? RestoredIndex { get; init; }

    /// <summary>The Raft term of that entry; null from etcd 3.4, too.</summary>
    public ulong? RestoredTerm { get; init; }

    /// <summary>The newest revision that the source or any host had before. Those after RestoredRevision are only in the data that was
    /// moved aside; hosts that were lost may have had more.</summary>
    public long NewestKnownRevision { get; init; }

    /// <summary>The newest revision now. It was raised, so that clients see it only grow.</summary>
    public required long Revision { get; init; }

    /// <summary>How many vote.</summary>
    public required int Voters { get; init; }

    /// <summary>How many of these serve.</summary>
    public required int Serving { get; init; }

    /// <summary>Time from the first look to the last proof.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>Cluster and source.</summary>
    public override string ToString() => $"{Topology}: restored from {Source}";
}
