namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>
/// The last etcd revision before a restore, and the first revision of the restored cluster. A restored cluster must never reuse a revision
/// number that clients have already seen, even if the same snapshot is restored twice. EtcdHa therefore derives the first revision from the
/// clock: it multiplies the seconds since the start of 2020 by 100,000. No etcd can create 100,000 revisions per second, so the result is
/// higher than any earlier revision. All members of the restored cluster use the same first revision.
/// </summary>
/// <param name="NewestKnown">The highest revision that was found in the snapshot or in the etcd data on any host.</param>
internal sealed record RestoreRevisions(long NewestKnown, long First)
{
    private const long PerSecond = 100_000;

    // A restored cluster must start at a higher etcd revision than any revision before the restore. EtcdHa normally computes that starting
    // revision from the current time. If the computed revision is too low, EtcdHa instead adds this number to the highest known revision.
    // The number exceeds the revisions that any cluster could have written since its snapshot was taken.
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
