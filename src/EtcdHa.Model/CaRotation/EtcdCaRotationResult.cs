namespace EtcdHa;

/// <summary>The changes that one phase of a CA rotation made to a member, and the results of verifying them.</summary>
public sealed record EtcdCaRotationResult : EtcdHostResult
{
    /// <summary>The phase of the rotation.</summary>
    public required EtcdCaRotationPhase Phase { get; init; }

    /// <summary>The test connections that show which CA each port of the member now accepts.</summary>
    public required IReadOnlyList<EtcdCaProbe> Probes { get; init => field = IndexedList.Of(value); }
}

/// <summary>A test connection to a member, made with a single-use client certificate from the old or the new CA.</summary>
public sealed record EtcdCaProbe : ICompactJson
{
    /// <summary>The URL of the tested port.</summary>
    public required string Url { get; init; }

    /// <summary>
    /// Whether the client certificate was issued by the CA that the rotation keeps, rather than by the CA that it removes.
    /// </summary>
    public required bool IsTargetCa { get; init; }

    /// <summary>Whether the member accepted the connection.</summary>
    public required bool IsAccepted { get; init; }

    /// <summary>Returns the result, such as <c>https://10.0.0.6:2380 rejects the outgoing CA</c>.</summary>
    public override string ToString() => $"{Url} {(IsAccepted ? "accepts" : "rejects")} the {(IsTargetCa ? "target" : "outgoing")} CA";
}
