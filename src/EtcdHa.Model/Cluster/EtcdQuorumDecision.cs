namespace EtcdHa;

/// <summary>Whether a step may be taken on a running cluster, with the arithmetic behind it.</summary>
public sealed record EtcdQuorumDecision
{
    /// <summary>The topology.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The members it is about; none for <see cref="EtcdQuorumStep.Add"/>.</summary>
    public required IReadOnlyList<EtcdMember> Member { get; init => field = IndexedList.Of(value); }

    /// <summary>What is to be done.</summary>
    public required EtcdQuorumStep Step { get; init; }

    /// <summary>Whether it may be.</summary>
    public required EtcdQuorumVerdict Verdict { get; init; }

    /// <summary>Why.</summary>
    public required EtcdQuorumReason Reason { get; init; }

    /// <summary>Voting members of the running cluster, by its own list.</summary>
    public required int Voters { get; init; }

    /// <summary>Those that serve now.</summary>
    public required int Serving { get; init; }

    /// <summary>Those that surely serve while or after it is done.</summary>
    public required int Staying { get; init; }

    /// <summary>How many must serve then.</summary>
    public required int Quorum { get; init; }

    /// <summary>The reason in one sentence, with the numbers.</summary>
    public required string Text { get; init; }

    /// <summary>What to do about it; empty where it may be done.</summary>
    public string Remedy { get; init; } = "";

    /// <summary>True when the cluster goes on answering, or does not answer anyway.</summary>
    public bool KeepsQuorum
        => Staying >= Quorum || Reason is EtcdQuorumReason.NothingRuns or EtcdQuorumReason.DoesNotVote or EtcdQuorumReason.QuorumIsLost;

    /// <summary>True when it may be done now.</summary>
    public bool IsAllowed => Verdict == EtcdQuorumVerdict.Go;

    /// <summary>Verdict and reason.</summary>
    public override string ToString() => $"{Verdict}: {Text}";
}
