namespace EtcdHa;

/// <summary>A staging folder and what it holds.</summary>
public sealed record EtcdStaging
{
    /// <summary>The cluster it belongs to.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The folder, absolute.</summary>
    public required string StagingPath { get; init; }

    /// <summary>True while it holds the CA's private key, without which no certificate can be renewed.</summary>
    public required bool HasCaKey { get; init; }

    /// <summary>True while it holds any member's private key; those are needed on the hosts only.</summary>
    public required bool HasMemberKeys { get; init; }

    /// <summary>The safety snapshots that repairs, upgrades and CA rotations saved here, newest first. They hold every secret of the
    /// cluster.</summary>
    public IReadOnlyList<string> Snapshots { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>How many safety snapshots it holds.</summary>
    public int SnapshotCount => Snapshots.Count;

    /// <summary>When the first of the members' certificates ends, UTC; null when there is none.</summary>
    public DateTimeOffset? NotAfter { get; init; }

    /// <summary>When the CA ends, UTC; null when there is none.</summary>
    public DateTimeOffset? CaNotAfter { get; init; }

    /// <summary>The folder.</summary>
    public override string ToString() => StagingPath;
}
