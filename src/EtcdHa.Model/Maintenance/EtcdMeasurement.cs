namespace EtcdHa;

/// <summary>A metric of a member, with the limit that the etcd documentation recommends.</summary>
public sealed record EtcdMeasurement : EtcdMemberResult
{
    /// <summary>The etcd metric that was measured.</summary>
    public required EtcdMetric Metric { get; init; }

    /// <summary>
    /// The member to which a round-trip time was measured: its name, or its ID if its metrics were not read. Empty for other metrics.
    /// </summary>
    public string Peer { get; init; } = "";

    /// <summary>The measured value of the metric. <see cref="Unit"/> gives its unit.</summary>
    public required double Value { get; init; }

    /// <summary>The highest acceptable value of the metric; null if the etcd documentation gives no limit.</summary>
    public double? Limit { get; init; }

    /// <summary>
    /// The unit of the measured value: <c>s</c> for seconds, <c>%</c> for a percentage, or <c>in 15 min</c> for a count within 15 minutes.
    /// Empty for a plain count.
    /// </summary>
    public string Unit { get; init; } = "";

    /// <summary>Whether the measured value is at or below <see cref="Limit"/>. True if the metric has no limit.</summary>
    public bool Passed => !(Value > Limit);

    /// <summary>Returns the member name and the metric.</summary>
    public override string ToString() => $"{Member}: {Metric}";
}
