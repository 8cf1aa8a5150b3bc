namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>
/// The last revision of the old cluster and the first revision of the restored cluster. Clients must never see a revision number twice,
/// even if the same snapshot was restored before. The first revision is therefore derived from the clock, at a rate that no etcd can reach
/// by writing. It is chosen once per restore and recorded, so that all members use the same value.
/// </summary>
/// <param name="NewestKnown">The highest revision in the snapshot or on any host.</param>
internal sealed record RestoreRevisions(long NewestKnown, long First)
{
    private const long PerSecond = 100_000;

    // A restored cluster normally starts at a revision that is derived from the clock. If the restored data already has a higher revision,
    // the restore skips this many revisions instead. No cluster can have written that many since the snapshot.
    private const long FallbackBump = 1_000_000_000;

    private static readonly DateTimeOffset Epoch = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static RestoreRevisions After(long newestKnown, DateTimeOffset now)
        => new(newestKnown, Above(newestKnown, (long)(now - Epoch).TotalSeconds * PerSecond));

    /// <summary>Returns the number of revisions to skip after a snapshot's last revision.</summary>
    public long BumpFor(long revision) => Above(revision, First) - revision;

    private static long Above(long revision, long desired) => desired > revision ? desired : revision + FallbackBump;
}
