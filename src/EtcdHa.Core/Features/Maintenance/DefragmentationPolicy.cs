namespace EtcdHa.Core.Features.Maintenance;

/// <summary>When a database is worth the time in which its member answers nobody, and how it is done.</summary>
internal sealed record DefragmentationPolicy
{
    /// <summary>Free part of the file, in percent, and bytes; both must be reached.</summary>
    public int FreePercent { get; init; } = 45;

    public long Free { get; init; } = 100L << 20;

    /// <summary>Time between two members, in which clients that were kept waiting catch up.</summary>
    public TimeSpan Pause { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Longest time in which a member may answer nobody. The kubelet ends one that fails its liveness probe for 80 s (kubeadm: 8
    /// times, 10 s apart).</summary>
    public TimeSpan LongestSilence { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>True: etcd is stopped for it.</summary>
    public bool IsOffline { get; init; }

    /// <summary>Near the quota less is enough.</summary>
    public bool IsWorthIt(EtcdDefragmentation database)
    {
        long free = database.SizeBefore - (database.InUse ?? database.SizeBefore);
        return (free >= Free && free * 100 >= database.SizeBefore * FreePercent)
            || (database.SizeBefore > database.Quota * 0.8 && free > database.SizeBefore * 0.2);
    }
}
