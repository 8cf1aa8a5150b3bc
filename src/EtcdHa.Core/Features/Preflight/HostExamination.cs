using System.Collections.Concurrent;
using System.Net;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>One host on its way through the preflight: the questions it is asked, and what came back.</summary>
internal sealed class HostExamination(PreflightHost host, PreflightSubject subject, string marker, TimeProvider clock)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(10);

    // Ctrl+C returns the prompt within 2 s, and the shell has its own way to end a script that does not answer.
    private static readonly TimeSpan HurriedStopTimeout = TimeSpan.FromSeconds(0.3);

    private static readonly IHostCheck[] Checks =
    [
        new ShellCheck(), new SystemdCheck(), new AddressCheck(), new SwapCheck(), new NodeCheck(), new InotifyCheck(), new KubeletCheck(),
        new KubeadmCheck(), new RuntimeCheck(), new PortCheck(), new DiskSpaceCheck(), new WritablePathCheck(), new SecurityModuleCheck(),
        new DataDirectoryCheck(), new CertificatesCheck(), new ManifestCheck(),
    ];

    // What was found on the way, beside what is evaluated at the end; two questions may be open at a time.
    private readonly ConcurrentQueue<CheckResult> _results = [];
    private RemoteAnswer _probe = new(host.HostName, "");
    private RemoteAnswer _stopped = new(host.HostName, "");

    public PreflightSubject Subject => subject;

    public HostAnswer? Look { get; private set; }
    public ClockSample? Clock { get; private set; }

    /// <summary>The one look. A host that cannot be looked at is a result, not an exception.</summary>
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
            new(TemporaryListener.Script(subject, marker)),
            new(ClockSample.Script("last")),
        ];
        DateTimeOffset asked = clock.GetUtcNow();
        try
        {
            Look = await session.QueryAsync(queries, cancellationToken, mayFail: true, host.Known);
            Clock = ClockSample.Of(asked, clock.GetUtcNow(), Look.Values("clock"));
        }
        catch (EtcdHaException e)
        {
            EtcdHostCheckKind kind = e is EtcdSudoException ? EtcdHostCheckKind.Sudo
                : e is EtcdHostException ? EtcdHostCheckKind.Shell
                : EtcdHostCheckKind.Ssh;
            _results.Enqueue(CheckResult.Of(kind, e, host.HostName));
        }
    }

    /// <summary>Tries connections, looks for the image and times writes, beside each other.</summary>
    public async Task ProbeAsync(IEnumerable<(EtcdMember Member, int Port)> endpoints, CancellationToken cancellationToken)
    {
        if (Look is null)
        {
            return;
        }

        Task<RemoteAnswer> probe = RunAsync(
            EtcdHostCheckKind.Reachability, "try connections", [ReachabilityCheck.Script(endpoints), ImageCheck.Script(subject, Look)],
            ProbeTimeout, cancellationToken);
        if (!subject.Options.SkipDiskLatency)
        {
            string[] writes = [DiskLatencyCheck.Script(subject.Topology, subject.Options.IsVerdictEnough)];
            _results.Enqueue(DiskLatencyCheck.Evaluate(
                await RunAsync(EtcdHostCheckKind.DiskLatency, "time writes", writes, DiskLatencyCheck.Timeout, cancellationToken)));
        }

        _probe = await probe;
    }

    /// <summary>Ends the temporary listener, whatever happened before; without a connection it ends by itself.</summary>
    /// <param name="isHurried">True after Ctrl+C: a host that hangs is not waited for.</param>
    public async Task StopListenerAsync(bool isHurried)
    {
        if (host.Session is not null && (Look is null || Look.Value("listener-started") is not null))
        {
            using CancellationTokenSource limit = new(isHurried ? HurriedStopTimeout : StopTimeout);
            try
            {
                _stopped = await RunAsync(
                    null, "end the temporary listener", [TemporaryListener.StopScript(marker)], StopTimeout, limit.Token);
            }
            catch (OperationCanceledException)
            {
                // It ends by itself.
            }
        }
    }

    /// <summary>Whether somebody listens on one of the member's ports; null when the host could not be looked at.</summary>
    public bool? IsListening(int port) => Look is null ? null
        : ListeningSocket.Read(Look).Any(s => s.Holds(IPAddress.Parse(subject.Member.Address), port))
            || (_stopped.Values("listener-was").Contains("listening") && Look.Values("listener").Contains($"{port}"));

    public CheckResult? Image() => Look is null ? null : ImageCheck.Evaluate(subject, Look, _probe);

    /// <summary>Judges what the host told by itself, and its connections.</summary>
    public IEnumerable<CheckResult> Evaluate(IEnumerable<ReachableEndpoint> endpoints)
    {
        if (Look is null)
        {
            return _results;
        }

        string user = Look.State.User;
        return
        [
            CheckResult.Pass(EtcdHostCheckKind.Ssh, $"{user} logs in"),
            CheckResult.Pass(
                EtcdHostCheckKind.Sudo, user == "root" ? "logs in as root" : $"{user} runs commands as root without a question"),
            .. _results,
            .. Checks.SelectMany(Evaluated),
            .. ReachabilityCheck.Evaluate(_probe, subject.Member, endpoints),
            .. ImageCheck.EvaluateSandbox(subject, Look, _probe),
        ];
    }

    private IEnumerable<CheckResult> Evaluated(IHostCheck check)
    {
        try
        {
            return [.. check.Evaluate(subject, Look!)];
        }
        catch (EtcdHostException e)
        {
            return [CheckResult.Of(EtcdHostCheckKind.Shell, e, host.HostName)];
        }
    }

    // What fails here is a result of its own check; the other checks are not lost with it.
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
