namespace EtcdHa;

/// <summary>One line of the log of etcd or the kubelet on a member's host.</summary>
public sealed record EtcdLogEntry : ICompactJson
{
    /// <summary>When the line was logged, in UTC, according to the host's clock.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>The name of the member.</summary>
    public required string Member { get; init; }

    /// <summary>Whether the line is from the log of etcd or of the kubelet.</summary>
    public required EtcdLogSource Source { get; init; }

    /// <summary>The severity of the line.</summary>
    public required EtcdLogLevel Level { get; init; }

    /// <summary>The message, followed by its fields as <c>name=value</c>. Secrets and control characters are replaced.</summary>
    public required string Message { get; init; }

    /// <summary>The name of the topology, or the member names if the topology has no name.</summary>
    public required string Cluster { get; init; }

    /// <summary>Returns the entry as one line.</summary>
    public override string ToString() => FormattableString.Invariant($"{Time.UtcDateTime:O} {Member} {Source} {Level} {Message}");
}
