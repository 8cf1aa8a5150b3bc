namespace EtcdHa;

/// <summary>A metric of a member, with the limit that the etcd documentation recommends.</summary>
public sealed record EtcdMeasurement : EtcdMemberResult
{
    /// <summary>What was measured.</summary>
    public required EtcdMetric Metric { get; init; }

    /// <summary>For a round-trip time, the name of the other member, or its ID if that member was not measured. Otherwise empty.</summary>
    public string Peer { get; init; } = "";

    /// <summary>The value, in <see cref="Unit"/>.</summary>
    public required double Value { get; init; }

    /// <summary>The highest acceptable value; null if the etcd documentation gives no limit.</summary>
    public double? Limit { get; init; }

    /// <summary>The unit of the value: <c>s</c>, <c>%</c> or <c>in 15 min</c>; empty for a plain count.</summary>
    public string Unit { get; init; } = "";

    /// <summary>Whether the value is within its limit. True if there is no limit.</summary>
    public bool Passed => !(Value > Limit);

    /// <summary>Returns the member name and the metric.</summary>
    public override string ToString() => $"{Member}: {Metric}";
}
