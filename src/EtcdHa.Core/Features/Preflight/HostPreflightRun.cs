using System.Collections.Concurrent;
using System.Net;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>Runs the preflight queries on one host and collects the results.</summary>
internal sealed class HostPreflightRun(PreflightHost host, CheckSubject subject, string marker, TimeProvider clock)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(10);

    // Short, because the prompt must return within 2 s of Ctrl+C.
    private static readonly TimeSpan CancelledStopTimeout = TimeSpan.FromSeconds(0.3);

    // Two queries can run at the same time.
    private readonly ConcurrentQueue<CheckResult> _results = [];
    private RemoteAnswer _probe = new(host.HostName, "");
    private RemoteAnswer _stopped = new(host.HostName, "");
    private RouteCheck? _route;

    public CheckSubject Subject => subject;

    /// <summary>Null unless the host was inspected and has the member's address.</summary>
    public HostFirewall? Firewall => Inspection is null ? null : HostFirewall.Of(subject.Member, Inspection);

    private IEnumerable<IHostCheck> Checks => HostChecks.ForPreflight(subject);

    private bool IsReadOnly => subject.Options.IsReadOnly;

    public NameAnswer Names => new(subject.Member.Name, _probe);

    public HostAnswer? Inspection { get; private set; }
    public ClockSample? Clock { get; private set; }

    /// <summary>Inspects the host in one round trip. A failure is recorded as a check result instead of being thrown.</summary>
    public async Task ObserveAsync(CancellationToken cancellationToken)
    {
        if (host.Session is not { } session)
        {
            _results.Enqueue(CheckResult.Of(EtcdHostCheckKind.Ssh, host.Failure!, host.HostName));
            return;
        }

        HostQuery[] queries =
        [
            new(ClockSample.Script("first")),
            .. Checks.Select(c => c.Query(subject)),
            HostFirewall.Query,
            HostFirewall.ZoneQuery(subject.Member),
            new(IsReadOnly ? "" : TemporaryListener.Script(subject, marker)),
            new(ClockSample.Script("last")),
        ];
        DateTimeOffset sent = clock.GetUtcNow();
        try
        {
            Inspection = await session.QueryAsync(queries, cancellationToken, mayFail: true, host.Known);
            Clock = ClockSample.Of(sent, clock.GetUtcNow(), Inspection.Values("clock"));
        }
        catch (EtcdHaException e)
        {
            EtcdHostCheckKind kind = e switch
            {
                EtcdSudoException => EtcdHostCheckKind.Sudo,
                EtcdHostException => EtcdHostCheckKind.Shell,
                _ => EtcdHostCheckKind.Ssh,
            };
            _results.Enqueue(CheckResult.Of(kind, e, host.HostName));
        }
    }

    /// <summary>Tests the connections and the images, and measures the disk latency at the same time.</summary>
    public async Task ProbeAsync(
        IEnumerable<(EtcdMember Member, int Port)> endpoints, IEnumerable<NamedEndpoint> names, CancellationToken cancellationToken)
    {
        if (Inspection is null)
        {
            return;
        }

        Task<RouteCheck>? route = host.Route is null ? null : RouteCheck.RunAsync(host.Route, subject, cancellationToken);
        string connections = ReachabilityCheck.Script(endpoints, NameCheck.Script(names, subject.Member.Name));
        Task<RemoteAnswer> probe = RunAsync(
            EtcdHostCheckKind.Reachability, "test connections",
            [connections, ExitedScript(Inspection), ImageCheck.Script(subject, Inspection)],
            ProbeTimeout, cancellationToken);
        if (!subject.Options.SkipDiskLatency && !IsReadOnly)
        {
            string[] writes = [DiskLatencyCheck.Script(subject.Topology, subject.Options.SkipsExactMeasurements)];
            _results.Enqueue(DiskLatencyCheck.Evaluate(
                await RunAsync(EtcdHostCheckKind.DiskLatency, "time disk writes", writes, DiskLatencyCheck.Timeout, cancellationToken)));
        }

        _probe = await probe;
        _route = route is null ? null : await route;
    }

    /// <summary>Runs even if a check has failed. If the SSH connection is lost, the listener exits by itself after a timeout.</summary>
    /// <param name="isHurried">True after Ctrl+C: does not wait for an unresponsive host.</param>
    public async Task StopListenerAsync(bool isHurried)
    {
        if (host.Session is not null && (Inspection is null || Inspection.Value("listener-started") is not null))
        {
            using CancellationTokenSource limit = new(isHurried ? CancelledStopTimeout : StopTimeout);
            try
            {
                _stopped = await RunAsync(
                    null, "stop the temporary listener", [TemporaryListener.StopScript(marker)], StopTimeout, limit.Token);
            }
            catch (OperationCanceledException)
            {
                // The listener soon exits by itself.
            }
        }
    }

    /// <summary>Null if the host could not be inspected.</summary>
    public bool? IsListening(int port)
    {
        if (Inspection is null)
        {
            return null;
        }

        bool hasRunningProcess = ListeningSocket.Read(Inspection).Any(
            s => s.ConflictsWith(IPAddress.Parse(subject.Member.Address), port) && !_probe.Values("exited").Contains($"{s.ProcessId}"));
        bool hadTemporaryListener =
            _stopped.Values("listener-was").Contains("listening") && Inspection.Values("listener").Contains($"{port}");
        return hasRunningProcess || hadTemporaryListener;
    }

    public CheckResult? Image()
        => Inspection is null || !subject.Kind.HasStaticPod ? null : ImageCheck.Evaluate(subject, Inspection, _probe);

    public IEnumerable<CheckResult> Evaluate(IEnumerable<ReachableEndpoint> endpoints)
    {
        if (Inspection is null)
        {
            return _results;
        }

        string user = Inspection.State.User;
        return
        [
            CheckResult.Pass(EtcdHostCheckKind.Ssh, $"logged in as {user}"),
            CheckResult.Pass(
                EtcdHostCheckKind.Sudo, user == "root" ? "logged in as root" : $"{user} can run commands as root without a prompt"),
            .. _results,
            .. Checks.SelectMany(Evaluated),
            .. ReachabilityCheck.Evaluate(_probe, subject.Member, endpoints),
            .. _route is null ? [] : new[] { _route.Evaluate(subject, IsListening(TemporaryListener.Ports(subject)[0]) == true) },
            .. ImageCheck.EvaluateSandbox(subject, Inspection, _probe),
        ];
    }

    // An etcd that keeps crashing listens only for a moment. A refused connection after its exit is no sign of a firewall.
    private static string ExitedScript(HostAnswer inspection) => string.Concat(
        ListeningSocket.Read(inspection).Select(socket => socket.ProcessId).OfType<int>().Distinct()
            .Select(id => $"[ -d /proc/{id} ] || echo 'exited|{id}'\n"));

    private IEnumerable<CheckResult> Evaluated(IHostCheck check)
    {
        try
        {
            return [.. check.Evaluate(subject, Inspection!)];
        }
        catch (EtcdHostException e)
        {
            return [CheckResult.Of(EtcdHostCheckKind.Shell, e, host.HostName)];
        }
    }

    // An error is recorded instead of being thrown, so that the results of the other checks are not lost.
    private async Task<RemoteAnswer> RunAsync(
        EtcdHostCheckKind? kind, string what, IEnumerable<string> scripts, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            string script = HostQuery.Join(scripts, mayFail: true);
            return (await host.Session!.RunAsync(what, script, timeout, cancellationToken)).ThrowIfFailed().Answer;
        }
        catch (EtcdHaException e)
        {
            if (kind is { } of)
            {
                _results.Enqueue(CheckResult.Of(of, e, host.HostName));
            }

            return new(host.HostName, "");
        }
    }
}
