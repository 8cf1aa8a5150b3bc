using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Install;

/// <summary>Runs and verifies one installation plan for <see cref="InstallProcedure"/>.</summary>
internal sealed class ClusterInstaller
{
    private readonly ClusterContext _context;
    private readonly PlanningResult _planned;
    private readonly InstallOptions _options;
    private readonly HostFailures _failures;
    private readonly RunRecorder _recorder;
    private readonly long _observedAt;
    private EtcdRun _run;
    private bool _isVerified;

    /// <summary>Creates an installer that runs one installation plan.</summary>
    /// <param name="approved">The installation plan that the user confirmed. Some of its steps may already be complete, if an earlier
    /// attempt to run the plan was interrupted.</param>
    /// <param name="planned">A newly computed plan for the hosts' current state. It contains only the steps that still have to run.</param>
    public ClusterInstaller(ClusterContext context, PlanRequest request, EtcdPlan approved, PlanningResult planned, InstallOptions options)
    {
        (_context, Request, _planned, _options) = (context, request, planned, options);
        (_failures, _observedAt) = (new(context.Events), context.Clock.GetTimestamp());
        _run = new()
        {
            RunId = context.Run.Identity.RunId,
            Topology = request.Topology,
            StagingPath = request.StagingPath,
            Plan = approved,
            StartedAt = context.Clock.GetUtcNow(),
            ModuleVersion = ModuleVersion,
            Operator = context.Run.Identity.Owner,
            Command = context.Run.Identity.Command,
        };

        // There are two installation plans: the plan that the user confirmed, and a plan that was recomputed after the confirmation. Use
        // the steps of the recomputed plan, but give each step the number that it had in the confirmed plan.
        _recorder = new(_run, context.Events, context.Clock)
        {
            Steps = [.. approved.Steps.Select(
                s => PlanDrift.FindMatchingStep(s, Plan.Steps) is { } same ? same with { Number = s.Number } : s)],
        };
        _recorder.Steps.Where(s => PlanDrift.FindMatchingStep(s, Plan.Steps) is null).ToList().ForEach(_recorder.AlreadyDone);
        Members = new(context, request, planned, _recorder, _failures);
    }

    public static string ModuleVersion { get; } = typeof(ClusterInstaller).Assembly.GetName().Version?.ToString(3) ?? "";

    public PlanRequest Request { get; }

    public EtcdPlan Plan => _planned.Plan!;

    public MemberRunner Members { get; }

    /// <summary>
    /// Whether running the plan starts a cluster that is new or completely stopped. This is true if two conditions are met: etcd is not
    /// running on any host, and the plan includes a majority of the members.
    /// </summary>
    public bool StartsCluster
        => !Plan.IsEmpty && !Plan.Hosts.Any(h => h.IsEtcdRunning) && Request.Members.Count > Request.Topology.Members.Count / 2;

    /// <summary>Whether all members were installed and are healthy.</summary>
    public bool IsVerified => _isVerified && _failures.Count == 0;

    public Phase Preflight => InstallPhase.Preflight(_context, Request, anyData: false, _planned.Facts);

    /// <summary>The steps of the installation and their outcomes so far.</summary>
    public EtcdRun Result
    {
        get
        {
            IReadOnlyList<EtcdPlanStepResult> steps = _recorder.ResultsWithSkipped;
            bool hasChangedHost = steps.Any(r => IsDone(r) && r.Step.HostName is not null);
            return _run with
            {
                EndedAt = _context.Clock.GetUtcNow(),
                Steps = steps,
                Reason = _failures.Count > 0 ? _failures.ToString() : _run.Reason,
                Outcome = _isVerified && _failures.Count == 0 ? (steps.Count == 0 ? EtcdRunOutcome.Unchanged : EtcdRunOutcome.Completed)
                    : hasChangedHost || steps.Count == 0 ? EtcdRunOutcome.Partial
                    : EtcdRunOutcome.Failed,
            };
        }
    }

    private TimeSpan HealthTimeout
        => _options.CatchUpTimeout > _context.Settings.HealthTimeout ? _options.CatchUpTimeout.Value : _context.Settings.HealthTimeout;

    private EtcdMember[] Installed => [.. Request.Members.Where(member => !_failures.Contains(member))];

    public async Task WriteStagingFolderAsync(CancellationToken cancellationToken)
    {
        ILookup<bool, (EtcdPlanStep Planned, WorkstationStep Step)> steps = _recorder.Open
            .Where(s => s.Component == EtcdComponent.StagingFolder)
            .Select(planned => (planned, _planned.Staged.Steps.First(s => s.Target == planned.Target)))
            .ToLookup(s => s.Item2.IsIndependent);
        foreach ((EtcdPlanStep planned, WorkstationStep step) in steps[false])
        {
            await MakeAsync(planned, step);
        }

        await Task.WhenAll(steps[true].Select(s => MakeAsync(s.Planned, s.Step)));

        async Task MakeAsync(EtcdPlanStep planned, WorkstationStep step)
        {
            _recorder.Start(planned);
            await step.ApplyAsync(_context.Clock.GetUtcNow(), cancellationToken);
            _recorder.Done(planned, planned.After.Sha256);
        }
    }

    /// <summary>
    /// Verifies an installation, skipping hosts that have already failed. Checks the installed files, waits until the members are healthy,
    /// and records the ID of a new cluster. Reports invalid files and unhealthy members as errors.
    /// </summary>
    /// <returns>The updated topology.</returns>
    /// <exception cref="HostsFailedException">All hosts have already failed.</exception>
    public async Task<EtcdTopology> VerifyAsync(CancellationToken cancellationToken)
    {
        if (Installed.Length == 0)
        {
            throw new HostsFailedException();
        }

        if (!_context.Settings.IsDryRun)
        {
            await FinishChangesAsync(cancellationToken);
        }

        IEnumerable<IReadOnlyList<CheckedFile>> found = Plan.IsEmpty
            ? _planned.Facts.Select(facts => facts.Answer.Of(FilesOf(facts.Target)))
            : await _context.With(_failures.Events)
                .ObserveHostsAsync(Request with { Members = Installed }, ObserveFinalStateAsync, cancellationToken);
        EtcdFileCheck[] files = [.. found.SelectMany(host => host).Select(f => f.Row)];
        string wrong = string.Join("; ", files.Where(f => !f.Passed).Select(f => $"{f.Member}: {f.Path}: {string.Join(", ", f.Findings)}"));
        if (wrong.Length > 0)
        {
            _context.Events.Failed(new EtcdHostException(EtcdError.ClusterFilesMismatch, wrong) { Subject = _run.Topology });
        }

        await _options.Started(cancellationToken);
        (IReadOnlyList<EtcdEndpointHealth> rows, string why) = await AwaitHealthAsync(cancellationToken);
        _run = _run with
        {
            Files = files,
            Health = rows,
            Reason = wrong.Length > 0 ? "some files failed verification" : why.Length > 0 ? $"the cluster is not healthy: {why}" : "",
        };
        if (why.Length > 0)
        {
            _context.Events.Failed(
                new EtcdTimeoutException(EtcdError.ClusterUnhealthy, HealthTimeout.TotalSeconds, why) { Subject = _run.Topology });
        }
        else if (!Plan.IsEmpty && _planned.Facts.Any(facts => facts.Etcd is { MayRun: false, DataIds: not null }))
        {
            await CompareDataAsync(_run.Topology, cancellationToken);
        }

        if (why.Length == 0 && _context.Settings is { IsDryRun: false, StabilityPeriod.Ticks: > 0 })
        {
            await RequireNoFurtherCrashAsync(cancellationToken);
        }

        if (!_context.Settings.IsDryRun)
        {
            EtcdTopology recorded =
                TopologyRecorder.RecordFirstBuild(_run.Topology, _run.StagingPath, rows, _context.Events.Warning, ClusterUid.New());
            _run = _run with { Topology = recorded };
        }

        _isVerified = _run.Reason.Length == 0;
        return _run.Topology;
    }

    public Task TakeFirstBackupAsync(CancellationToken cancellationToken)
        => new BackupSchedule(_context.With(_run.Topology)).TakeFirstBackupAsync(_isVerified ? Installed : [], cancellationToken);

    // Checks whether a member works apart from the NOSPACE alarm. Waiting does not clear that alarm, and raising the quota takes an
    // installation while the alarm is still active.
    private static bool IsOnlyFull(EtcdEndpointHealth row) => row is { HasQuorum: true, Alarms: ["NOSPACE"] };

    private static bool IsDone(EtcdPlanStepResult result) => result.Outcome is EtcdPlanStepOutcome.Done or EtcdPlanStepOutcome.AlreadyDone;

    // Marks the installation as finished in each host's journal. This includes hosts that needed no changes, because an interrupted earlier
    // command may have left their journal unfinished.
    private Task FinishChangesAsync(CancellationToken cancellationToken)
    {
        if (!Plan.IsEmpty)
        {
            CaKeyPlacement.Record(_run.Topology, _run.StagingPath, _context.Events.Warning);
        }

        _context.BeginChanges();
        return _context.With(_failures.Events).ForEachHostAsync(
            Installed, async (member, token) => await (await _context.Hosts.OpenAsync(member, token)).CleanUpInterruptedRunAsync(token),
            cancellationToken);
    }

    // A member that keeps crashing, for example because its disk is full, can pass a health check between two crashes.
    private async Task RequireNoFurtherCrashAsync(CancellationToken cancellationToken)
    {
        QuorumGuard guard = _context.With(_run.Topology).NewQuorumGuard();
        await Task.WhenAll(_planned.Facts.Where(facts => facts.Etcd.HasExited && Installed.Any(m => m.Name == facts.Member.Name))
            .Select(facts => guard.AwaitProcessAsync(facts.Member, _context.Settings.StabilityPeriod, _observedAt, cancellationToken)));
    }

    // Checks that all members have the same data. A health check is not enough: a member that started with an existing data directory can
    // be healthy although its data differs from the other members' data.
    private async Task CompareDataAsync(EtcdTopology topology, CancellationToken cancellationToken)
    {
        ClusterView view = await _context.With(topology).ObserveAsync([], cancellationToken);
        await DataComparison.CheckStartedAsync(_context.Etcd, view, topology.Members, _context.Events.Warning, cancellationToken);
    }

    // Checks the files that were installed on a host, and waits until an etcd process is running on that host. Without this wait, the
    // health checks that follow would start before etcd does. Those checks would fail and would also slow down etcd's startup.
    private async Task<IReadOnlyList<CheckedFile>> ObserveFinalStateAsync(
        HostSession session, MemberTarget target, CancellationToken cancellationToken)
    {
        HostQuery<IReadOnlyList<CheckedFile>> files = FilesOf(target);
        return (await session.QueryAsync([files, EtcdProcess.WaitForAny], cancellationToken)).Of(files);
    }

    private HostQuery<IReadOnlyList<CheckedFile>> FilesOf(MemberTarget target)
        => MemberFilesChecker.Query(target, target.Expected(), _context.Clock.GetUtcNow());

    // Waits until the installed members are healthy, or until the health timeout expires. Returns the members' health results and a text
    // that explains why a member is still unhealthy. The text is empty if all installed members are healthy.
    private async Task<(IReadOnlyList<EtcdEndpointHealth> Rows, string Why)> AwaitHealthAsync(CancellationToken cancellationToken)
    {
        (EtcdTopology topology, bool mayChange) = (_run.Topology, !_context.Settings.IsDryRun);
        var backOff = new CrashBackOff(topology, _context.Hosts, _context.Run.Log, _context.Clock);
        _context.Events.Progress(null, "Waiting until the cluster is healthy");
        IReadOnlyList<EtcdEndpointHealth> rows = await HealthWait.UntilAsync(
            () => _context.Etcd.CheckAsync(topology, cancellationToken), IsEnough, HealthTimeout, ReportAsync, _context.Clock,
            cancellationToken);
        foreach (string warning in rows.Select(r => r.Warning).Where(w => w.Length > 0))
        {
            _context.Events.Warning(warning);
        }

        if (rows.Any(IsOnlyFull))
        {
            _context.Events.Warning("The cluster rejects writes, because the NOSPACE alarm is active. Free space or raise the quota, "
                + $"then run: {CommandText.For(topology, "Clear-EtcdAlarm")}");
        }

        // To explain why a member is unhealthy, EtcdHa quotes crash messages from etcd's log. Normally, only crashes that happened after
        // this installation started are quoted. With -WhatIf, the installation has changed nothing, so older crashes are still relevant and
        // are quoted too.
        TimeSpan? maxAge = mayChange ? _context.Clock.GetElapsedTime(_observedAt) : null;
        var reasons = new UnhealthyReasons(_context.Hosts);
        return (rows, rows.All(IsEnough) ? "" : await reasons.OfAsync(topology, rows, cancellationToken, maxAge));

        bool IsEnough(EtcdEndpointHealth row) => row.Healthy || IsOnlyFull(row) || !Installed.Any(m => m.Name == row.Member!.Name);

        async Task ReportAsync(IReadOnlyList<EtcdEndpointHealth> now, TimeSpan waited)
        {
            foreach (EtcdEndpointHealth row in now)
            {
                string? coming = _options.CatchUpTimeout is not null && row.MemberId is null
                    ? await DescribeCatchUpAsync(topology, row.Member!, now, cancellationToken) : null;
                _context.Events.Progress(row.Member, row.Healthy ? "Healthy" : coming ?? $"Waiting until etcd is healthy: {row.Error}");
            }

            await Task.WhenAll(now.Where(row => mayChange && !IsEnough(row) && row.MemberId is null)
                .Select(row => backOff.PollAsync(row.Member!, cancellationToken)));
        }
    }

    private async Task<string?> DescribeCatchUpAsync(
        EtcdTopology topology, EtcdMember member, IReadOnlyList<EtcdEndpointHealth> rows, CancellationToken cancellationToken)
    {
        try
        {
            HostSession session = await _context.Hosts.OpenAsync(member, cancellationToken);
            return await session.QueryAsync(DataDirectoryState.ReceivedQuery(topology), cancellationToken) is { } came
                ? $"Receiving data: {EtcdHealthText.Size(came)} of {EtcdHealthText.Size(rows.Max(r => r.DbSize) ?? came)}" : null;
        }
        catch (EtcdHaException)
        {
            return null;
        }
    }
}
