namespace EtcdHa;

/// <summary>One copy of a cluster's data, with the way to use it or the reason why it cannot be used.</summary>
public sealed record EtcdDataCopy : ICompactJson
{
    /// <summary>What kind of place the copy is in.</summary>
    public required EtcdDataCopyKind Kind { get; init; }

    /// <summary>The member whose host has the copy; null for a file on this computer.</summary>
    public string? Member { get; init; }

    /// <summary>The absolute path, on the member's host or on this computer.</summary>
    public required string Path { get; init; }

    /// <summary>The etcd revision; null if unknown. A higher revision is newer data only within one timeline.</summary>
    public long? Revision { get; init; }

    /// <summary>The number of keys; null if they were not counted.</summary>
    public long? Keys { get; init; }

    /// <summary>When the backup was taken, in UTC; null for other copies, because a file's time is not the age of its data.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>Whether the copy is intact.</summary>
    public EtcdDataCopyIntegrity Integrity { get; init; }

    /// <summary>How the copy is related to this cluster.</summary>
    public EtcdDataCopyRelation Relation { get; init; }

    /// <summary>The next step toward using the copy; null if it cannot be used now. It is not a recommendation.</summary>
    public EtcdAction? Action { get; init; }

    /// <summary>What the verification of the database has found; empty unless the database is verified to be damaged.</summary>
    public string Damage { get; init; } = "";

    /// <summary>Why <see cref="Action"/> is null; otherwise empty.</summary>
    public string Reason { get; init; } = "";

    /// <summary>Returns the path, prefixed with the member name.</summary>
    public override string ToString() => Member is null ? Path : $"{Member}:{Path}";
}
