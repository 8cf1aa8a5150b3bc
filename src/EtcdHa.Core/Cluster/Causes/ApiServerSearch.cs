using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Cluster.Causes;

/// <summary>Runs the <see cref="PodChecks"/> for an API server that does not work. Its host need not have a member.</summary>
/// <param name="host">The host's name in a sentence.</param>
/// <param name="port">The API server's own port.</param>
internal sealed class ApiServerSearch(HostSession session, string host, int port, TimeProvider clock)
{
    private static readonly StaticPodKind Pod = StaticPodKind.ApiServer;

    // The start of a process is rounded up, and the time of the boot is rounded down.
    private static readonly TimeSpan Rounding = TimeSpan.FromSeconds(2);

    /// <inheritdoc cref="PodChecks.NodeName"/>
    public string? NodeName { get; init; }

    public async Task<ApiServerPod> RunAsync(CancellationToken cancellationToken)
    {
        (PodChecks checks, PodSymptoms symptoms, HostAnswer answer) = await QueryAsync(cancellationToken);
        var poll = new Poll(clock, PodChecks.KubeletStartTime, PodChecks.KubeletStartTime);
        if (checks.HasKubeletJustFailed && await poll.NextAsync(cancellationToken))
        {
            (checks, symptoms, answer) = await QueryAsync(cancellationToken);
        }

        if (checks.ImageQuery is { } image)
        {
            checks.HasImage = await HasImageAsync(image, cancellationToken);
        }

        List<string> ruledOut = [.. checks.Passed];
        if (checks.IsKubeletRunning)
        {
            ruledOut.Add("a stopped kubelet");
        }

        return new(FindFaults(checks, symptoms), ruledOut, symptoms.LastErrors)
        {
            Uptime = PodLog.Now(answer) - answer.Of(ProcessStart.OfApiServer),
            LastRun = LastRunOf(answer),
            ManifestAge = ManifestAgeOf(symptoms, answer),
        };
    }

    // A manifest that is written again with the same content does not end a crash loop.
    private static TimeSpan? ManifestAgeOf(PodSymptoms symptoms, HostAnswer answer)
    {
        bool isInCrashLoop = symptoms.PodErrors.Any(error => error.Contains("CrashLoopBackOff", StringComparison.Ordinal));
        TimeSpan? age = PodLog.Now(answer) - PodSymptoms.ManifestTimeOf(answer);
        bool isInFuture = age < -Rounding;
        return isInCrashLoop || isInFuture ? null : age;
    }

    private static List<PodFault> FindFaults(PodChecks checks, PodSymptoms symptoms)
    {
        List<PodFault?> hostFaults = [.. checks.FindHostFaults(isSuspect: true)];

        // A load balancer may have the same port on another address, so the log must confirm the conflict.
        if (symptoms.LastErrors.Contains("address already in use", StringComparison.Ordinal))
        {
            hostFaults.Add(checks.FindPortInUse());
        }

        List<PodFault> faults = [.. hostFaults.OfType<PodFault>().Where(fault => fault.StopsPod)];
        if (faults.Count == 0 && FindFirstStartFault(checks, symptoms.Manifest ?? "") is { } startFault)
        {
            faults.Add(startFault);
        }

        return faults;
    }

    private static PodFault? FindFirstStartFault(PodChecks checks, string manifest)
    {
        bool isValid = ApiServerManifest.Read(manifest) is not null || ManifestDifference.CommandOf(manifest) is not null;
        return checks.FindStoppedKubelet()
            ?? checks.FindInvalidManifest(isValid)
            ?? checks.FindRejectedFlag()
            ?? checks.FindFailedPull()
            ?? checks.FindLackOfMemory()
            ?? checks.FindPodError()
            ?? checks.FindSlowPull();
    }

    // Only the newest container counts, because an earlier one has usually exited for lack of etcd.
    private static PodSymptoms SymptomsOf(HostAnswer answer)
    {
        DateTimeOffset? started = answer.Of(ProcessStart.OfApiServer);
        DateTimeOffset? newestStart = started is null ? LastExitedStart(answer) : started - Rounding;
        string[] records = [];
        if (newestStart is not null)
        {
            records = [.. EtcdLog.Since(PodLog.Records(Pod, answer), newestStart.Value)];
        }

        LogLine[] log = PodLog.Parse(records, answer);
        string manifest = answer.Of(ApiServerFacts.Query).Text;
        return new(Pod, IsRunning: started is not null, manifest.Length > 0 ? manifest : null, log, PodSymptoms.KubeletLogOf(answer))
        {
            LastLine = records.LastOrDefault(),
            OutOfMemory = PodSymptoms.OutOfMemoryOf(answer),
        };
    }

    private static PodRun? LastRunOf(HostAnswer answer)
    {
        if (LastExitedStart(answer) is not { } start || PodLog.Now(answer) is not { } now)
        {
            return null;
        }

        DateTimeOffset next = PodLog.Starts(answer).FirstOrDefault(other => other > start, DateTimeOffset.MaxValue);
        string[] records = [.. EtcdLog.Since(PodLog.Records(Pod, answer), start).Where(record => ContainerLines.TimeOf(record) < next)];
        LogLine[] log = PodLog.Parse(records, answer);
        TimeSpan startedAgo = now - start;
        TimeSpan endedAgo = log.LastOrDefault()?.Age ?? startedAgo;
        return new(startedAgo, endedAgo, EtcdLog.LastErrors(log, isRunning: false));
    }

    /// <summary>Returns the start of the last container that has run from the present manifest and has exited; null if none has.</summary>
    private static DateTimeOffset? LastExitedStart(HostAnswer answer)
    {
        DateTimeOffset from = PodSymptoms.ManifestTimeOf(answer) ?? DateTimeOffset.MinValue;
        DateTimeOffset until = (answer.Of(ProcessStart.OfApiServer) - Rounding) ?? DateTimeOffset.MaxValue;
        DateTimeOffset[] starts = [.. PodLog.Starts(answer).Where(start => start >= from && start < until)];
        return starts.Length > 0 ? starts[^1] : null;
    }

    // A runtime that hangs must not cost the other results.
    private async Task<bool?> HasImageAsync(HostQuery<string?> image, CancellationToken cancellationToken)
    {
        try
        {
            return await session.QueryAsync(image, cancellationToken) is { } found ? found.Length > 0 : null;
        }
        catch (Exception e) when (e is EtcdHaException or OperationCanceledException)
        {
            return null;
        }
    }

    private async Task<(PodChecks, PodSymptoms, HostAnswer)> QueryAsync(CancellationToken cancellationToken)
    {
        HostQuery[] queries =
        [
            ApiServerFacts.Query, .. HostChecks.ForApiServer.Select(check => check.QueryForApiServer(port)),
            new($"{PodSymptoms.KernelScript(Pod)}\n{PodSymptoms.KubeletScript(Pod)}".ReplaceLineEndings("\n")),
            ProcessStart.OfApiServer, new(PodLog.Script(Pod)),
        ];
        HostAnswer answer = await session.QueryAsync(queries, cancellationToken, mayFail: true);
        PodSymptoms symptoms = SymptomsOf(answer);
        CheckResult[] results = [.. HostChecks.ForApiServer.SelectMany(check => check.EvaluateForApiServer(port, answer))];
        PodChecks checks = new(host, symptoms, results, answer)
        {
            IsDown = !symptoms.IsRunning && symptoms.Manifest is not null,
            NodeName = NodeName,
            Correction = Effect.StartsControlPlane,
        };
        return (checks, symptoms, answer);
    }
}

/// <summary>The result of an <see cref="ApiServerSearch"/>.</summary>
/// <param name="Faults">Those that keep the API server down.</param>
/// <param name="LastErrors">From the newest container; empty if it has none.</param>
internal sealed record ApiServerPod(IReadOnlyList<PodFault> Faults, IReadOnlyList<string> RuledOut, string LastErrors)
{
    public static ApiServerPod Unknown { get; } = new([], [], "");

    /// <summary>Null if the API server is not running.</summary>
    public TimeSpan? Uptime { get; init; }

    /// <summary>Null if the manifest's time is unknown or in the future, or if the kubelet has just reported a crash loop.</summary>
    public TimeSpan? ManifestAge { get; init; }

    /// <summary>The last container that has exited; null if none has in the last 10 minutes, or since the manifest was written.</summary>
    public PodRun? LastRun { get; init; }
}

/// <summary>A container that has exited. Its times are the ages of its first line and its last line.</summary>
internal sealed record PodRun(TimeSpan StartedAgo, TimeSpan EndedAgo, string LastErrors);
