using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Backup;

/// <summary>
/// Takes a backup of a running cluster: a verified snapshot, and the files needed to rebuild the cluster. Changes nothing on the hosts. The
/// rest of this folder verifies and encrypts snapshots, applies the retention policy, and manages the hosts' scheduled backups.
/// </summary>
/// <param name="sources">The members from which the snapshot may be taken.</param>
internal sealed class ClusterBackup(ClusterContext context, IReadOnlyList<EtcdMember> sources)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly BackupInspector _inspector = new(context);

    /// <summary>The compression of the snapshot files. If the path names a snapshot file, its extension takes precedence.</summary>
    public EtcdCompression Compression { get; init; }

    /// <summary>Takes a backup of the cluster. A failure leaves no partial backup behind.</summary>
    /// <param name="path">The absolute path of the snapshot file to write (such as <c>NAME.db</c> or <c>NAME.db.gz</c>), or of a
    /// folder. For a folder, the file name is generated.</param>
    /// <exception cref="EtcdClusterException"><c>SnapshotFailed</c>, <c>SnapshotCorrupt</c>: no member provided a usable snapshot. The
    /// error describes the last attempt.</exception>
    /// <exception cref="EtcdStagingException"><c>SnapshotUnwritable</c>.</exception>
    public async Task<EtcdBackup> TakeAsync(string path, CancellationToken cancellationToken)
    {
        if (BackupWriter.IsFile(path))
        {
            BackupWriter.RequireNotExists(new BackupFiles(path));
        }

        Task<BackupHostFiles> inspection = _inspector.ObserveHostsAsync(cancellationToken);
        Task<ClusterView> observation = context.StartPoll(Patience).UntilAsync(
            () => context.ObserveAsync([], cancellationToken), view => !AreSourcesSlow(view), cancellationToken);
        await Task.WhenAll(observation, inspection);
        BackupHostFiles found = await inspection;
        BackedUpCluster cluster =
            await _inspector.ObserveClusterAsync(await observation, found, BackupWriter.FolderOf(path), cancellationToken);
        EtcdQuorumMember[] order = OrderSources(cluster);
        EtcdBackup backup = await BackupWriter.WriteAsync(
            path, Compression, found, part => SaveAsync(cluster, order, part, cancellationToken), cancellationToken);
        BackupFault.Report(context.Events, sources.First(member => member.Name == backup.Source), backup);
        return backup;
    }

    // Under load, a member can accept the connection and still miss the timeout for its status.
    private bool AreSourcesSlow(ClusterView view)
    {
        EtcdEndpointHealth?[] rows = [.. sources.Select(member => view.Find(member)?.Health)];
        return rows.All(row => row?.MemberId is null) && rows.Any(row => row is { IsSlow: true });
    }

    // A member that has kept data that the others have lost comes first. Healthy members follow, because each has just answered a
    // linearizable read. Among them, the leader has the latest commits.
    private EtcdQuorumMember[] OrderSources(BackedUpCluster cluster)
    {
        ClusterView view = cluster.View;
        EtcdQuorumMember[] usable =
        [
            .. view.Quorum.Members.Where(m => m.Health?.MemberId is not null && sources.Any(s => s.Name == m.Member?.Name))
                .OrderByDescending(m => cluster.HasKeptData(m.Member!)).ThenByDescending(m => m.Health?.ClusterId == cluster.Id)
                .ThenByDescending(m => m.ServingState == EtcdServingState.Serving).ThenByDescending(m => m.IsLeader)
                .ThenByDescending(m => m.Health?.RaftAppliedIndex),
        ];
        if (usable.Length == 0)
        {
            string why = view.StatusRefusal ?? string.Join("; ", view.Quorum.Problems.DefaultIfEmpty("no member reported its status"));
            throw new EtcdClusterException(EtcdError.SnapshotFailed, string.Join(", ", sources), why) { Subject = context.Topology };
        }

        EtcdQuorumMember[] own = [.. usable.Where(m => !cluster.IsForeign || m.Health?.ClusterId != cluster.Id)];
        if (own.Length == 0)
        {
            throw OtherCluster(string.Join(", ", usable.Select(m => m.Member)), cluster.Uid);
        }

        foreach (string alarm in view.Alarms)
        {
            context.Events.Warning(
                $"The etcd alarm {alarm} is active. The alarm will also be active in a cluster restored from this backup.");
        }

        return own;
    }

    private EtcdClusterException OtherCluster(string members, string? uid)
        => new(EtcdError.SnapshotOfOtherCluster, members, uid, context.Topology.ClusterUid) { Subject = context.Topology };

    private async Task<EtcdBackup> SaveAsync(
        BackedUpCluster cluster, EtcdQuorumMember[] order, string folder, CancellationToken cancellationToken)
    {
        ClusterView view = cluster.View;

        // Another UID in the key may be the one that other operators use. Only a command that also writes the hosts' records replaces it.
        bool hasOtherKey = cluster.Keys.Values.Any(key => key.Uid is not null && !cluster.History.HasOwnUid(key));
        if (cluster.LacksDisks)
        {
            context.Events.Warning(
                "The members run without their data disks, so this backup may lack the cluster's data. Run Get-EtcdCluster.");
        }

        if (cluster is { IsForeign: false, Id: { } id } && (!(hasOtherKey || cluster.LacksDisks) || cluster.Break is not null))
        {
            await ClusterRecorder.RecordAsync(context, view, cluster.History, id, cluster.Keys, cancellationToken);
        }

        string path = Path.Combine(folder, BackupWriter.SnapshotName);
        for (int i = 0; ; i++)
        {
            EtcdMember member = order[i].Member!;
            DateTimeOffset time = context.Clock.GetUtcNow();
            if (order[i].ServingState != EtcdServingState.Serving)
            {
                context.Events.Warning(
                    $"Member {member} has no quorum. If the other members have kept accepting writes, this member's snapshot is outdated.");
            }

            try
            {
                void Report(long received, long all) => context.Events.Progress(
                    member, received < all ? $"{EtcdHealthText.Size(received)} of {EtcdHealthText.Size(all)}" : "Checking the snapshot");
                EtcdSnapshot saved = await SnapshotDownload.SaveAsync(
                    context.Etcd, context.Topology, member, path, Report, cancellationToken);
                EtcdSnapshot snapshot =
                    await _inspector.CheckAsync(cluster.HasKeptData(member) ? null : view, member, saved, cancellationToken);
                bool isDifferent = snapshot.HashCheck == EtcdSnapshotHashCheck.Mismatch;

                // Try the next member if the snapshot is damaged, or if its data differs from the others'. The second case needs three
                // healthy members, because fewer cannot form a majority that shows which data is correct.
                bool isAnotherBetter = isDifferent && view.Quorum.Healthy > 2;
                bool hasNext = i + 1 < order.Length;
                bool isNextHealthy = hasNext && order[i + 1].ServingState == EtcdServingState.Serving;
                bool isDamaged = snapshot.Findings.Count > 0;
                if ((isDamaged && hasNext) || (isAnotherBetter && isNextHealthy))
                {
                    context.Events.Warning($"Trying {order[i + 1].Member} instead, because {BackupFault.Of(member, snapshot)}.");
                    FileRetry.Delete(path);
                    continue;
                }

                // A member that has missed a restore, or that runs in another cluster, has its own cluster ID.
                string? clusterId = order[i].Health?.ClusterId ?? cluster.Id;
                string? uid = clusterId == cluster.Id ? cluster.Uid : snapshot.ClusterUid;
                if (ClusterIdentity.Of(context.Topology).Owns(new(uid)) == Ownership.Foreign)
                {
                    FileRetry.Delete(path);
                    throw OtherCluster(member.Name, uid);
                }

                return _inspector.Describe(member, time, clusterId, uid, snapshot) with
                {
                    HasLeader = order[i].ServingState == EtcdServingState.Serving,
                    Timeline = clusterId is null ? null : cluster.TimelineOf(member, clusterId, snapshot).ToString(),
                };
            }
            catch (Exception e) when (e is EtcdClusterException or EtcdSshException && i + 1 < order.Length)
            {
                context.Events.Warning($"{e.Message} Trying {order[i + 1].Member} instead.");
            }
        }
    }
}
