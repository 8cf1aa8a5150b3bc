using System.Diagnostics;
using System.Globalization;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>What a <see cref="ClusterWatch"/> observed.</summary>
/// <param name="MinHealthy">The fewest endpoints that answered at the same time.</param>
/// <param name="MinProcesses">The fewest etcd processes on all hosts together; null with the uml driver, which hides them.</param>
/// <param name="MaxOnOneHost">The most etcd processes on one host at the same time; null with the uml driver.</param>
/// <param name="Writes">Successful writes.</param>
/// <param name="FailedWrites">Writes that no endpoint accepted.</param>
/// <param name="WorstGap">The longest time without a successful write.</param>
/// <param name="WorstWrite">The slowest write, including its retries.</param>
/// <param name="BaselineWrite">The slowest write of the baseline; null if no baseline was measured.</param>
/// <param name="Timeline">A line for each change, for the message of a failed test.</param>
internal sealed record WatchReport(
    int MinHealthy, int? MinProcesses, int? MaxOnOneHost, int Writes, int FailedWrites, TimeSpan WorstGap,
    TimeSpan WorstWrite, TimeSpan? BaselineWrite,
    IReadOnlyList<string> Timeline)
{
    private string Baseline
        => BaselineWrite is { } write ? string.Create(CultureInfo.InvariantCulture, $", {write.TotalSeconds:f3} s before") : "";

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"healthy endpoints: at least {MinHealthy}; etcd processes: at least {MinProcesses}, at most {MaxOnOneHost} on a host; "
            + $"{Writes} writes, {FailedWrites} failed, {WorstGap.TotalSeconds:f1} s at most without one; "
            + $"the longest took {WorstWrite.TotalSeconds:f3} s{Baseline}\n{string.Join('\n', Timeline)}");
}

/// <summary>Keeps the worst values that a watch observed, and a timeline of changes.</summary>
internal sealed class WatchLog(IReadOnlyList<string> hosts)
{
    private const int MaximumLines = 500;

    // A slower write is added to the timeline.
    private static readonly TimeSpan LongWrite = TimeSpan.FromSeconds(0.25);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, string?> _errors = hosts.ToDictionary(h => h, _ => (string?)"not asked yet");
    private readonly List<string> _lines = [];
    private IReadOnlyDictionary<string, int>? _processes;
    private long _begin = Stopwatch.GetTimestamp();
    private long _written;
    private int _minHealthy;
    private int? _minProcesses;
    private int? _mostOnOneHost;
    private int _writes;
    private int _failedWrites;
    private TimeSpan _worstGap;
    private TimeSpan _worstWrite;
    private TimeSpan? _baselineWrite;

    private int Healthy => _errors.Values.Count(error => error is null);

    /// <summary>Resets the statistics. With <paramref name="keepsBaseline"/>, the slowest write so far is kept as the baseline.</summary>
    public void Begin(bool keepsBaseline = false)
    {
        lock (_lock)
        {
            _lines.Clear();
            _begin = Stopwatch.GetTimestamp();
            _written = _begin;
            _baselineWrite = keepsBaseline ? _worstWrite : null;
            _writes = 0;
            _failedWrites = 0;
            _worstGap = TimeSpan.Zero;
            _worstWrite = TimeSpan.Zero;
            _minHealthy = Healthy;
            _minProcesses = _processes?.Values.Sum();
            _mostOnOneHost = _processes?.Values.Max();
            AddLine($"{Healthy} healthy; etcd processes: {Text(_processes)}");
            foreach ((string host, string? error) in _errors.Where(e => e.Value is not null))
            {
                AddLine($"{host}: {error}");
            }
        }
    }

    /// <summary>Whether an endpoint answered its last read.</summary>
    public bool IsHealthy(string host)
    {
        lock (_lock)
        {
            return _errors[host] is null;
        }
    }

    /// <summary>Records the result of a read. The error is null if the endpoint is healthy.</summary>
    public void Answered(string host, string? error)
    {
        lock (_lock)
        {
            bool wasHealthy = _errors[host] is null;
            bool isHealthy = error is null;
            _errors[host] = error;
            if (isHealthy != wasHealthy)
            {
                _minHealthy = Math.Min(_minHealthy, Healthy);
                AddLine($"{Healthy} healthy; {host}: {error ?? "answers"}");
            }
        }
    }

    public void Counted(IReadOnlyDictionary<string, int> processes)
    {
        lock (_lock)
        {
            if (_processes is null || processes.Any(p => _processes[p.Key] != p.Value))
            {
                _processes = processes;
                _minProcesses = Math.Min(_minProcesses ?? int.MaxValue, processes.Values.Sum());
                _mostOnOneHost = Math.Max(_mostOnOneHost ?? 0, processes.Values.Max());
                AddLine($"etcd processes: {Text(processes)}");
            }
        }
    }

    /// <summary>Records a successful write, with the errors of the attempts before it.</summary>
    public void Written(TimeSpan took, IReadOnlyList<string> errors)
    {
        lock (_lock)
        {
            TimeSpan gap = Stopwatch.GetElapsedTime(_written);
            if (took > LongWrite)
            {
                AddLine(string.Create(CultureInfo.InvariantCulture, $"a write took {took.TotalSeconds:f3} s; {string.Join("; ", errors)}"));
            }

            _worstGap = gap > _worstGap ? gap : _worstGap;
            _worstWrite = took > _worstWrite ? took : _worstWrite;
            _written = Stopwatch.GetTimestamp();
            _writes++;
        }
    }

    public void WriteFailed(string errors)
    {
        lock (_lock)
        {
            _failedWrites++;
            AddLine("write failed: " + errors);
        }
    }

    public WatchReport Report()
    {
        lock (_lock)
        {
            TimeSpan gap = Stopwatch.GetElapsedTime(_written);
            return new WatchReport(
                _minHealthy, _minProcesses, _mostOnOneHost, _writes, _failedWrites, gap > _worstGap ? gap : _worstGap,
                _worstWrite, _baselineWrite, [.. _lines]);
        }
    }

    private static string Text(IReadOnlyDictionary<string, int>? processes)
        => processes is null ? "not to be seen" : string.Join(", ", processes.Select(p => $"{p.Key} {p.Value}"));

    private void AddLine(string what)
    {
        if (_lines.Count < MaximumLines)
        {
            _lines.Add(string.Create(CultureInfo.InvariantCulture, $"{Stopwatch.GetElapsedTime(_begin).TotalSeconds,7:f1} s  {what}"));
        }
    }
}
