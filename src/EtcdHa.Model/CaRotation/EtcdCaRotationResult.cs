namespace EtcdHa;

/// <summary>The changes that one phase of a CA rotation made to a member, and their verification.</summary>
public sealed record EtcdCaRotationResult : EtcdHostResult
{
    /// <summary>The phase: TrustBoth, Reissue or RemoveOldCa.</summary>
    public required EtcdCaRotationPhase Phase { get; init; }

    /// <summary>The test connections that show which CA each of the member's ports accepts.</summary>
    public required IReadOnlyList<EtcdCaProbe> Probes { get; init => field = IndexedList.Of(value); }
}

/// <summary>A test connection that checks whether a member trusts the old or the new CA, with a temporary client certificate.</summary>
public sealed record EtcdCaProbe : ICompactJson
{
    /// <summary>The URL of the tested port.</summary>
    public required string Url { get; init; }

    /// <summary>True if the client certificate is from the CA that remains; false if it is from the CA that is removed.</summary>
    public required bool IsTargetCa { get; init; }

    /// <summary>Whether the member accepted the test connection and its client certificate.</summary>
    public required bool IsAccepted { get; init; }

    /// <summary>Describes the result of the test connection, such as <c>https://10.0.0.6:2380 rejects the outgoing CA</c>.</summary>
    public override string ToString() => $"{Url} {(IsAccepted ? "accepts" : "rejects")} the {(IsTargetCa ? "target" : "outgoing")} CA";
}
