namespace EtcdHa;

/// <summary>One way to bring a cluster back, and what it loses.</summary>
public sealed record EtcdRecoveryOption
{
    /// <summary>The position in the list of options, starting at 1. Null for a source that cannot be used.</summary>
    public int? Number { get; init; }

    /// <summary>What to do, as an instruction. Empty for a source that cannot be used.</summary>
    public string Description { get; init; } = "";

    /// <summary>The whole topology.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The way.</summary>
    public required EtcdRecoveryWay Way { get; init; }

    /// <summary>Members' names, or a snapshot's path.</summary>
    public required string Source { get; init; }

    /// <summary>What is there.</summary>
    public required string Has { get; init; }

    /// <summary>What is lost by it; empty: nothing.</summary>
    public string Loses { get; init; } = "";

    /// <summary>The newest revision it has; null where its database cannot be read.</summary>
    public long? Revision { get; init; }

    /// <summary>The last entry of the Raft log that is in its database.</summary>
    public ulong? Index { get; init; }

    /// <summary>The Raft term of that entry; null from etcd 3.4, too, which did not write it down.</summary>
    public ulong? Term { get; init; }

    /// <summary>When a member last wrote, by its host's clock, or when a backup was taken; null for a snapshot that has no record beside
    /// it.</summary>
    public DateTimeOffset? WrittenAt { get; init; }

    /// <summary>Size of the database in bytes.</summary>
    public long? Size { get; init; }

    /// <summary>The command that does it; empty where none does.</summary>
    public string Command { get; init; } = "";

    /// <summary>Way and source.</summary>
    public override string ToString() => $"{Way}: {Source}";
}
