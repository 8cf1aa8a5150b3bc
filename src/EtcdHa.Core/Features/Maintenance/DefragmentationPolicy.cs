namespace EtcdHa.Core.Features.Maintenance;

/// <summary>
/// The settings that decide when and how a database is defragmented. A member answers no requests during defragmentation.
/// </summary>
internal sealed record DefragmentationPolicy
{
    /// <summary>
    /// The percentage of the database file that must be unused. The unused space must also be at least <see cref="Free"/> bytes.
    /// </summary>
    public int FreePercent { get; init; } = 45;

    public long Free { get; init; } = 100L << 20;

    /// <summary>The pause after one member is defragmented and before the next, so that blocked clients can catch up.</summary>
    public TimeSpan Pause { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The kubelet restarts a member that fails its liveness probe for 80 s (kubeadm configures 8 failures, 10 s apart).</summary>
    public TimeSpan MaxUnresponsiveTime { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Whether etcd is stopped for the defragmentation.</summary>
    public bool IsOffline { get; init; }

    /// <summary>Besides the two thresholds, a database above 80 % of its quota qualifies if more than 20 % of its file is unused.</summary>
    public bool ShouldDefragment(EtcdDefragmentation database)
    {
        long free = database.SizeBefore - (database.InUse ?? database.SizeBefore);
        bool exceedsThresholds = free >= Free && free * 100 >= database.SizeBefore * FreePercent;
        bool relievesQuota = database.SizeBefore > database.Quota * 0.8 && free > database.SizeBefore * 0.2;
        return exceedsThresholds || relievesQuota;
    }
}
