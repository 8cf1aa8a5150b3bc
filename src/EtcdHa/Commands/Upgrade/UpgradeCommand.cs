using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Features.Upgrade;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>A cmdlet that gives the members of a running cluster another version of etcd, one after the other.</summary>
public abstract class UpgradeCommand : PlanCommand
{
    /// <summary>Seconds a kubelet has to come up after its restart.</summary>
    [Parameter, ValidateRange(1, 600)]
    public int TimeoutSec { get; set; } = 30;

    /// <summary>Seconds the running cluster has to allow each restart, and to serve again after it.</summary>
    [Parameter, ValidateRange(1, 86400)]
    public int HealthTimeoutSec { get; set; } = 120;

    /// <summary>Goes on also where the running cluster stops answering by it, such as one of a single member.</summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>Looks at the cluster, by all of its hosts.</summary>
    private protected static Task<ClusterView> ObserveAsync(ClusterWork cluster, CancellationToken cancellationToken)
        => cluster.Context.ObserveAsync(cluster.Topology.Members, cancellationToken);

    /// <summary>Looks at the gates, asks, and goes the whole way.</summary>
    /// <param name="view">The cluster now.</param>
    /// <param name="desired">The topology as it is to be.</param>
    /// <param name="holdLast">True: one member keeps its version.</param>
    /// <param name="mayDowngrade">True: etcd may make the data fit for the minor before.</param>
    /// <exception cref="EtcdClusterException"><c>EtcdUpdateRefused</c>: nothing was touched.</exception>
    private protected async Task UpdateAsync(
        ClusterWork cluster, ClusterView view, EtcdTopology desired, bool holdLast,
        bool mayDowngrade, CancellationToken cancellationToken)
    {
        var update = new ClusterUpgrade(view, desired, cluster.StagingPath) { MayDowngrade = mayDowngrade };
        var poll = new Poll(TimeProvider.System, TimeSpan.FromSeconds(HealthTimeoutSec), TimeSpan.FromSeconds(1));
        while (update.Starting is { } starting && !poll.IsExpired)
        {
            cluster.Events.Progress(starting, "Waiting until it serves");
            await poll.PauseAsync(cancellationToken);
            view = await ObserveAsync(cluster, cancellationToken);
            update = new ClusterUpgrade(view, desired, cluster.StagingPath) { MayDowngrade = mayDowngrade };
        }

        IReadOnlyList<EtcdUpdateCheck> checks = await update.CheckAsync(cluster.Hosts, cluster.Etcd, cancellationToken);
        foreach (EtcdUpdateCheck check in checks.Where(c => c.Severity == EtcdCheckSeverity.Warning))
        {
            cluster.Pipeline.WriteWarning($"{check.Finding.TrimEnd('.')}. {check.Remedy}");
        }

        EtcdUpdateCheck[] errors = [.. checks.Where(c => c.Severity == EtcdCheckSeverity.Error)];
        if (errors.Length > 0)
        {
            string findings = string.Join("; ", errors.Select(e => e.Finding));
            string remedies = string.Join(" ", errors.Select(e => e.Remedy));
            throw new EtcdClusterException(EtcdError.EtcdUpdateRefused, cluster.Topology, findings, remedies) { Subject = errors };
        }

        // The leader has then to hand over once.
        IReadOnlyList<EtcdMember> old = ClusterUpgrade.Others(view, update.Last);
        EtcdMember? held = holdLast && old.Count > 0 ? old.MaxBy(m => view.Find(m)!.IsLeader) : null;
        string first = update.LowersData ? "Have etcd make the data fit for the older version, then bring"
            : update.EndsDowngrade ? "Cancel etcd's downgrade, then bring" : "Bring";
        string effect = $"{first} the members {update.Description}, one after the other, the leader last, each time after a snapshot"
            + $" in {cluster.StagingPath}" + (held is null ? "" : $"; {held} keeps its version");
        if (!await cluster.Pipeline.ShouldProcessAsync($"{cluster.Topology}", effect))
        {
            return;
        }

        await DataComparison.CheckOfOneVersionAsync(cluster.Etcd, view, cluster.Pipeline.WriteWarning, cancellationToken);
        if (!await update.PullAsync(cluster.Hosts, ThrottleLimit, cluster.Events, cancellationToken))
        {
            return;
        }

        string finish = $"Update-EtcdCluster -EtcdVersion {ClusterUpgrade.VersionOf(update.Last)}{(mayDowngrade ? " -Downgrade" : "")}";
        await RecordAsync(hosts => OperationRecord.BeginAsync(hosts, OperationKind.Upgrade, finish, cancellationToken));
        try
        {
            await ChangeVersionAsync(cluster, update, held, cancellationToken);
        }
        finally
        {
            // An upgrade that was refused or put back has left nothing unfinished.
            if (!cancellationToken.IsCancellationRequested && HasOneVersion(await ObserveAsync(cluster, cancellationToken)))
            {
                await RecordAsync(hosts => OperationRecord.EndAsync(hosts, OperationKind.Upgrade, cancellationToken));
            }
        }

        // Each version has a run and locks of its own.
        async Task RecordAsync(Func<ClusterHosts, Task> record)
        {
            await using ClusterWork work = cluster.With(cluster.Topology);
            work.Begin(ThisRun);
            await ClusterLock.AcquireReachableAsync(work.Hosts, work.Topology.Members, cancellationToken);
            await record(work.Hosts);
        }
    }

    private static bool HasOneVersion(ClusterView view)
        => view.Quorum.Members.Select(m => m.Health?.Version).Distinct().ToArray() is [not null];

    private async Task ChangeVersionAsync(
        ClusterWork cluster, ClusterUpgrade update, EtcdMember? held, CancellationToken cancellationToken)
    {
        // For Undo-EtcdUpdate, as etcd forgets it.
        var staging = new StagingFolder(cluster.StagingPath);
        staging.IsDowngrading = update.LeadsDown(staging.IsDowngrading);
        if (update.EndsDowngrade)
        {
            await SetDowngradeAsync(cluster, null, cancellationToken);
        }

        foreach (EtcdTopology hop in update.Hops)
        {
            if (update.LowersDataBefore(hop))
            {
                await cluster.SaveAsync([], cancellationToken);
                await SetDowngradeAsync(cluster, hop, cancellationToken);
            }

            bool isHeld = held is not null && hop == update.Last;
            IEnumerable<EtcdMember> members = hop.Members.Where(m => !isHeld || m.Name != held!.Name);
            bool isDone;
            try
            {
                isDone = await UpgradeToAsync(cluster, update, hop, [.. members.Select(m => m.Name)], cancellationToken);
            }
            catch (EtcdHaException e) when (update.LowersDataBefore(hop)
                && e.Id is EtcdError.EtcdUpdateRefused or EtcdError.EtcdPlanBreaksQuorum)
            {
                // No member was touched.
                await SetDowngradeAsync(cluster, null, cancellationToken);
                cluster.Pipeline.WriteWarning("etcd's downgrade is cancelled again.");
                throw;
            }

            if (isDone && !isHeld && !await ClusterUpgrade.FollowsAsync(cluster.Etcd, hop, TimeProvider.System, cancellationToken))
            {
                cluster.Pipeline.WriteWarning(
                    $"All members run the image {hop.ImageTag}, and the cluster does not work as that version yet: see Get-EtcdQuorum.");
                isDone = hop == update.Hops[^1];
            }

            if (!isDone)
            {
                string versions = ClusterUpgrade.Versions(await ObserveAsync(cluster, cancellationToken));
                var paused = new EtcdClusterException(EtcdError.EtcdUpdatePaused, cluster.Topology, versions) { Subject = hop };
                cluster.Pipeline.WriteError(ErrorRecords.From(paused, hop));
                return;
            }

            // One that was given up is over once all members have the same version again.
            staging.IsDowngrading &= update.LowersData || isHeld;
            if (isHeld)
            {
                cluster.Pipeline.WriteWarning(
                    $"{held} keeps its version: Undo-EtcdUpdate brings the others back, and the same command without -HoldLast ends the "
                    + "update.");
                return;
            }
        }

        staging.IsDowngrading = false;
        ClusterView view = await ObserveAsync(cluster, cancellationToken);
        await DataComparison.CheckOfOneVersionAsync(cluster.Etcd, view, cluster.Pipeline.WriteWarning, cancellationToken);
    }

    // Under the hosts' locks, which end with it.
    private async Task SetDowngradeAsync(
        ClusterWork cluster, EtcdTopology? to, CancellationToken cancellationToken)
    {
        await using ClusterWork work = cluster.With(cluster.Topology);
        QuorumGuard quorumGuard = work.Begin(ThisRun, new() { MayLoseQuorum = AllowQuorumLoss }).NewQuorumGuard();
        await quorumGuard.LockAsync(work.Topology.Members, cancellationToken);
        cluster.Events.Progress(null, to is null ? "Cancelling etcd's downgrade" : "Having etcd make the data fit for the older version");
        Version? target = to is null ? null : ClusterUpgrade.VersionOf(to);
        await ClusterDowngrade.SetAsync(cluster.Etcd, work.Topology, target, TimeProvider.System, cancellationToken);
        if (to is not null)
        {
            cluster.Pipeline.WriteWarning(
                $"The cluster works as etcd {target!.ToString(2)} from now on. Until the last member has it, Undo-EtcdUpdate takes that "
                + "back.");
        }
    }

    private async Task<bool> UpgradeToAsync(
        ClusterWork cluster, ClusterUpgrade update, EtcdTopology hop, string[] members,
        CancellationToken cancellationToken)
    {
        await using ClusterWork work = cluster.With(hop, members);
        var run = new ClusterRun(work, MyInvocation.ToRun(), TimeoutSec, HealthTimeoutSec, AllowQuorumLoss)
        {
            ChecksV2Store = update.ChecksV2Store,
        };
        EtcdRun? ended = await run.InstallAsync(Settings, MayRunAsync, checkHosts: true, cancellationToken);
        if (ended is null)
        {
            return false;
        }

        // Failed: no host was changed.
        if (ended.Outcome != EtcdRunOutcome.Failed)
        {
            cluster.FollowFile(file => file.WithVersionOf(hop));
        }

        cluster.Pipeline.WriteObject(ended);
        return ended.Outcome is EtcdRunOutcome.Completed or EtcdRunOutcome.Unchanged;

        async Task<bool> MayRunAsync(EtcdPlan plan)
        {
            // The question was about another etcd, and about nothing else on the hosts.
            EtcdPlanStep[] others =
            [
                .. plan.Steps.Where(s => s.HostName is not null && s.Phase is not (EtcdPlanPhase.StaticPod or EtcdPlanPhase.BackupTimer)
                    && !s.Target.EndsWith("/kubeadmcfg.yaml", StringComparison.Ordinal)),
            ];
            if (others.Length > 0)
            {
                string finding = $"the hosts differ in more than etcd: {string.Join("; ", others.AsEnumerable())}";
                const string Remedy = "Record what the cluster was built with in the topology (caKeyHost, kubelet), or run "
                    + "Install-EtcdCluster first, which shows each of these changes and asks.";
                throw new EtcdClusterException(EtcdError.EtcdUpdateRefused, hop, finding, Remedy) { Subject = plan };
            }

            bool may = await work.MayRunAsync(plan, AllowQuorumLoss, isWhatIf: false, asks: false);

            // Before etcd made the data fit for an older version, it was saved.
            if (may && !update.LowersDataBefore(hop) && plan.Steps.Any(s => s.RestartsEtcd))
            {
                await cluster.SaveAsync([], cancellationToken);
            }

            return may;
        }
    }
}
