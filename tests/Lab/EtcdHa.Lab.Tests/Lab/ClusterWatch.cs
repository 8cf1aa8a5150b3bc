using System.Diagnostics;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>
/// Checks a cluster ten times a second: which endpoints answer, how many etcd processes run, and whether a key can be written. It uses its
/// own connections, so it sees what any client sees, independently of the module.
/// </summary>
internal sealed class ClusterWatch : IAsyncDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    // Longer than an election, so that losing the leader does not mark the others unhealthy. A refused or closed connection counts at once.
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan WriteDeadline = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan BaselineTime = TimeSpan.FromSeconds(5);

    // A write has failed when every endpoint was tried twice without success.
    private const int WriteRounds = 2;

    private readonly CancellationTokenSource _stop = new();
    private readonly EtcdProcesses? _processes = EtcdProcesses.OfThisLab();
    private readonly WatchedEndpoint[] _readers;
    private readonly WatchedEndpoint[] _writers;
    private readonly WatchLog _log;
    private Task _checking = Task.CompletedTask;
    private int _turn;

    private ClusterWatch(IReadOnlyList<LabHost> hosts, string staging)
    {
        var identities = new ClientIdentities(staging);
        _readers = [.. hosts.Select(h => new WatchedEndpoint(h, identities))];
        _writers = [.. hosts.Select(h => new WatchedEndpoint(h, identities))];
        _log = new WatchLog([.. hosts.Select(h => h.Name)]);
    }

    /// <summary>
    /// Starts the watch. Results count only after the first round of checks. The client certificate comes from the staging folder.
    /// </summary>
    public static async Task<ClusterWatch> StartAsync(IReadOnlyList<LabHost> hosts, string staging)
    {
        var watch = new ClusterWatch(hosts, staging);
        Func<Task>[] checks = [.. watch._readers.Select(r => (Func<Task>)(() => watch.ReadAsync(r))), watch.WriteAsync, watch.CountAsync];
        await Task.WhenAll(checks.Select(check => Task.Run(check))).ConfigureAwait(false);

        // On a busy machine, the first connection of this process can time out while its TLS code is compiled.
        await Task.WhenAll(watch._readers.Where(r => !watch._log.IsHealthy(r.Host.Name)).Select(watch.ReadAsync)).ConfigureAwait(false);
        watch._log.Begin();
        watch._checking = Task.WhenAll(checks.Select(check => Task.Run(() => watch.RepeatAsync(check))));
        return watch;
    }

    /// <summary>Measures writes on the undisturbed cluster, as a baseline for the report.</summary>
    public async Task MeasureBaselineAsync()
    {
        _log.Begin();
        await Task.Delay(BaselineTime).ConfigureAwait(false);
        _log.Begin(keepsBaseline: true);
    }

    public async Task UntilAsync(Func<WatchReport, bool> isSeen)
    {
        long start = Stopwatch.GetTimestamp();
        while (!isSeen(Seen()))
        {
            if (Stopwatch.GetElapsedTime(start) > LabSession.DefaultTimeout)
            {
                throw new TimeoutException($"The watch did not see the expected state: {Seen()}");
            }

            await Task.Delay(Period).ConfigureAwait(false);
        }
    }

    public WatchReport Seen() => _log.Report();

    /// <summary>Stops the watch and deletes its key.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _checking.ConfigureAwait(false);
        foreach (WatchedEndpoint writer in _writers)
        {
            string? error = await writer.DeleteAsync(WriteDeadline, CancellationToken.None).ConfigureAwait(false);
            if (error is null)
            {
                break;
            }
        }

        foreach (WatchedEndpoint endpoint in _readers.Concat(_writers))
        {
            endpoint.Dispose();
        }

        _stop.Dispose();
    }

    private async Task RepeatAsync(Func<Task> check)
    {
        using var timer = new PeriodicTimer(Period);
        while (!_stop.IsCancellationRequested)
        {
            await check().ConfigureAwait(false);
            Task next = timer.WaitForNextTickAsync(_stop.Token).AsTask();
            await next.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ReadAsync(WatchedEndpoint endpoint)
    {
        string? error = await endpoint.ReadAsync(ReadTimeout, _stop.Token).ConfigureAwait(false);
        if (!_stop.IsCancellationRequested)
        {
            _log.Answered(endpoint.Host.Name, error);
        }
    }

    private async Task WriteAsync()
    {
        long start = Stopwatch.GetTimestamp();
        var errors = new List<string>();
        while (errors.Count < WriteRounds * _writers.Length)
        {
            WatchedEndpoint endpoint = NextWriter();
            string? error = await endpoint.WriteAsync(_turn, WriteDeadline, _stop.Token).ConfigureAwait(false);
            if (_stop.IsCancellationRequested)
            {
                return;
            }

            if (error is null)
            {
                _log.Written(Stopwatch.GetElapsedTime(start), errors);
                return;
            }

            errors.Add($"{endpoint.Host}: {error}");
        }

        _log.WriteFailed(string.Join("; ", errors));
    }

    // Skips unhealthy members, as etcd's own client does. A starting member accepts connections before it can answer.
    private WatchedEndpoint NextWriter()
    {
        for (int passed = 0; passed < _writers.Length && !_log.IsHealthy(_writers[_turn % _writers.Length].Host.Name); passed++)
        {
            _turn++;
        }

        return _writers[_turn++ % _writers.Length];
    }

    private Task CountAsync()
    {
        if (_processes is not null)
        {
            _log.Counted(_processes.Count());
        }

        return Task.CompletedTask;
    }
}
