namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>
/// The last revision of the old cluster and the first revision of the restored cluster. Clients must never see a revision number twice,
/// even if the same snapshot is restored again. The first revision is therefore derived from the current time: it grows by 100,000 per
/// second, which is faster than any etcd can write revisions. A restore computes the first revision once and uses it for all members.
/// </summary>
/// <param name="NewestKnown">The highest revision in the snapshot or on any host.</param>
internal sealed record RestoreRevisions(long NewestKnown, long First)
{
    private const long PerSecond = 100_000;

    // A restore normally computes the restored cluster's first revision from the current time. If that revision would not exceed the old
    // data's revision, the restore adds this number to the old data's revision instead. No cluster can have written this many revisions
    // since the snapshot, so no revision number is reused.
    private const long FallbackBump = 1_000_000_000;

    private static readonly DateTimeOffset Epoch = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static RestoreRevisions After(long newestKnown, DateTimeOffset now)
        => new(newestKnown, Above(newestKnown, (long)(now - Epoch).TotalSeconds * PerSecond));

    /// <summary>Returns the value for --bump-revision: how much a restore adds to the snapshot's last revision.</summary>
    public long BumpFor(long revision) => Above(revision, First) - revision;

    private static long Above(long revision, long desired) => desired > revision ? desired : revision + FallbackBump;
}
