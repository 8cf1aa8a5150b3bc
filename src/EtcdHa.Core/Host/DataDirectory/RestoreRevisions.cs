namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>
/// Where the old cluster's revisions ended and where the restored one's begin: clients must never see a revision again that meant
/// something else. Of an earlier restore of the same snapshot nothing may be left, so the clock tells where to begin: it counts faster than
/// any etcd writes. Decided once for a restore and kept in its marks, so that all members get the same.
/// </summary>
/// <param name="NewestKnown">The newest in the snapshot or on any host.</param>
internal sealed record RestoreRevisions(long NewestKnown, long First)
{
    private const long PerSecond = 100_000;

    // Where the clock is behind the data: nobody wrote so much since.
    private const long Leap = 1_000_000_000;

    private static readonly DateTimeOffset Epoch = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static RestoreRevisions After(long newestKnown, DateTimeOffset now)
        => new(newestKnown, Above(newestKnown, (long)(now - Epoch).TotalSeconds * PerSecond));

    /// <summary>How many revisions are left out after the last one of a file.</summary>
    public long RaiseOf(long revision) => Above(revision, First) - revision;

    private static long Above(long revision, long desired) => desired > revision ? desired : revision + Leap;
}
