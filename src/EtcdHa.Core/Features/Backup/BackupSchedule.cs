using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Backup;

/// <summary>Manages the scheduled backups that systemd timers take on the members' hosts.</summary>
internal sealed class BackupSchedule(ClusterContext context)
{
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromMinutes(1);

    // Short, so that a host that is down does not hold up the command.
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Queries each host once for the status of its scheduled backups.</summary>
    /// <param name="queryLimit">A host that has not answered when this token is canceled gets the state Unknown.</param>
    public static async Task<EtcdBackupSchedule> ObserveAsync(
        EtcdTopology topology, ClusterHosts hosts, TimeProvider clock, CancellationToken cancellationToken,
        CancellationToken queryLimit = default)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, queryLimit);
        DateTimeOffset now = clock.GetUtcNow();
        EtcdBackupScheduleHost[] rows = await Task.WhenAll(topology.Members.Select(async member =>
        {
            try
            {
                HostSession session = await hosts.OpenUnlessSilentAsync(member, limit.Token);
                return Row(member, await session.QueryAsync(BackupTimerState.Query(topology, member), limit.Token), now);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                return new EtcdBackupScheduleHost(member, EtcdBackupScheduleState.Unknown, "the host did not answer in time");
            }
            catch (EtcdHaException e)
            {
                return new EtcdBackupScheduleHost(member, EtcdBackupScheduleState.Unknown, e.Message);
            }
        }));
        return new EtcdBackupSchedule { Topology = topology, Time = now, Hosts = rows };
    }

    /// <summary>Returns the state of the scheduled backups; null if neither the topology nor a host has a schedule.</summary>
    public static EtcdBackupSchedule? Of(ClusterFacts facts, Func<EtcdMember, BackupTimerState?> timerOf)
    {
        IEnumerable<EtcdBackupScheduleHost> rows = facts.Topology.Members.Select(member => timerOf(member) is { } timer
            ? Row(member, timer, facts.Now)
            : new(member, EtcdBackupScheduleState.Unknown, facts.HostErrors.GetValueOrDefault(member.Name, "no answer")));
        EtcdBackupSchedule schedule = new() { Topology = facts.Topology, Time = facts.Now, Hosts = [.. rows] };
        return facts.Topology.BackupSchedule is not null || schedule.Interval is not null ? schedule : null;
    }

    /// <summary>
    /// Returns the times and the retention that most hosts have, so that a topology without a schedule does not replace them with the
    /// defaults. A copy command needs the confirmation of a refresh.
    /// </summary>
    public static EtcdBackupScheduleSettings? OnMostHosts(ClusterFacts facts)
        => facts.Claims.Of(facts.OwnHosts, host => host.AppliedSettings.Schedule) is { IsMajority: true, Value: { } schedule }
            ? schedule with { Copy = null }
            : null;

    /// <summary>
    /// Installs the timers and records the schedule. Then runs the backup service on each host that changed or has a problem, so that the
    /// operator sees the result at once.
    /// </summary>
    /// <returns>The topology with the schedule.</returns>
    public async Task<EtcdTopology> RegisterAsync(
        IReadOnlyList<EtcdMember> members, EtcdBackupScheduleSettings schedule, CancellationToken cancellationToken)
    {
        var failures = new HostFailures(context.Events);
        IReadOnlyList<EtcdMember> changed =
            await InstallAsync(context.Topology with { BackupSchedule = schedule }, members, failures.Events, cancellationToken);

        // A recorded schedule that no host has would look like an outdated topology, and the command could not be repeated.
        if (failures.Count == members.Count)
        {
            return context.Topology;
        }

        EtcdTopology recorded = Record(context.Topology, schedule);
        IEnumerable<EtcdMember> failed = [];
        if (changed.Count < members.Count)
        {
            EtcdBackupSchedule status = await ObserveAsync(recorded, context.Hosts, context.Clock, cancellationToken);
            bool isStale = status.State == EtcdBackupScheduleState.Stale;
            failed = status.Hosts.Where(h => isStale || h.State == EtcdBackupScheduleState.Failing || h.CopyError is not null)
                .Select(h => h.Member)
                .IntersectBy(members.Select(m => m.Name), m => m.Name);
        }

        await RunNowAsync([.. changed.UnionBy(failed, m => m.Name)], schedule, context.Events, cancellationToken);
        return recorded;
    }

    /// <summary>Reports each host that lacks a program or the credentials for the copy command. Changes nothing.</summary>
    public async Task CheckCopyAsync(IEnumerable<EtcdMember> members, EtcdBackupCopySettings? copy, CancellationToken cancellationToken)
    {
        if (copy is null)
        {
            return;
        }

        await context.ForEachHostAsync(members, async (member, token) =>
        {
            HostSession session = await context.Hosts.OpenAsync(member, token);
            if (await session.QueryAsync(BackupCopy.Problem(copy), token) is { } problem)
            {
                throw new EtcdHostException(problem.Id, session.HostName, problem.Reason) { Subject = member };
            }
        }, cancellationToken);
    }

    /// <summary>
    /// Removes the timers and the script, but no backup. The returned topology keeps its schedule until no host has a timer.
    /// </summary>
    public async Task<EtcdTopology> UnregisterAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        var failures = new HostFailures(context.Events);
        await context.With(failures.Events).ForEachHostAsync(members, async (member, token) =>
        {
            context.Events.Progress(member, "Removing the timer");
            HostSession session = await context.Hosts.OpenAsync(member, token);
            RemoteOutput output = await session.ChangeAsync("remove the timer", BackupUnits.Remove, ShortTimeout, token);
            foreach (string path in output.ThrowIfFailed().Answer.Values("removed"))
            {
                context.Events.Verbose($"{session.HostName}: {EtcdChange.Removed} {path}");
            }
        }, cancellationToken);
        if (context.Topology.BackupSchedule is null)
        {
            return context.Topology;
        }

        if (failures.Count == 0 && members.Count == context.Topology.Members.Count)
        {
            return Record(context.Topology, null);
        }

        context.Events.Warning("The backup schedule was not removed from the topology, because some hosts still have the backup timer. "
            + "Run the command again.");
        return context.Topology;
    }

    /// <summary>
    /// Adds the schedule that most hosts have to a topology that has none, for example because another operator registered it. A
    /// schedule with a copy command is only reported, because a new command needs the confirmation of a refresh.
    /// </summary>
    public async Task<EtcdTopology> AdoptAsync(EtcdTopology current, IEnumerable<EtcdMember> members, CancellationToken cancellationToken)
    {
        if (current.BackupSchedule is not null)
        {
            return current;
        }

        BackupTimerState?[] found = await Task.WhenAll(
            members.Select(m => context.Hosts.QueryIfReachableAsync(m, BackupTimerState.Query(current, m), cancellationToken)));
        var claim = MostHosts.Say(found.OfType<BackupTimerState>(), host => host.IsEnabled ? host.Settings : null, current.Members.Count);
        if (claim is { IsMajority: true, Value: { Copy: null } schedule })
        {
            return Record(current, schedule);
        }

        if (claim is { IsUndisputed: true, Value: not null })
        {
            context.Events.Warning("The hosts have a backup schedule that the topology lacks, so no backup timer was installed or changed. "
                + "To confirm the schedule, run:" + CommandText.Refresh(current, context.StagingPath));
        }

        return current;
    }

    /// <summary>
    /// Updates the timers after a membership change, because each host's backup time depends on the member list. A failure on a host is
    /// only a warning, because the membership change has already succeeded.
    /// </summary>
    /// <returns>The topology, with the hosts' schedule if it had none (see <see cref="AdoptAsync"/>).</returns>
    public async Task<EtcdTopology> SyncAsync(EtcdTopology current, IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        current = await AdoptAsync(current, members, cancellationToken);
        if (current.BackupSchedule is not { } schedule || context.Guard?.KeepsBackupTimers == true)
        {
            return current;
        }

        await InstallAsync(current, members, FailuresAsWarnings, cancellationToken);

        // Not every host takes backups, so all recent ones may be on hosts that have left.
        using var queryLimit = new CancellationTokenSource(QueryTimeout);
        EtcdBackupSchedule status = await ObserveAsync(current, context.Hosts, context.Clock, cancellationToken, queryLimit.Token);
        if (status.LastBackup is not { } last || status.Time - last > schedule.Interval)
        {
            EtcdMember[] reachable = [.. status.Hosts.Where(h => h.State != EtcdBackupScheduleState.Unknown).Select(h => h.Member)];
            await RunNowAsync(reachable, schedule, FailuresAsWarnings, cancellationToken);
        }

        return current;
    }

    /// <summary>
    /// Takes the first backup of a cluster whose timeline has just begun. Recent backups of a previous cluster on the same hosts do
    /// not prevent this backup.
    /// </summary>
    public Task TakeFirstBackupAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
        => RunNowAsync(members, context.Topology.BackupSchedule ?? new(), FailuresAsWarnings, cancellationToken);

    private RunEvents FailuresAsWarnings => context.Events with
    {
        HostFailed = (member, error) => context.Events.Warn(
            $"The backup schedule could not be applied to {member}: {error.Message}", new FollowUp.ApplyBackupSchedule()),
    };

    private EtcdTopology Record(EtcdTopology current, EtcdBackupScheduleSettings? schedule)
        => TopologyRecorder.Update(current, context.StagingPath, copy => copy with { BackupSchedule = schedule }, context.Events.Warning);

    // Returns the members whose hosts were changed.
    private async Task<IReadOnlyList<EtcdMember>> InstallAsync(
        EtcdTopology current, IReadOnlyList<EtcdMember> members, RunEvents reported, CancellationToken cancellationToken)
    {
        ConcurrentBag<EtcdMember> changed = [];
        var tools = new ChangeTools(context.Log);
        await context.With(reported).ForEachHostAsync(members, async (member, token) =>
        {
            context.Events.Progress(member, "Installing the backup timer");
            HostSession session = await context.Hosts.OpenAsync(member, token);
            if (await BackupTimerInstaller.InstallAsync(session, current, member, current.BackupSchedule!, tools, token))
            {
                changed.Add(member);
            }
        }, cancellationToken);
        return [.. changed];
    }

    // The service runs first on the leader's host, which takes the backup. Of the other hosts, only one then takes a second backup.
    private async Task RunNowAsync(
        IReadOnlyList<EtcdMember> members, EtcdBackupScheduleSettings schedule, RunEvents reported, CancellationToken cancellationToken)
    {
        // Wait longer than the backup service's own systemd timeout.
        TimeSpan timeout = BackupUnits.RunTime(schedule) + (2 * ShortTimeout);
        ConcurrentBag<EtcdMember> followers = [];
        await context.With(reported).ForEachHostAsync(members, async (member, token) =>
        {
            if ((await RunAsync(member, BackupUnits.RunOnLeader, token)).Answer.Value("ran") is null)
            {
                followers.Add(member);
            }
        }, cancellationToken);
        await context.With(reported).ForEachHostAsync(
            followers, (member, token) => RunAsync(member, BackupUnits.Run, token), cancellationToken);

        async Task<RemoteOutput> RunAsync(EtcdMember member, string script, CancellationToken token)
        {
            context.Events.Progress(member, "Taking the first backup");
            HostSession session = await context.Hosts.OpenAsync(member, token);
            return (await session.RunAsync("take the first backup", script, timeout, token)).ThrowIfFailed();
        }
    }

    // A backup that was taken with a wrong clock counts as the latest only if the host has no other.
    private static EtcdBackupScheduleHost Row(EtcdMember member, BackupTimerState found, DateTimeOffset now)
    {
        EtcdBackupScheduleState state = found switch
        {
            { IsEnabled: false } => EtcdBackupScheduleState.Missing,
            { HasFailed: true } => EtcdBackupScheduleState.Failing,
            { CopyError: not null } => EtcdBackupScheduleState.CopyFailing,
            { HasOpenBreak: true } => EtcdBackupScheduleState.TimelineBreak,
            { ReadFailure: not null } => EtcdBackupScheduleState.Unknown,
            _ => EtcdBackupScheduleState.Ok,
        };
        string reason = state switch
        {
            EtcdBackupScheduleState.Missing => "the backup timer is not running",
            EtcdBackupScheduleState.CopyFailing => found.CopyError!,
            EtcdBackupScheduleState.TimelineBreak
                => "the cluster may have lost data; suspend the expiry of off-site copies, and run Get-EtcdCluster",
            EtcdBackupScheduleState.Unknown => found.ReadFailure!.ToString(),
            _ => found.StatusMessage ?? "the backup has not run yet",
        };
        IEnumerable<ScheduledBackup> own = found.Backups.Where(b => found.ClusterId is null || b.ClusterId == found.ClusterId);
        return new EtcdBackupScheduleHost(member, state, reason)
        {
            Interval = found.Interval,
            LastRun = found.LastRun,
            LastBackup = own.OrderBy(b => b.Time > now + ScheduledBackup.ClockTolerance)
                .ThenByDescending(b => b.Time).FirstOrDefault()?.Time,
            NextRun = found.NextRun,
            LastCopy = found.LastCopy,
            IsCopyEncrypted = found.Settings?.Copy is { } copy ? copy.EncryptionCertificate is not null : null,
            PendingCopies = found.PendingCopies,
            CopyError = found.CopyError,
        };
    }
}
