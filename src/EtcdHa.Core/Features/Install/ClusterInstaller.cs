using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Preflight;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>The whole way to a healthy cluster: plan, ask, check the hosts, run, check the files, wait for health.</summary>
internal sealed class ClusterInstaller(ClusterContext context)
{
    private static readonly TimeSpan AtOnce = TimeSpan.FromMilliseconds(250);

    /// <summary>For a member that joins: the time that it has to get the others' data. A learner of etcd 3.4 answers nobody before
    /// that.</summary>
    public TimeSpan? CatchUpTimeout { get; init; }

    /// <summary>False when the caller takes the first scheduled backup of a cluster that this run starts.</summary>
    public bool TakesFirstBackup { get; init; } = true;

    /// <summary>What else is to be done once the members were started, before their health is waited for.</summary>
    public Func<CancellationToken, Task> Started { get; init; } = _ => Task.CompletedTask;

    private TimeSpan HealthTimeout
        => CatchUpTimeout > context.Settings.HealthTimeout ? CatchUpTimeout.Value : context.Settings.HealthTimeout;

    /// <param name="mayRun">Asked with the plan; false: nothing is touched.</param>
    /// <param name="checkHosts">True: every host is checked as by <c>Test-EtcdHost</c> before anything is touched.</param>
    /// <param name="failed">Told what is not right at the end.</param>
    /// <param name="cancellationToken">Stops it at the next safe point.</param>
    /// <returns>The record; null when nothing was run, which was told.</returns>
    /// <exception cref="EtcdHaException">As <see cref="PlanRunner.RunAsync"/>.</exception>
    public async Task<EtcdRun?> InstallAsync(
        PlanRequest request, Func<EtcdPlan, Task<bool>> mayRun, bool checkHosts, Action<EtcdHaException> failed,
        CancellationToken cancellationToken)
    {
        DateTimeOffset start = context.Clock.GetUtcNow();
        using KeyPool? keys = StagedPlan.BeginKeys(request.Topology, request.Members.Count, request.StagingPath);
        var planner = new ClusterPlanner(context);
        Planned planned = await planner.PlanAsync(request, cancellationToken);
        if (planned.Plan is not { } plan)
        {
            return null;
        }

        foreach (string warning in plan.Warnings)
        {
            context.Events.Warning(warning);
        }

        // While somebody thought about the question, anything may have happened on the hosts.
        long asked = context.Clock.GetTimestamp();
        bool may = await mayRun(plan);
        IReadOnlyList<MemberFacts>? known = context.Clock.GetElapsedTime(asked) < AtOnce ? planned.Facts : null;
        EtcdRun run;
        IEnumerable<IReadOnlyList<CheckedFile>> found;
        if (plan.IsEmpty)
        {
            if (may)
            {
                context.BeginChanges();
                await context.Hosts.EndEarlierRunsAsync(cancellationToken);
            }

            run = Unchanged(plan, start);
            found = planned.Facts.Select(facts => facts.Answer.Of(FilesOf(facts.Target)));
        }
        else
        {
            if (!may || (checkHosts && !await PassPreflightAsync(request, cancellationToken, known: known)))
            {
                return null;
            }

            run = await new PlanRunner(context) { Keys = keys, AwaitsHealth = true }.RunAsync(plan, cancellationToken);
            if (run.Outcome == EtcdRunOutcome.Failed)
            {
                return run;
            }

            PlanRequest after = request with { Topology = run.Topology, Members = [.. request.Members.Where(m => IsValid(run, m))] };
            found = await context.ObserveHostsAsync(after, ObserveFinalStateAsync, cancellationToken);
        }

        EtcdFileCheck[] files = [.. found.SelectMany(host => host).Select(f => f.Row)];
        string wrong = string.Join("; ", files.Where(f => !f.Passed).Select(f => $"{f.Member}: {f.Path}: {string.Join(", ", f.Findings)}"));
        if (wrong.Length > 0)
        {
            failed(new EtcdHostException(EtcdError.ClusterFilesWrong, wrong) { Subject = run.Topology });
        }

        await Started(cancellationToken);
        (IReadOnlyList<EtcdEndpointHealth> rows, string why) = await AwaitHealthAsync(request, run, may, asked, cancellationToken);
        if (why.Length > 0)
        {
            failed(
                new EtcdTimeoutException(EtcdError.ClusterNotHealthy, HealthTimeout.TotalSeconds, why) { Subject = run.Topology });
        }
        else if (!plan.IsEmpty && planned.Facts.Any(facts => facts.Etcd is { MayRun: false, DataIds: not null }))
        {
            await CompareDataAsync(run.Topology, cancellationToken);
        }

        bool hasStartedCluster = !plan.Hosts.Any(h => h.IsEtcdRunning) && request.Members.Count > run.Topology.Members.Count / 2;
        if (TakesFirstBackup && why.Length == 0 && hasStartedCluster && !plan.IsEmpty && run.Topology.BackupSchedule is not null)
        {
            await new BackupSchedule(context.With(run.Topology))
                .TakeFirstBackupAsync([.. request.Members.Where(m => IsValid(run, m))], cancellationToken);
        }

        string reason = wrong.Length > 0 ? "not every file is as wanted" : why.Length > 0 ? $"the cluster is not healthy: {why}" : "";
        EtcdRun ended = run with
        {
            Topology = TopologyRecorder.RecordFirstBuild(run.Topology, request.StagingPath, rows, context.Events.Warning),
            EndedAt = context.Clock.GetUtcNow(),
            Files = files,
            Health = rows,
            Outcome = reason.Length == 0 ? run.Outcome : EtcdRunOutcome.Partial,
            Reason = run.Reason.Length > 0 ? run.Reason : reason,
        };
        if (ended.Outcome != run.Outcome)
        {
            // The journal has it as completed, as its steps were.
            context.Journal?.End(ended);
        }

        return ended;
    }

    // A member that was started on existing data may have other data than its peers, and still answer as healthy.
    private async Task CompareDataAsync(EtcdTopology topology, CancellationToken cancellationToken)
    {
        ClusterView view = await context.With(topology).ObserveAsync([], cancellationToken);
        await DataComparison.CheckStartedAsync(context.Etcd, view, topology.Members, context.Events.Warning, cancellationToken);
    }

    // Until its host sees an etcd there is nobody to ask for health, and asking takes the time of those who start it.
    private async Task<IReadOnlyList<CheckedFile>> ObserveFinalStateAsync(
        HostSession session, MemberTarget target, CancellationToken cancellationToken)
    {
        HostQuery<IReadOnlyList<CheckedFile>> files = FilesOf(target);
        return (await session.QueryAsync([files, EtcdProcess.Appearance], cancellationToken)).Of(files);
    }

    private HostQuery<IReadOnlyList<CheckedFile>> FilesOf(MemberTarget target)
        => MemberFilesChecker.Query(target, target.Expected(), context.Clock.GetUtcNow());

    private static bool IsValid(EtcdRun run, EtcdMember member) => !run.Steps
        .Where(r => r.Step.HostName is not null && r.Step.Member?.Name == member.Name)
        .Any(r => r.Outcome is EtcdPlanStepOutcome.Failed or EtcdPlanStepOutcome.Skipped);

    private EtcdRun Unchanged(EtcdPlan plan, DateTimeOffset start) => new()
    {
        RunId = context.Run.Identity.RunId,
        Topology = plan.Topology,
        StagingPath = plan.StagingPath,
        Plan = plan,
        StartedAt = start,
        Outcome = EtcdRunOutcome.Unchanged,
        ModuleVersion = PlanRunner.ModuleVersion,
        Operator = context.Run.Identity.Owner,
    };

    /// <summary>Checks the hosts as <c>Test-EtcdHost</c> does; what is an error is told of each.</summary>
    /// <param name="anyData">True: whose data lies there does not matter, as none of it stays.</param>
    /// <param name="known">What the hosts have told just now.</param>
    public async Task<bool> PassPreflightAsync(
        PlanRequest request, CancellationToken cancellationToken, bool anyData = false,
        IReadOnlyList<MemberFacts>? known = null)
    {
        PreflightHost[] checkedHosts = await Task.WhenAll(request.Members.Select(m => PreflightHost.OpenAsync(
            m,
            new MemberTarget(request.Topology, m, "", request.StagingPath).Expected(),
            context.Hosts.NameOf,
            member => context.Hosts.OpenAsync(member, cancellationToken))));
        IReadOnlyList<EtcdHostCheck> rows = await HostPreflight.RunAsync(
            request.Topology,
            [.. checkedHosts.Select(host => host with { Known = known?.First(l => l.Member.Name == host.Member.Name).Answer })],
            new PreflightOptions(StaleData: request.Settings.StaleData, IsVerdictEnough: true),
            context.Clock,
            text => context.Events.Progress(null, text),
            cancellationToken);
        rows = [.. rows.Where(r => !anyData || r.Check != EtcdHostCheckKind.DataDirectory)];

        // Files that are not as wanted are steps of the plan, which was shown.
        foreach (EtcdHostCheck row in rows.Where(r => r.Severity == EtcdCheckSeverity.Warning && !r.IsMended))
        {
            context.Events.Warning($"{row.HostName}: {Text(row)}. {row.Remedy}");
        }

        EtcdHostCheck[] errors = [.. rows.Where(r => r.Severity == EtcdCheckSeverity.Error)];
        foreach (IGrouping<string, EtcdHostCheck> host in errors.GroupBy(r => r.HostName))
        {
            EtcdMember member = host.First().Member;
            string why = string.Join("; ", host.Select(Text));
            context.Events.HostFailed(member, new EtcdHostException(EtcdError.HostNotFit, host.Key, why) { Subject = member });
        }

        return errors.Length == 0;
    }

    private static string Text(EtcdHostCheck row)
    {
        bool isNamed = row.Target.Length == 0 || row.Finding.Contains(row.Target, StringComparison.Ordinal);
        return $"{row.Check}{(isNamed ? "" : " " + row.Target)}: {row.Finding}";
    }

    // Returns why the cluster is not healthy, too; empty when it is.
    private async Task<(IReadOnlyList<EtcdEndpointHealth> Rows, string Why)> AwaitHealthAsync(
        PlanRequest request, EtcdRun run, bool mayChange, long begunAt, CancellationToken cancellationToken)
    {
        var backOff = new CrashBackOff(run.Topology, context.Hosts, context.Run.Log, context.Clock);
        context.Events.Progress(null, "Waiting until the cluster is healthy");
        IReadOnlyList<EtcdEndpointHealth> rows = await HealthWait.UntilAsync(
            () => context.Etcd.CheckAsync(run.Topology, cancellationToken), IsEnough, HealthTimeout, ReportAsync, context.Clock,
            cancellationToken);
        foreach (string warning in rows.Select(r => r.Warning).Where(w => w.Length > 0))
        {
            context.Events.Warning(warning);
        }

        // A run that may not change anything restarts nothing, so the last crash is still the reason.
        TimeSpan? maxAge = mayChange ? context.Clock.GetElapsedTime(begunAt) : null;
        var reasons = new HealthReasons(context.Hosts);
        return (rows, rows.All(IsEnough) ? "" : await reasons.OfAsync(run.Topology, rows, cancellationToken, maxAge));

        bool IsEnough(EtcdEndpointHealth row)
            => row.Healthy || !request.Members.Any(m => m.Name == row.Member!.Name) || !IsValid(run, row.Member!);

        async Task ReportAsync(IReadOnlyList<EtcdEndpointHealth> now, TimeSpan waited)
        {
            foreach (EtcdEndpointHealth row in now)
            {
                string? coming = CatchUpTimeout is not null && row.MemberId is null
                    ? await ComingAsync(run.Topology, row.Member!, now, cancellationToken) : null;
                context.Events.Progress(row.Member, row.Healthy ? "Healthy" : coming ?? $"Waiting until it is healthy: {row.Error}");
            }

            await Task.WhenAll(now.Where(row => mayChange && !IsEnough(row) && row.MemberId is null)
                .Select(row => backOff.PollAsync(row.Member!, cancellationToken)));
        }
    }

    private async Task<string?> ComingAsync(
        EtcdTopology topology, EtcdMember member, IReadOnlyList<EtcdEndpointHealth> rows, CancellationToken cancellationToken)
    {
        try
        {
            HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
            return await session.QueryAsync(DataDirectoryState.ReceivedQuery(topology), cancellationToken) is { } came
                ? $"Getting the data: {EtcdHealthText.Size(came)} of {EtcdHealthText.Size(rows.Max(r => r.DbSize) ?? came)}" : null;
        }
        catch (EtcdHaException)
        {
            return null;
        }
    }
}
