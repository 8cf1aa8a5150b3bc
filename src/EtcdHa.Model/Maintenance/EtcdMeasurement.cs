namespace EtcdHa;

/// <summary>A figure of a member, beside the limit that etcd's documentation has for it.</summary>
public sealed record EtcdMeasurement : EtcdMemberResult
{
    /// <summary>What was measured.</summary>
    public required EtcdMetric Metric { get; init; }

    /// <summary>The other member, for a round trip: its name, or its ID where it was not measured itself. Else empty.</summary>
    public string Peer { get; init; } = "";

    /// <summary>The value, in <see cref="Unit"/>.</summary>
    public required double Value { get; init; }

    /// <summary>The highest value that is well; null where the documentation has none.</summary>
    public double? Limit { get; init; }

    /// <summary>What the value counts: <c>s</c>, <c>%</c>, <c>in 15 min</c>; empty for a number of things.</summary>
    public string Unit { get; init; } = "";

    /// <summary>True unless the value is above its limit.</summary>
    public bool Passed => !(Value > Limit);

    /// <summary>Member, metric and value.</summary>
    public override string ToString() => $"{Member}: {Metric}";
}
