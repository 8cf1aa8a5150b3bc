namespace EtcdHa;

/// <summary>One option for recovering a cluster, with the data loss that it causes.</summary>
public sealed record EtcdRecoveryOption : ICompactJson
{
    /// <summary>The position in the list of options, starting at 1. Null for a source that cannot be used.</summary>
    public int? Number { get; init; }

    /// <summary>What to do, as an instruction. Empty for a source that cannot be used.</summary>
    public string Description { get; init; } = "";

    /// <summary>The topology of the cluster.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The recovery method.</summary>
    public required EtcdRecoveryMethod Method { get; init; }

    /// <summary>The data source: member names or the path of a snapshot.</summary>
    public required string Source { get; init; }

    /// <summary>A description of the data that the source has.</summary>
    public required string AvailableData { get; init; }

    /// <summary>A description of the data that this option loses; empty if no data is lost.</summary>
    public string DataLoss { get; init; } = "";

    /// <summary>The latest revision in the source; null if its database cannot be read.</summary>
    public long? Revision { get; init; }

    /// <summary>The index of the last Raft log entry in the source's database.</summary>
    public ulong? Index { get; init; }

    /// <summary>The Raft term of the entry at <see cref="Index"/>; null if unknown, and for etcd 3.4, which does not store it.</summary>
    public ulong? Term { get; init; }

    /// <summary>
    /// The time of the member's last write according to its host's clock, or the time of the backup. Null for a snapshot without a backup
    /// record.
    /// </summary>
    public DateTimeOffset? WrittenAt { get; init; }

    /// <summary>Size of the database in bytes.</summary>
    public long? Size { get; init; }

    /// <summary>The command that performs the recovery; empty if there is none.</summary>
    public string Command { get; init; } = "";

    /// <summary>Returns the method and the source.</summary>
    public override string ToString() => $"{Method}: {Source}";
}
