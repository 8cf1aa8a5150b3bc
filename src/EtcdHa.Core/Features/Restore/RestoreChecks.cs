using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;

namespace EtcdHa.Core.Features.Restore;

/// <summary>The checks that a restore makes before its first change.</summary>
internal sealed class RestoreChecks(ClusterContext context, RestoreRequest request)
{
    private const int QuorumAttempts = 3;

    /// <summary>Returns the state of the cluster whose data is replaced; null if it cannot be queried for lack of certificates.</summary>
    public async Task<ClusterView?> ObserveAsync(RestoreState state, CancellationToken cancellationToken)
    {
        try
        {
            return await context.ObserveAsync([], cancellationToken);
        }
        catch (EtcdCertificateException) when (state.Hosts.Values.All(host => !host.Etcd.IsRunning))
        {
            return null;
        }
    }

    /// <summary>Returns the cluster that a rollback replaces; null if it has no quorum.</summary>
    public async Task<EtcdQuorum?> FindRunningAsync(RestoreState state, CancellationToken cancellationToken)
    {
        // One slow answer must not make a running cluster look dead, because the rollback would then plan no snapshot of its data.
        int running = state.Hosts.Values.Count(host => host.Etcd.IsRunning);
        int attempts = QuorumRule.IsMajority(running + state.Missing.Length, context.Topology.Members.Count) ? QuorumAttempts : 1;
        for (int attempt = 0; attempt < attempts; attempt++)
        {
            ClusterView? view = await ObserveAsync(state, cancellationToken);
            if (view is { Quorum.HasQuorum: true } or { IsTooSlow: true })
            {
                return view.IsTooSlow ? null : view.Quorum;
            }
        }

        return null;
    }

    /// <summary>Checks that a restore without -Rollback is necessary: the cluster has lost its quorum, and cannot regain it.</summary>
    /// <exception cref="EtcdClusterException"><c>ClusterHasQuorum</c>, <c>QuorumUndetermined</c>, <c>QuorumRecoverable</c>.</exception>
    /// <returns>The result of <see cref="ObserveAsync"/> that was checked.</returns>
    /// <param name="planned">The earlier state from which the restore was planned; null while it is planned.</param>
    public async Task<ClusterView?> RequireQuorumLostAsync(RestoreState state, RestoreState? planned, CancellationToken cancellationToken)
    {
        ClusterView? now = await ObserveAsync(state, cancellationToken);
        if (now is { IsTooSlow: true })
        {
            throw new EtcdClusterException(EtcdError.QuorumUndetermined, context.Topology, string.Join("; ", now.Quorum.Problems))
            {
                Subject = context.Topology,
            };
        }

        IEnumerable<HostFacts> intact = state.ToStop.Where(m => !state.IsRestored(m)).Select(AsJudged).Where(host => !host.IsDamaged);
        if (RestoreRule.Refusal(context.Topology, now?.Quorum.HasQuorum == true, intact, state.SurvivorVoters) is { } refusal)
        {
            throw refusal;
        }

        return now;

        // The log no longer shows the damage just after the kubelet has restarted the container. This restore's record has replaced
        // that of an earlier restore, which shows that its data has never run.
        HostFacts AsJudged(EtcdMember member)
        {
            HostFacts host = state.Hosts[member.Name];
            return planned?.Facts.HostOf(member) is { } before
                ? host with { LogsDamage = host.IsDamaged || before.IsDamaged, Restore = before.Restore ?? host.Restore }
                : host;
        }
    }

    /// <summary>Applies <see cref="RestoreRequest.DataRefusal"/> to the source and the hosts, and checks the workstation's disk.</summary>
    public void RequireRestorable(RestoreState state)
    {
        EtcdSnapshot? content = state.Source.Content;
        HostFacts[] hosts = [.. state.Members.Select(AsPlanned)];
        ClusterFacts facts = new ClusterFacts(context.Topology, new(context.StagingPath), hosts, context.Clock.GetUtcNow())
            .WithFiles(backups: null, content is null ? [] : [new(content)]);
        EtcdHaException? refusal = (request with { Targets = state.Members, SnapshotPath = content?.Path }).DataRefusal(facts);
        if (state.IsLive || state.Source.Survivor is not null)
        {
            long needed = state.IsLive ? state.Hosts.Values.Max(host => host.Data.DatabaseSize) ?? 0 : state.DatabaseSize;
            refusal ??= RestoreRule.SpaceRefusal("workstation", context.StagingPath, needed, FreeBytes(context.StagingPath));
        }

        if (refusal is not null)
        {
            throw refusal;
        }

        // The record of another restore does not count, and neither does a manifest that this restore cannot keep.
        HostFacts AsPlanned(EtcdMember member) => state.Hosts[member.Name] with
        {
            Restore = state.RecordOf(member),
            Etcd = state.Hosts[member.Name].Etcd with { Manifest = state.Manifests.GetValueOrDefault(member.Name)?.Text, Stopped = null },
        };
    }

    // Returns null for a file system that does not report its size, such as a Windows network share.
    private static long? FreeBytes(string folder)
    {
        try
        {
            return new DriveInfo(folder) is { TotalSize: > 0 } drive ? drive.AvailableFreeSpace : null;
        }
        catch (Exception e) when (e is IOException or ArgumentException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
