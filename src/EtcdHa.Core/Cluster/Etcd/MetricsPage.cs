using System.Globalization;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>What a member's metrics say, in the text format of Prometheus.</summary>
internal sealed class MetricsPage
{
    private readonly Dictionary<string, double> _values = new(StringComparer.Ordinal);
    private readonly MetricsPage? _earlier;

    /// <param name="text">The page.</param>
    /// <param name="at">When it was written, by the host's clock.</param>
    /// <param name="earlier">Another page of the same process: then what is counted is counted from there. Null: from its start.</param>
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

    /// <summary>Time in which was counted what is counted; null: not told.</summary>
    public TimeSpan? Counted => _earlier is not null ? At - _earlier.At
        : Gauge(StartTime) is { } start ? At - DateTimeOffset.UnixEpoch.AddSeconds(start)
        : null;

    /// <summary>A value that goes up and down; null: this etcd does not tell it.</summary>
    public double? Gauge(string name) => _values.TryGetValue(name, out double value) ? value : null;

    /// <summary>How much a counter grew.</summary>
    public double? Count(string name) => Gauge(name) - (_earlier?.Gauge(name) ?? 0);

    /// <summary>The values that a label has, such as the peers' IDs.</summary>
    public IEnumerable<string> Labels(string name, string label)
    {
        string start = $"{name}{{{label}=\"";
        return _values.Keys.Where(key => key.StartsWith(start, StringComparison.Ordinal))
            .Select(key => key[start.Length..key.IndexOf('"', start.Length)]).Distinct();
    }

    /// <summary>What 99 of 100 durations stayed below, in seconds, as Prometheus' histogram_quantile has it. Null: nothing was
    /// measured.</summary>
    /// <param name="label">A label that comes first, <c>To="1234",</c>; empty: none.</param>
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
