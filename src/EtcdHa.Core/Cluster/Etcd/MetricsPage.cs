using System.Globalization;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>A member's metrics, parsed from the Prometheus text format.</summary>
internal sealed class MetricsPage
{
    private readonly Dictionary<string, double> _values = new(StringComparer.Ordinal);
    private readonly MetricsPage? _earlier;

    /// <param name="at">The time of the scrape, by the host's clock.</param>
    /// <param name="earlier">An earlier scrape of the same etcd process. Counters are measured from that scrape; if null, they are measured
    /// from the start of the process.</param>
    public MetricsPage(string text, DateTimeOffset at, MetricsPage? earlier = null)
    {
        foreach (string line in text.Split('\n').Where(line => line.Length > 0 && line[0] != '#'))
        {
            int end = line.LastIndexOf(' ');
            if (end > 0 && double.TryParse(line.AsSpan(end + 1), NumberStyles.Float, CultureInfo.InvariantCulture, out double value))
            {
                _values[line[..end]] = value;
            }
        }

        At = at;
        _earlier = earlier?.Gauge(StartTime) == Gauge(StartTime) ? earlier : null;
    }

    private const string StartTime = "process_start_time_seconds";

    private DateTimeOffset At { get; }

    /// <summary>
    /// The period that the counters cover: since the earlier scrape, or else since etcd started. Null if neither time is known.
    /// </summary>
    public TimeSpan? CountedPeriod => At - (_earlier?.At ?? StartedAt);

    private DateTimeOffset? StartedAt => Gauge(StartTime) is { } start ? DateTimeOffset.UnixEpoch.AddSeconds(start) : null;

    /// <summary>Returns the value of a gauge; null if this etcd does not report the metric.</summary>
    public double? Gauge(string name) => _values.TryGetValue(name, out double value) ? value : null;

    /// <summary>Returns a counter's increase since the earlier scrape, or else since etcd started.</summary>
    public double? Count(string name) => Gauge(name) - (_earlier?.Gauge(name) ?? 0);

    /// <summary>Returns the distinct values that a label has in a metric, such as the peer IDs in the label <c>To</c>.</summary>
    public IEnumerable<string> Labels(string name, string label)
    {
        string start = $"{name}{{{label}=\"";
        return _values.Keys.Where(key => key.StartsWith(start, StringComparison.Ordinal))
            .Select(key => key[start.Length..key.IndexOf('"', start.Length)]).Distinct();
    }

    /// <summary>Returns the 99th percentile in seconds, like Prometheus' histogram_quantile; null if there are no samples.</summary>
    /// <param name="label">The label that selects one series of the histogram, followed by a comma, such as <c>To="1234",</c>. Empty if the
    /// histogram has no label except <c>le</c>.</param>
    public double? Percentile99(string histogram, string label = "")
    {
        string start = $"{histogram}_bucket{{{label}le=\"";
        (double Limit, double Count)[] buckets =
        [
            .. _values.Keys.Where(key => key.StartsWith(start, StringComparison.Ordinal))
                .Select(key => (Limit: key[start.Length..key.IndexOf('"', start.Length)], Count: Count(key) ?? 0))
                .Select(b => (b.Limit == "+Inf" ? double.PositiveInfinity : double.Parse(b.Limit, CultureInfo.InvariantCulture), b.Count))
                .OrderBy(b => b.Item1),
        ];
        if (buckets is not [.., (_, > 0 and var all)])
        {
            return null;
        }

        int at = Array.FindIndex(buckets, b => b.Count >= all * 0.99);
        (double below, double before) = at == 0 ? (0, 0) : buckets[at - 1];
        (double limit, double count) = buckets[at];
        return double.IsInfinity(limit) ? below : below + ((limit - below) * ((all * 0.99) - before) / (count - before));
    }
}
