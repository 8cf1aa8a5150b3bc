namespace EtcdHa;

/// <summary>One option for recovering a cluster, with the data loss that it causes.</summary>
public sealed record EtcdRecoveryOption : ICompactJson
{
    /// <summary>
    /// The number of this recovery option, starting at 1. Null if the option is unavailable because its member data or snapshot is
    /// unusable.
    /// </summary>
    public int? Number { get; init; }

    /// <summary>
    /// The instructions for recovering the cluster with this option. Empty if the option is unavailable because it depends on an unusable
    /// snapshot or on unusable member data.
    /// </summary>
    public string Description { get; init; } = "";

    /// <summary>The topology of the cluster.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The recovery method.</summary>
    public required EtcdRecoveryMethod Method { get; init; }

    /// <summary>The source of the data that this recovery option uses: member names or the path of a snapshot.</summary>
    public required string Source { get; init; }

    /// <summary>A description of the etcd data that this recovery option can recover.</summary>
    public required string AvailableData { get; init; }

    /// <summary>A description of the etcd data that is lost with this recovery option; empty if no data is lost.</summary>
    public string DataLoss { get; init; } = "";

    /// <summary>
    /// The latest etcd revision in the database (a member's data or a snapshot) that this recovery option uses. Null if that database
    /// cannot be read.
    /// </summary>
    public long? Revision { get; init; }

    /// <summary>
    /// The index of the last Raft log entry in the database (a member's data or a snapshot) that this recovery option uses.
    /// </summary>
    public ulong? Index { get; init; }

    /// <summary>
    /// The Raft term of the log entry at <see cref="Index"/>. Null if the term is unknown. etcd 3.4 does not store the term.
    /// </summary>
    public ulong? Term { get; init; }

    /// <summary>
    /// The time of the data that this option would recover the cluster from. If the option uses a member's data directory, the value is the
    /// time of the last write, according to the host's clock. If the option uses a snapshot, the value is the time of the backup, or null
    /// if that time was not recorded.
    /// </summary>
    public DateTimeOffset? WrittenAt { get; init; }

    /// <summary>The size, in bytes, of the etcd database that this recovery option uses.</summary>
    public long? Size { get; init; }

    /// <summary>The command that recovers the cluster with this option; empty if the option has no command.</summary>
    public string Command { get; init; } = "";

    /// <summary>Returns the recovery method and its data source (member names or a snapshot path).</summary>
    public override string ToString() => $"{Method}: {Source}";
}
