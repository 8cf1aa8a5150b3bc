namespace EtcdHa;

/// <summary>What one pass of a CA's rotation did to a member, and how that was proven.</summary>
public sealed record EtcdAuthorityUpdate : EtcdHostResult
{
    /// <summary>The pass.</summary>
    public required EtcdAuthorityPass Pass { get; init; }

    /// <summary>Whom each of the member's ports takes for a client now.</summary>
    public required IReadOnlyList<EtcdAuthorityProbe> Probes { get; init => field = IndexedList.Of(value); }
}

/// <summary>A client of one CA that dialled a member, with a certificate made for that alone.</summary>
public sealed record EtcdAuthorityProbe
{
    /// <summary>The port, as a URL.</summary>
    public required string Url { get; init; }

    /// <summary>True: the client was of the CA that stays; false: of the one that goes.</summary>
    public required bool IsStaying { get; init; }

    /// <summary>True when it got an answer; false when it was turned away.</summary>
    public required bool IsAccepted { get; init; }

    /// <summary><c>https://10.0.0.6:2380 refuses the CA that goes</c>.</summary>
    public override string ToString() => $"{Url} {(IsAccepted ? "accepts" : "refuses")} the CA that {(IsStaying ? "stays" : "goes")}";
}
