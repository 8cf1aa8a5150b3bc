namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>
/// The last revision of the old cluster and the first revision of the restored cluster. Clients must never see a revision number reused. An
/// earlier restore of the same snapshot may have left no trace, so the first revision is derived from the clock, at a higher rate than any
/// etcd can write. The values are chosen once per restore and stored in its records, so that all members use the same.
/// </summary>
/// <param name="NewestKnown">The highest revision in the snapshot or on any host.</param>
internal sealed record RestoreRevisions(long NewestKnown, long First)
{
    private const long PerSecond = 100_000;

    // The revision bump if the data is already ahead of the clock. No cluster has written this many revisions since.
    private const long FallbackBump = 1_000_000_000;

    private static readonly DateTimeOffset Epoch = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static RestoreRevisions After(long newestKnown, DateTimeOffset now)
        => new(newestKnown, Above(newestKnown, (long)(now - Epoch).TotalSeconds * PerSecond));

    /// <summary>Returns the number of revisions to skip after a snapshot's last revision.</summary>
    public long BumpFor(long revision) => Above(revision, First) - revision;

    private static long Above(long revision, long desired) => desired > revision ? desired : revision + FallbackBump;
}
