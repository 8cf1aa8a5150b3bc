namespace EtcdHa.Core.Cluster.Facts;

/// <summary>An optional part of the facts. A switch over it compiles only if it handles all three cases.</summary>
internal readonly union Fact<T>(NotRequested, Failed, T)
    where T : class;

/// <summary>Nobody has tried to read a part.</summary>
/// <param name="Reason">Why the attempt made no sense, as a clause; null if the caller did not ask for the part.</param>
internal sealed record NotRequested(string? Reason = null);

/// <summary>The attempt to read a part has failed, or has run out of time.</summary>
internal sealed record Failed(string Reason);
