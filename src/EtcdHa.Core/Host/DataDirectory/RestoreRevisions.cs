namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>
/// The last etcd revision before a restore, and the first revision of the restored cluster. Clients must never see a revision number twice,
/// even if the same snapshot is restored again. The first revision is therefore derived from the current time, at 100,000 revisions per
/// second. No etcd can write revisions that fast. A restore computes the first revision once and uses it for all members.
/// </summary>
/// <param name="NewestKnown">The highest revision that was found in the snapshot or in the etcd data on any host.</param>
internal sealed record RestoreRevisions(long NewestKnown, long First)
{
    private const long PerSecond = 100_000;

    // The number of revisions that a restore skips when it cannot use the clock. A restore normally derives the restored cluster's first
    // revision from the current time. If the derived revision is not above the old data's last revision, the restore uses that last
    // revision plus this number. No cluster can have written this many revisions since the snapshot, so no revision number is reused.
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
