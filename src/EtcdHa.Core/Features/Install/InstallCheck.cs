using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>The last phase of an installation: verifies the files, waits for healthy members, and records a new cluster's ID.</summary>
internal sealed record InstallCheck
{
    /// <summary>How long a joining member may take to receive the data. An etcd 3.4 learner does not respond until then.</summary>
    public TimeSpan? CatchUpTimeout { get; init; }

    /// <summary>Whether a later phase disarms the alarms and compares the data, as in a restore.</summary>
    public bool AcceptsAlarms { get; init; }

    /// <summary>Whether the procedure continues if the hosts that have not failed are healthy.</summary>
    public bool AcceptsFailedHosts { get; init; }

    /// <summary>Whether the health of each member is added to <see cref="EtcdOperation.Details"/>.</summary>
    public bool ReportsHealth { get; init; }

    /// <summary>Called if all members of the topology are healthy.</summary>
    public Action FoundHealthy { get; init; } = () => { };

    /// <summary>Reports invalid files and unhealthy members to <see cref="RunEvents.Failed"/>.</summary>
    /// <param name="members">The members whose hosts have not failed.</param>
    /// <returns>The topology, with the ID of a new cluster.</returns>
    public async Task<EtcdTopology> RunAsync(
        ClusterContext context, PlanningResult planned, EtcdMember[] members, CancellationToken cancellationToken)
    {
        bool mayChange = !context.Settings.IsDryRun;
        if (mayChange)
        {
            await FinishChangesAsync(context, planned, members, cancellationToken);
        }

        if (!planned.Request.OnlyManifests)
        {
            await CheckFilesAsync(context, planned, members, cancellationToken);
        }

        EtcdMember[] others = [.. context.Topology.Members.ExceptBy(planned.Request.Members.Select(m => m.Name), m => m.Name)];
        if (context.Topology.ClusterId is null
            && await FirstQuorum.RefusalAsync(context.Topology, context.Hosts, others, cancellationToken) is { } tooFew)
        {
            throw tooFew;
        }

        (IReadOnlyList<EtcdEndpointHealth> rows, bool isHealthy) = await AwaitHealthAsync(context, planned, members, cancellationToken);
        if (ReportsHealth)
        {
            foreach (EtcdEndpointHealth row in rows)
            {
                context.Events.Detail(row with { StagingPath = context.StagingPath });
            }
        }

        if (rows.All(row => row.Healthy))
        {
            FoundHealthy();
        }

        // A member that has started on existing data can be healthy although its data differs.
        bool hasStartedOnData = !planned.Plan.IsEmpty && planned.Facts.Any(facts => facts.Etcd is { MayRun: false, DataIds: not null });
        if (isHealthy && hasStartedOnData && !AcceptsAlarms)
        {
            ClusterView view = await context.ObserveAsync([], cancellationToken);
            await DataComparison.CheckStartedAsync(context.Etcd, view, context.Topology.Members, context.Events.Warning, cancellationToken);
        }

        if (isHealthy && mayChange && context.Settings.StabilityPeriod > TimeSpan.Zero)
        {
            await RequireNoFurtherCrashAsync(context, planned, members, cancellationToken);
        }

        return mayChange
            ? TopologyRecorder.RecordFirstBuild(context.Topology, context.StagingPath, rows, context.Events.Warning, ClusterUid.New())
            : context.Topology;
    }

    /// <summary>Waits until all members of the topology are healthy, and reports those that are not.</summary>
    /// <returns>The topology with the cluster's ID; null if a member is not healthy.</returns>
    public static async Task<EtcdTopology?> AwaitNewClusterAsync(
        ClusterContext context, PlanningResult planned, CancellationToken cancellationToken)
    {
        await Task.WhenAll(planned.Members.Select(async member => await (await context.Hosts.OpenAsync(member, cancellationToken))
            .QueryAsync([EtcdProcess.WaitForAny(context.Topology)], cancellationToken)));
        (IReadOnlyList<EtcdEndpointHealth> rows, bool isHealthy) =
            await new InstallCheck().AwaitHealthAsync(context, planned, [.. context.Topology.Members], cancellationToken);
        EtcdTopology topology =
            TopologyRecorder.RecordFirstBuild(context.Topology, context.StagingPath, rows, context.Events.Warning, ClusterUid.New());
        return isHealthy ? topology : null;
    }

    // Waiting does not clear the NOSPACE alarm, and raising the quota takes an installation while the alarm is still active.
    private static bool IsOnlyFull(EtcdEndpointHealth row) => row is { HasQuorum: true, Alarms: ["NOSPACE"] };

    // A host that needed no change can still have the unfinished journal of an interrupted command.
    private static Task FinishChangesAsync(
        ClusterContext context, PlanningResult planned, EtcdMember[] members, CancellationToken cancellationToken)
    {
        if (!planned.Plan.IsEmpty && !planned.Request.OnlyManifests)
        {
            CaKeyPlacement.Record(context.Topology, context.StagingPath, context.Events.Warning);
        }

        context.BeginChanges();
        return context.ForEachHostAsync(
            members, async (member, token) => await (await context.Hosts.OpenAsync(member, token)).CleanUpInterruptedRunAsync(token),
            cancellationToken);
    }

    private static async Task CheckFilesAsync(
        ClusterContext context, PlanningResult planned, EtcdMember[] members, CancellationToken cancellationToken)
    {
        PlanRequest request = planned.Request with { Members = members };
        IEnumerable<IReadOnlyList<CheckedFile>> found = planned.Plan.IsEmpty
            ? planned.Facts.Select(facts => facts.Answer.Of(FilesOf(facts.Target)))
            : await context.ObserveHostsAsync(request, ObserveAsync, cancellationToken);
        ILookup<bool, string> byExpected = found.SelectMany(host => host).Select(file => file.Row).Where(row => !row.Passed)
            .ToLookup(row => row.IsExpected, row => $"{row.Member}: {row.Path}: {string.Join(", ", row.Findings)}");

        // No installation deletes a file that it has not written, so a failure would repeat, and would leave a new member a learner.
        foreach (string unexpected in byExpected[false])
        {
            context.Events.Warning($"{unexpected}. Keep a copy if you need the file, and delete it from the host.");
        }

        if (byExpected[true].Any())
        {
            context.Events.Failed(new EtcdHostException(EtcdError.ClusterFilesMismatch, string.Join("; ", byExpected[true]))
            {
                Subject = context.Topology,
            });
        }

        HostQuery<IReadOnlyList<CheckedFile>> FilesOf(MemberTarget target)
            => MemberFilesChecker.Query(target, target.Expected(), context.Clock.GetUtcNow());

        // Also waits for an etcd process, because earlier health checks would fail, and would slow down etcd's start.
        async Task<IReadOnlyList<CheckedFile>> ObserveAsync(HostSession session, MemberTarget target, CancellationToken token)
        {
            HostQuery<IReadOnlyList<CheckedFile>> files = FilesOf(target);
            return (await session.QueryAsync([files, EtcdProcess.WaitForAny(context.Topology)], token)).Of(files);
        }
    }

    // A member that keeps crashing, for example because its disk is full, can pass a health check between two crashes.
    private static async Task RequireNoFurtherCrashAsync(
        ClusterContext context, PlanningResult planned, EtcdMember[] members, CancellationToken cancellationToken)
    {
        QuorumGuard guard = context.NewQuorumGuard();
        await Task.WhenAll(members.Where(member => planned.FactsOf(member).Etcd.HasExited)
            .Select(member => guard.Recovery.AwaitProcessAsync(
                member, context.Settings.StabilityPeriod, planned.ObservedAt, cancellationToken)));
    }

    private static async Task<string?> DescribeCatchUpAsync(
        ClusterContext context, EtcdMember member, IReadOnlyList<EtcdEndpointHealth> rows, CancellationToken cancellationToken)
    {
        try
        {
            HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
            return await session.QueryAsync(DataDirectoryState.ReceivedQuery(context.Topology), cancellationToken) is { } received
                ? $"Receiving data: {EtcdHealthText.Size(received)} of {EtcdHealthText.Size(rows.Max(r => r.DbSize) ?? received)}" : null;
        }
        catch (EtcdHaException)
        {
            return null;
        }
    }

    private async Task<(IReadOnlyList<EtcdEndpointHealth> Rows, bool IsHealthy)> AwaitHealthAsync(
        ClusterContext context, PlanningResult planned, EtcdMember[] members, CancellationToken cancellationToken)
    {
        EtcdTopology topology = context.Topology;
        bool mayChange = !context.Settings.IsDryRun;
        TimeSpan timeout = CatchUpTimeout > context.Settings.HealthTimeout ? CatchUpTimeout.Value : context.Settings.HealthTimeout;
        var kubeletDelay = new KubeletDelay(topology, context.Hosts, context.Run.Log, context.Clock);
        var watch = new StartWatch(topology, context.Hosts, context.Clock) { IsAddingMember = CatchUpTimeout is not null };
        context.Events.Progress(null, "Waiting until the cluster is healthy");
        IReadOnlyList<EtcdEndpointHealth> rows = await HealthWait.UntilAsync(
            () => context.Etcd.CheckAsync(topology, cancellationToken), IsSettled, timeout, ReportAsync, context.Clock, cancellationToken);
        foreach (string warning in rows.Select(r => r.Warning).Where(w => w.Length > 0))
        {
            context.Events.Warning(warning);
        }

        if (!AcceptsAlarms && rows.Any(IsOnlyFull))
        {
            context.Events.Warning("The cluster rejects writes, because the NOSPACE alarm is active. "
                + "For the next step, run:" + CommandText.Status(topology, context.StagingPath));
        }

        if (rows.All(IsEnough))
        {
            return (rows, true);
        }

        EtcdMember[] failed = [.. rows.Where(row => !IsEnough(row)).Select(row => row.Member!).Where(m => watch.FailureOf(m) is not null)];
        foreach (EtcdMember member in failed)
        {
            context.Events.HostFailed(member, watch.FailureOf(member)!);
        }

        if (failed.Length > 0)
        {
            return (rows, false);
        }

        // Older crashes explain nothing, unless this command has changed nothing.
        TimeSpan? maxAge = mayChange ? context.Clock.GetElapsedTime(planned.ObservedAt) : null;
        string why = await new UnhealthyReasons(context.Hosts).ExplainAsync(topology, rows, cancellationToken, maxAge);
        context.Events.Failed(new EtcdTimeoutException(EtcdError.ClusterUnhealthy, timeout.TotalSeconds, why) { Subject = topology });
        return (rows, false);

        bool IsEnough(EtcdEndpointHealth row)
        {
            bool hasAcceptedAlarm = IsOnlyFull(row) || (AcceptsAlarms && row.Alarms.Count > 0);
            return row.Healthy || hasAcceptedAlarm || !members.Any(member => member.Name == row.Member!.Name);
        }

        bool IsSettled(EtcdEndpointHealth row) => IsEnough(row) || watch.FailureOf(row.Member!) is not null || watch.IsQuorumImpossible;

        async Task ReportAsync(IReadOnlyList<EtcdEndpointHealth> now, TimeSpan waited)
        {
            await watch.PollAsync(now.Where(row => members.Any(member => member.Name == row.Member!.Name)), cancellationToken);
            foreach (EtcdEndpointHealth row in now)
            {
                string? catchUp = CatchUpTimeout is not null && row.MemberId is null
                    ? await DescribeCatchUpAsync(context, row.Member!, now, cancellationToken) : null;
                string waiting = catchUp ?? watch.ActivityOf(row.Member!) ?? $"Waiting until etcd is healthy: {row.Error}";
                context.Events.Progress(row.Member, row.Healthy ? "Healthy" : waiting);
            }

            await Task.WhenAll(now.Where(row => mayChange && !IsEnough(row) && row.MemberId is null)
                .Select(row => kubeletDelay.PollAsync(row.Member!, cancellationToken)));
        }
    }
}
