namespace EtcdHa;

/// <summary>
/// The changes that one phase of a CA rotation made to a member, and the results of the test connections that verified those changes.
/// </summary>
public sealed record EtcdCaRotationResult : EtcdHostResult
{
    /// <summary>The phase of the CA rotation that made these changes.</summary>
    public required EtcdCaRotationPhase Phase { get; init; }

    /// <summary>The test connections that show which CA each port of the member now accepts.</summary>
    public required IReadOnlyList<EtcdCaProbe> Probes { get; init => field = IndexedList.Of(value); }
}

/// <summary>
/// The result of a test connection to a member during a CA rotation. The test uses a temporary client certificate from the old CA or the
/// new CA, to find out whether the member trusts that CA.
/// </summary>
public sealed record EtcdCaProbe : ICompactJson
{
    /// <summary>The URL of the tested port.</summary>
    public required string Url { get; init; }

    /// <summary>
    /// Whether the test's client certificate was issued by the CA that remains after the rotation. False if it was issued by the CA that is
    /// being removed.
    /// </summary>
    public required bool IsTargetCa { get; init; }

    /// <summary>Whether the member accepted the connection.</summary>
    public required bool IsAccepted { get; init; }

    /// <summary>Returns the result, such as <c>https://10.0.0.6:2380 rejects the outgoing CA</c>.</summary>
    public override string ToString() => $"{Url} {(IsAccepted ? "accepts" : "rejects")} the {(IsTargetCa ? "target" : "outgoing")} CA";
}
