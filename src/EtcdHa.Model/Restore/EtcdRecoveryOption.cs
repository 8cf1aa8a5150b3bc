namespace EtcdHa;

/// <summary>One option for recovering a cluster, with the data loss that it causes.</summary>
public sealed record EtcdRecoveryOption : ICompactJson
{
    /// <summary>The number of the option, starting at 1; null if its member data or snapshot is unusable.</summary>
    public int? Number { get; init; }

    /// <summary>The instructions for the recovery; empty if the member data or snapshot is unusable.</summary>
    public string Description { get => Instructions.ToString(); init => Instructions = value; }

    /// <summary>The topology of the cluster.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The recovery method.</summary>
    public required EtcdRecoveryMethod Method { get; init; }

    /// <summary>The source of the data: member names or the path of a snapshot.</summary>
    public required string Source { get; init; }

    /// <summary>The data that the option can recover.</summary>
    public required string AvailableData { get; init; }

    /// <summary>The data that is lost; empty if none is lost.</summary>
    public string DataLoss { get; init; } = "";

    /// <summary>The latest revision in the source's database; null if the database cannot be read.</summary>
    public long? Revision { get; init; }

    /// <summary>The index of the last Raft log entry in the source's database.</summary>
    public ulong? Index { get; init; }

    /// <summary>The Raft term of the entry at <see cref="Index"/>; null if unknown, as with etcd 3.4, which does not store it.</summary>
    public ulong? Term { get; init; }

    /// <summary>
    /// The time of a member's last write, according to its host's clock, or the time of the backup; null if a snapshot's time was not
    /// recorded.
    /// </summary>
    public DateTimeOffset? WrittenAt { get; init; }

    /// <summary>The size of the source's database in bytes.</summary>
    public long? Size { get; init; }

    /// <summary>The command that recovers the cluster with this option; empty if the option has no command.</summary>
    public string Command { get => CommandLine?.Text ?? ""; init => CommandLine = string.IsNullOrEmpty(value) ? null : new(value); }

    internal Message Instructions { get; init; } = Message.Empty;

    internal CommandLine? CommandLine { get; init; }

    /// <summary>Returns the method and the source.</summary>
    public override string ToString() => $"{Method}: {Source}";
}
