namespace EtcdHa.Core.Features.Maintenance;

/// <summary>
/// The settings that decide when and how a database is defragmented. A member answers no requests during defragmentation.
/// </summary>
internal sealed record DefragmentationPolicy
{
    /// <summary>
    /// The minimum free share of the database file, in percent. The minimum in bytes, <see cref="Free"/>, must also be reached.
    /// </summary>
    public int FreePercent { get; init; } = 45;

    public long Free { get; init; } = 100L << 20;

    /// <summary>The pause between two members, which lets blocked clients catch up.</summary>
    public TimeSpan Pause { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The longest time for which a member may be unresponsive. The kubelet restarts a member that fails its liveness probe for 80 s
    /// (kubeadm: 8 failures, 10 s apart).
    /// </summary>
    public TimeSpan MaxUnresponsiveTime { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Whether etcd is stopped for the defragmentation.</summary>
    public bool IsOffline { get; init; }

    /// <summary>
    /// Checks whether a database should be defragmented. Above 80 % of the quota, more than 20 % of free space is enough.
    /// </summary>
    public bool ShouldDefragment(EtcdDefragmentation database)
    {
        long free = database.SizeBefore - (database.InUse ?? database.SizeBefore);
        return (free >= Free && free * 100 >= database.SizeBefore * FreePercent)
            || (database.SizeBefore > database.Quota * 0.8 && free > database.SizeBefore * 0.2);
    }
}
