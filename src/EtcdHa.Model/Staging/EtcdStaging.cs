namespace EtcdHa;

/// <summary>A staging folder and its contents.</summary>
public sealed record EtcdStaging : ICompactJson
{
    /// <summary>The topology of the cluster that the staging folder belongs to.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The absolute path of the staging folder.</summary>
    public required string StagingPath { get; init; }

    /// <summary>Whether the staging folder contains the CA's private key, which is needed to renew certificates.</summary>
    public required bool HasCaKey { get; init; }

    /// <summary>
    /// Whether the staging folder contains the private key of any member. The members' keys are needed only on the hosts.
    /// </summary>
    public required bool HasMemberKeys { get; init; }

    /// <summary>
    /// The etcd snapshots that were saved in the staging folder as a precaution before repairs, upgrades and CA rotations, newest first.
    /// They hold every secret of the cluster.
    /// </summary>
    public IReadOnlyList<string> Snapshots { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The number of etcd snapshots that were saved in the staging folder before repairs, upgrades and CA rotations.</summary>
    public int SnapshotCount => Snapshots.Count;

    /// <summary>The earliest expiry time of the members' certificates, in UTC; null if there are no certificates.</summary>
    public DateTimeOffset? NotAfter { get; init; }

    /// <summary>When the CA expires, in UTC; null if there is no CA.</summary>
    public DateTimeOffset? CaNotAfter { get; init; }

    /// <summary>Returns the path of the staging folder.</summary>
    public override string ToString() => StagingPath;
}
