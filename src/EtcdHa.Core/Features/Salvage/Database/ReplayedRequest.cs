namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>A number of revisions that depends on guesses: the least, the likeliest and the highest.</summary>
internal readonly record struct Estimate(long Low, long Likely, long High)
{
    public bool IsExact => Low == High;

    public static Estimate operator +(Estimate one, Estimate other)
        => new(one.Low + other.Low, one.Likely + other.Likely, one.High + other.High);

    public static Estimate operator -(Estimate one, Estimate other)
        => new(one.Low - other.Low, one.Likely - other.Likely, one.High - other.High);

    public static Estimate Exactly(long number) => new(number, number, number);

    public bool Allows(long number) => number >= Low && number <= High;
}

/// <summary>A moment in the history of the cluster.</summary>
internal class Moment
{
    /// <summary>The cluster's revision at this moment.</summary>
    public Estimate Revision { get; set; }

    /// <summary>Whether the database, or the condition of a later request, has shown the revision.</summary>
    public bool IsPinned { get; private set; }

    public static Moment At(long revision)
    {
        Moment moment = new();
        moment.Pin(revision);
        return moment;
    }

    public void Pin(long revision)
    {
        Revision = Estimate.Exactly(revision);
        IsPinned = true;
    }
}

/// <summary>The moment after one request, and what the request did.</summary>
internal sealed class ReplayedRequest(LoggedRequest request) : Moment
{
    public LoggedRequest Request => request;

    /// <summary>The revisions that the requests from the start of the replay up to this one have added.</summary>
    public Estimate Total { get; set; }

    /// <summary>Whether <see cref="Changes"/> rests on something that is unknown, such as the state of a lost key.</summary>
    public bool IsGuess { get; set; }

    /// <summary>Whether an alarm, the authentication or a missing lease may have stopped a request whose conditions were met.</summary>
    public bool MayBeRefused { get; set; }

    /// <summary>Whether the request can also add a revision if the guess is wrong, so that no count can confirm the guess.</summary>
    public bool WritesEitherWay { get; set; }

    /// <summary>Whether the database has a result of this request that the earlier requests rule out.</summary>
    public bool BreaksHistory { get; set; }

    public bool AddsRevision { get; set; }

    /// <summary>Null unless the request has certainly revoked a lease.</summary>
    public long? EndedLease { get; set; }

    public (string Key, KeyState State)[] Changes { get; set; } = [];

    /// <summary>Checks whether an entry in the database can be the result of this request.</summary>
    public bool MayHaveWritten(string key, FoundVersion version) => Request.Operation is LoggedRevocation
        ? version.IsDeletion
        : Request.Writes.Any(write => write.Keys.Contains(key) && write is LoggedDeletion == version.IsDeletion);
}

/// <summary>A key at one moment of a replay.</summary>
/// <param name="Modified">The moment of its last change.</param>
/// <param name="Content">Null if the key does not exist.</param>
internal sealed record KeyState(Moment Modified, KeyContent? Content)
{
    /// <summary>The write that led here; null before the first one, and after the end of a lease.</summary>
    public LoggedWrite? Write { get; init; }

    /// <summary>Whether the key may have another state, because a version is lost or an earlier request was a guess.</summary>
    public bool IsGuess { get; init; }

    /// <summary>
    /// Checks whether the key cannot have a revision any more, even if this state is a guess. A write that has expected the revision has
    /// either replaced it, or has failed because the key had another one.
    /// </summary>
    public bool HasLeft(long revision)
    {
        bool wasExpected = Write is { Keys.IsSingleKey: true } && Write.Expected == revision;
        bool dependedOnlyOnThat = Modified is ReplayedRequest { Request.IsOptimisticWrite: true, MayBeRefused: false };

        // A key returns to revision 0 when its lease ends, and it can still reach a revision that lay in the future.
        bool wasPast = revision > 0 && revision < Modified.Revision.Low;
        return wasExpected && dependedOnlyOnThat && wasPast;
    }
}

/// <param name="Value">Null if only the conditions of requests show that the key exists.</param>
internal sealed record KeyContent(Moment Created, long Version, long Lease, FilePart? Value);
