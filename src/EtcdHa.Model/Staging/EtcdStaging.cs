namespace EtcdHa;

/// <summary>A staging folder and its contents.</summary>
public sealed record EtcdStaging : ICompactJson
{
    /// <summary>The topology of the cluster that the folder belongs to.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The absolute path of the folder.</summary>
    public required string StagingPath { get; init; }

    /// <summary>Whether the folder contains the CA's private key, which is needed to renew certificates.</summary>
    public required bool HasCaKey { get; init; }

    /// <summary>Whether the folder contains the private key of any member. These keys are needed only on the hosts.</summary>
    public required bool HasMemberKeys { get; init; }

    /// <summary>The safety snapshots that repairs, upgrades and CA rotations saved here, newest first. They hold every secret of the
    /// cluster.</summary>
    public IReadOnlyList<string> Snapshots { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The number of safety snapshots in the folder.</summary>
    public int SnapshotCount => Snapshots.Count;

    /// <summary>The earliest expiry time of the members' certificates, in UTC; null if there are no certificates.</summary>
    public DateTimeOffset? NotAfter { get; init; }

    /// <summary>When the CA expires, in UTC; null if there is no CA.</summary>
    public DateTimeOffset? CaNotAfter { get; init; }

    /// <summary>Returns the path of the folder.</summary>
    public override string ToString() => StagingPath;
}
