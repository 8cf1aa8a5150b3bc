namespace EtcdHa;

/// <summary>
/// The changes that one phase of a CA rotation made to a member, and the results of the test connections that verified those changes.
/// </summary>
public sealed record EtcdCaRotationResult : EtcdHostResult
{
    /// <summary>The stage of the CA rotation that this result describes: TrustBoth, Reissue or RemoveOldCa.</summary>
    public required EtcdCaRotationPhase Phase { get; init; }

    /// <summary>
    /// The results of test connections to the member's ports. Each result shows whether a port accepts client certificates from the old CA
    /// or from the new CA.
    /// </summary>
    public required IReadOnlyList<EtcdCaProbe> Probes { get; init => field = IndexedList.Of(value); }
}

/// <summary>
/// The result of a test connection to a member during a CA rotation. The test uses a temporary client certificate from the old CA or the
/// new CA, to find out whether the member trusts that CA.
/// </summary>
public sealed record EtcdCaProbe : ICompactJson
{
    /// <summary>The URL of the member's port that the test connection was made to.</summary>
    public required string Url { get; init; }

    /// <summary>
    /// Shows which CA issued the client certificate for a test connection during a CA rotation. True if the issuer is the CA that remains
    /// after the rotation. False if the issuer is the CA that the rotation removes.
    /// </summary>
    public required bool IsTargetCa { get; init; }

    /// <summary>Whether the member accepted the test connection and its client certificate.</summary>
    public required bool IsAccepted { get; init; }

    /// <summary>Describes the result of the test connection, such as <c>https://10.0.0.6:2380 rejects the outgoing CA</c>.</summary>
    public override string ToString() => $"{Url} {(IsAccepted ? "accepts" : "rejects")} the {(IsTargetCa ? "target" : "outgoing")} CA";
}
