namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>
/// The last etcd revision before a restore, and the first revision of the restored cluster. A restored cluster must never reuse a revision
/// number that clients have already seen, even if the same snapshot is restored twice. The first revision is therefore computed from the
/// current time: the number of seconds since the start of 2020, multiplied by 100,000. This value grows faster than any etcd can create
/// revisions. A restore computes the first revision once and uses it for all members.
/// </summary>
/// <param name="NewestKnown">The highest revision that was found in the snapshot or in the etcd data on any host.</param>
internal sealed record RestoreRevisions(long NewestKnown, long First)
{
    private const long PerSecond = 100_000;

    // The fallback amount by which a restore increases the etcd revision. A restore normally computes the restored cluster's first revision
    // from the current time. If that value is not above the last revision known before the restore, the restore adds this amount to the
    // last known revision instead. No cluster can have written this many revisions since the snapshot was taken, so no revision number is
    // reused.
    private const long FallbackBump = 1_000_000_000;

    private static readonly DateTimeOffset Epoch = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static RestoreRevisions After(long newestKnown, DateTimeOffset now)
        => new(newestKnown, Above(newestKnown, (long)(now - Epoch).TotalSeconds * PerSecond));

    /// <summary>
    /// Returns the value for etcdutl's --bump-revision option, which is the number that a restore adds to the snapshot's last revision.
    /// </summary>
    public long BumpFor(long revision) => Above(revision, First) - revision;

    private static long Above(long revision, long desired) => desired > revision ? desired : revision + FallbackBump;
}
