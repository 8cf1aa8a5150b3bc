using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Backup;

/// <summary>Copies scheduled backups from the hosts to the workstation. Changes nothing on the hosts.</summary>
/// <param name="sources">The members whose hosts are searched for backups.</param>
internal sealed class BackupDownloader(ClusterContext context, IReadOnlyList<EtcdMember> sources)
{
    private readonly BackupInspector _inspector = new(context);

    /// <summary>The paths on the hosts of the only copies to download; empty for the newest backups.</summary>
    public IReadOnlyCollection<string> Paths { get; init; } = [];

    /// <summary>Downloads and verifies each of <see cref="Paths"/> that is an <see cref="OtherDatabase"/> on a host.</summary>
    public async Task<IReadOnlyList<EtcdSnapshot>> DownloadDatabasesAsync(string folder, CancellationToken cancellationToken)
    {
        ConcurrentBag<EtcdSnapshot> downloaded = [];
        foreach (string remote in Paths.Where(path => !path.StartsWith(BackupScript.Folder + "/", StringComparison.Ordinal)))
        {
            await context.ForEachHostAsync(sources, (member, token) => DownloadAsync(member, remote, token), cancellationToken);
        }

        return [.. downloaded];

        async Task DownloadAsync(EtcdMember member, string remote, CancellationToken token)
        {
            HostSession session = await context.Hosts.OpenUnlessSilentAsync(member, token);
            if (!(await session.QueryAsync(OtherDatabase.Query(context.Topology, member), token)).Any(other => other.Path == remote))
            {
                return;
            }

            DataPosition? position = await HostDatabase.PositionAsync(context.Hosts, member, remote, token);
            string path = Path.Combine(folder, OtherDatabase.FileName(member, remote, position?.Revision));
            RemoteFile source = await RemoteFile.OpenAsync(session, remote, token);
            await SnapshotFile.WriteAsync(
                path, file => source.DownloadAsync(file, bytes => ReportProgress(member, bytes, source), token),
                part => Task.Run(() => downloaded.Add(SnapshotVerifier.Read(part, token) with { Path = path }), token),
                createsFolder: true);
        }
    }

    /// <summary>
    /// Downloads the newest scheduled backups from the hosts and stores them like backups taken from the workstation. Works even if etcd is
    /// down. Backups that were downloaded earlier are left unchanged. A failed download is reported and does not stop the others.
    /// </summary>
    /// <param name="folder">The absolute path of the destination folder.</param>
    /// <param name="count">The number of intact backups to download.</param>
    /// <param name="onDownloaded">Receives each backup, newest first.</param>
    /// <exception cref="EtcdClusterException"><c>ScheduledBackupNotFound</c>: no host has a scheduled backup.</exception>
    /// <exception cref="EtcdHostException"><c>HostFileUnreadable</c>: no backup was found, but a host could not list its own.</exception>
    /// <exception cref="EtcdStagingException"><c>SnapshotUnwritable</c>.</exception>
    public async Task DownloadAsync(string folder, int count, Action<EtcdBackup> onDownloaded, CancellationToken cancellationToken)
    {
        HostBackups listed = await HostBackups.ReadAsync(context, sources, cancellationToken);
        (EtcdMember Member, ScheduledBackup Backup)[] newest =
            [.. listed.Newest.DistinctBy(f => f.Backup.Path).Where(f => Paths.Count == 0 || Paths.Contains(f.Backup.Path))];
        EtcdHostException[] unread = listed.Unread;
        string? current = listed.CurrentClusterId;
        if (newest.Length == 0 && unread.Length > 0)
        {
            throw unread[0];
        }

        foreach (EtcdHostException error in unread)
        {
            context.Events.Warning($"A newer backup may exist. {error.Message}");
        }

        if (Paths.Except(newest.Select(f => f.Backup.Path)).FirstOrDefault() is { } missing)
        {
            throw new EtcdClusterException(EtcdError.DataCopyNotFound, missing, string.Join(", ", sources)) { Subject = context.Topology };
        }

        if (newest.Length == 0)
        {
            throw new EtcdClusterException(EtcdError.ScheduledBackupNotFound, string.Join(", ", sources)) { Subject = context.Topology };
        }

        // Download the latest backup too. After a break, only that backup has the present data.
        DateTimeOffset soon = context.Clock.GetUtcNow() + ScheduledBackup.ClockTolerance;
        ScheduledBackup? last = newest.Select(f => f.Backup)
            .TakeWhile(b => listed.ClusterOf(b) == listed.ClusterOf(newest[0].Backup))
            .Where(b => b.Time < soon).MaxBy(b => b.Time);
        List<EtcdBackup> downloaded = Directory.Exists(folder) ? [.. BackupFiles.FindIn(folder)] : [];
        BackupHostFiles? files = null;
        BackedUpCluster? cluster = null;
        int verified = 0;
        List<(EtcdMember Source, EtcdBackup Backup)> reported = [];
        void Report(EtcdMember source, EtcdBackup backup)
        {
            reported.Add((source, backup));
            if (backup.Snapshot.Integrity == EtcdSnapshotIntegrity.Verified)
            {
                verified++;
            }

            onDownloaded(backup);
        }

        foreach ((EtcdMember member, ScheduledBackup backup) in newest)
        {
            if (Paths.Count == 0 && verified >= count && backup != last)
            {
                continue;
            }

            // Skip a backup that was already downloaded. The copy's revision can be higher, because the host's backup has its revision from
            // its file name, which is chosen before the snapshot is taken.
            if (downloaded.Where(b => b.ClusterId == backup.ClusterId && b.Time == backup.Time && !IsTruncated(b))
                .LastOrDefault(b => b.Revision is null || b.Revision >= backup.Revision) is { } known)
            {
                downloaded.Remove(known);
                context.Events.Verbose($"{backup.Path} on {member} was already downloaded: {known.Path}");
                Report(member, known);
                continue;
            }

            files ??= await _inspector.ObserveHostsAsync(cancellationToken);
            cluster ??= await _inspector.ObserveClusterAsync(await ObserveAsync(cancellationToken), files, folder, cancellationToken);
            if (cluster.History.Cluster.Owns(ClusterIdentity.Of(backup)) != Ownership.Ours
                && backup.ClusterId != (current ?? backup.ClusterId))
            {
                context.Events.Warning(
                    $"The backup {backup.Path} on member {member} contains the data of another cluster (ID {backup.ClusterId}). However, "
                        + $"the topology and manifests saved with the backup describe the current cluster (ID {current}).");
            }

            EtcdBackup copy;
            try
            {
                copy = await BackupWriter.WriteAsync(
                    folder, EtcdCompression.None, files, part => FetchAsync(cluster, member, backup, part, cancellationToken),
                    cancellationToken);
            }
            catch (EtcdHaException e) when (e is not EtcdStagingException)
            {
                context.Events.HostFailed(member, e);
                continue;
            }

            Report(member, copy);
        }

        // With -ErrorAction Stop, an earlier error would end the search for an intact backup.
        foreach ((EtcdMember source, EtcdBackup backup) in reported)
        {
            BackupFault.Report(context.Events, source, backup);
        }

        static bool IsTruncated(EtcdBackup backup) => backup.Snapshot.Findings.Any(f => f.Fault == EtcdSnapshotFault.Truncated);
    }

    private void ReportProgress(EtcdMember member, long received, RemoteFile source)
        => context.Events.Progress(member, $"{EtcdHealthText.Size(received)} of {EtcdHealthText.Size(source.Length)}");

    // An unusable client certificate is only a warning, because a download needs no access to etcd.
    private async Task<ClusterView> ObserveAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await context.ObserveAsync([], cancellationToken);
        }
        catch (EtcdCertificateException e)
        {
            context.Events.Warning(e.Message);
            return new ClusterView
            {
                Quorum = new EtcdQuorum { Topology = context.Topology, Members = [], IsMemberListKnown = false },
                Hosts = new Dictionary<string, HostEtcd>(),
            };
        }
    }

    private async Task<EtcdBackup> FetchAsync(
        BackedUpCluster cluster, EtcdMember member, ScheduledBackup backup, string folder, CancellationToken cancellationToken)
    {
        string path = Path.Combine(folder, BackupWriter.SnapshotName);
        HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
        RemoteFile source = await RemoteFile.OpenAsync(session, backup.Path, cancellationToken);
        await SnapshotFile.WriteAsync(
            path, file => source.DownloadAsync(file, bytes => ReportProgress(member, bytes, source), cancellationToken),
            _ => Task.CompletedTask);
        context.Events.Progress(member, "Checking the snapshot");

        // Members that have lost data, or that were restored since, would call a good backup different.
        bool isComparable = cluster.Break is null && backup.ClusterId == cluster.Id;
        EtcdSnapshot snapshot = await _inspector.CheckAsync(
            isComparable ? cluster.View : null, member, SnapshotVerifier.Read(path, cancellationToken), cancellationToken);
        string? uid = backup.Uid ?? snapshot.ClusterUid ?? (backup.ClusterId == cluster.Id ? cluster.Uid : null);
        return _inspector.Describe(member, backup.Time, backup.ClusterId, uid, snapshot) with
        {
            HasLeader = backup.HasLeader,
            Timeline = backup.Timeline.ToString(),
        };
    }
}
