using System.Collections.Concurrent;
using System.Security.Cryptography;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Backup;

/// <summary>
/// Takes a backup of a running cluster: a verified snapshot, and the files needed to rebuild the cluster. Changes nothing on the hosts. The
/// rest of this folder verifies and encrypts snapshots, applies the retention policy, and manages the hosts' scheduled backups.
/// </summary>
/// <param name="sources">The members from which the snapshot may be taken.</param>
internal sealed class ClusterBackup(ClusterContext context, IReadOnlyList<EtcdMember> sources)
{
    private const string SnapshotName = "snapshot" + BackupFiles.SnapshotExtension;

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
        if (IsFile(path))
        {
            RequireNotExists(new BackupFiles(path));
        }

        Task<HostFiles> inspection = ObserveHostsAsync(cancellationToken);
        Task<ClusterView> observation = context.ObserveAsync([], cancellationToken);
        await Task.WhenAll(observation, inspection);
        HostFiles found = await inspection;
        BackedUpCluster cluster = await ObserveClusterAsync(await observation, found, FolderOf(path), cancellationToken);
        EtcdQuorumMember[] order = OrderSources(cluster);
        return await WriteAsync(path, found, part => SaveAsync(cluster, order, part, cancellationToken), cancellationToken);
    }

    /// <summary>
    /// Downloads the newest scheduled backups from the hosts and stores them like backups taken from the workstation. Works even if etcd is
    /// down. Backups that were downloaded earlier are left unchanged. A failed download is reported and does not stop the others.
    /// </summary>
    /// <param name="folder">The absolute path of the destination folder.</param>
    /// <param name="count">The number of intact backups to download.</param>
    /// <param name="onDownloaded">Receives each backup, newest first.</param>
    /// <exception cref="EtcdClusterException"><c>ScheduledBackupNotFound</c>: no host has a scheduled backup.</exception>
    /// <exception cref="EtcdStagingException"><c>SnapshotUnwritable</c>.</exception>
    public async Task DownloadAsync(string folder, int count, Action<EtcdBackup> onDownloaded, CancellationToken cancellationToken)
    {
        var found = new ConcurrentBag<(EtcdMember Member, ScheduledBackups Host)>();
        await context.ForEachHostAsync(sources, async (member, token) =>
        {
            HostSession session = await context.Hosts.OpenAsync(member, token);
            found.Add((member, await session.QueryAsync(ScheduledBackups.Query(context.Topology, member), token)));
        }, cancellationToken);

        // The latest backup does not always have the newest data: a clock may have been wrong, the member may have had no leader, or the
        // cluster may have lost its data. Several hosts may share one backup folder.
        ClusterIdentity own = ClusterIdentity.Of(context.Topology);
        string? current = found.Select(f => f.Host.ClusterId).OfType<string>().GroupBy(id => id).MaxBy(g => g.Count())?.Key;
        string ClusterOf(ScheduledBackup backup)
            => (own.Owns(ClusterIdentity.Of(backup)) == Ownership.Ours ? own : ClusterIdentity.Of(backup)).Name;
        (EtcdMember Member, ScheduledBackup Backup)[] newest =
        [
            .. found.SelectMany(f => f.Host.Backups, (f, backup) => (f.Member, Backup: backup)).DistinctBy(f => f.Backup.Path)
                .GroupBy(f => ClusterOf(f.Backup))
                .OrderByDescending(g => g.Key == own.Name)
                .ThenByDescending(g => g.Any(f => f.Backup.ClusterId == current)).ThenByDescending(g => g.Max(f => f.Backup.Time))
                .SelectMany(g => ClusterHistory.BestFirst(g, f => KnownRevision.Of(f.Backup, f.Member), f => f.Backup.Time)),
        ];
        if (newest.Length == 0)
        {
            throw new EtcdClusterException(EtcdError.ScheduledBackupNotFound, string.Join(", ", sources)) { Subject = context.Topology };
        }

        // Download the latest backup too. After a data loss, only that backup has the current data, and it stops the retention here.
        DateTimeOffset soon = context.Clock.GetUtcNow().AddHours(1);
        ScheduledBackup? last = newest.Select(f => f.Backup)
            .TakeWhile(b => ClusterOf(b) == ClusterOf(newest[0].Backup))
            .Where(b => b.Time < soon).MaxBy(b => b.Time);
        List<EtcdBackup> downloaded = Directory.Exists(folder) ? [.. BackupFiles.FindIn(folder)] : [];
        HostFiles? files = null;
        BackedUpCluster? cluster = null;
        int verified = 0;
        void Report(EtcdBackup backup)
        {
            if (backup.Snapshot.Integrity == EtcdSnapshotIntegrity.Verified)
            {
                verified++;
            }

            onDownloaded(backup);
        }

        foreach ((EtcdMember member, ScheduledBackup backup) in newest)
        {
            if (verified >= count && backup != last)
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
                Report(known);
                continue;
            }

            files ??= await ObserveHostsAsync(cancellationToken);
            cluster ??= await ObserveClusterAsync(await ObserveAsync(cancellationToken), files, folder, cancellationToken);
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
                copy = await WriteAsync(
                    folder, files, part => FetchAsync(cluster, member, backup, part, cancellationToken), cancellationToken);
            }
            catch (EtcdHaException e) when (e is not EtcdStagingException)
            {
                context.Events.HostFailed(member, e);
                continue;
            }

            Report(copy);
        }

        static bool IsTruncated(EtcdBackup backup) => backup.Snapshot.Findings.Any(f => f.Fault == EtcdSnapshotFault.Truncated);
    }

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

    private async Task<BackedUpCluster> ObserveClusterAsync(
        ClusterView view, HostFiles found, string folder, CancellationToken cancellationToken)
    {
        string? ca = found.Ca ?? context.Staging.Files.ReadText(context.Staging.CaCertificatePath);
        BackedUpCluster cluster = await BackedUpCluster.ObserveAsync(
            context, view, [.. found.Answers], ca is null ? null : new PlacedCertificate(ca, default).Document?.Sha256,
            Directory.Exists(folder) ? BackupFiles.FindIn(folder) : [], cancellationToken);
        if (cluster.Loss is { } loss)
        {
            context.Events.Warning(
                $"The cluster has lost data: {loss.Evidence}. Keep the earlier backups, and run Get-EtcdCluster with -BackupPath.");
        }

        return cluster;
    }

    private static bool IsFile(string path) => BackupFiles.CompressionOf(path) is not null;

    private static string FolderOf(string path) => IsFile(path) ? Path.GetDirectoryName(path)! : path;

    private async Task<EtcdBackup> WriteAsync(
        string path, HostFiles found, Func<string, Task<EtcdBackup>> save, CancellationToken cancellationToken)
    {
        string folder = FolderOf(path);
        string part = BackupFiles.NewTemporaryFolder(folder);
        bool isSaved = false;
        try
        {
            StagingFiles.CreatePrivateFolder(part);
            EtcdBackup backup = await save(part);
            EtcdCompression compression = BackupFiles.CompressionOf(path) is { } named and not EtcdCompression.None ? named : Compression;
            BackupFiles files = IsFile(path) ? new(path) : BackupFiles.NewIn(folder, backup);
            if (compression != EtcdCompression.None)
            {
                backup = await CompressAsync(part, backup, compression, Path.GetFileName(files.SnapshotPath), cancellationToken);
            }

            isSaved = true;
            backup = backup with { Images = [.. found.Images.Values.OrderBy(i => i.Member, StringComparer.Ordinal)] };
            return Complete(part, files, backup, found).Read()!;
        }
        catch (EtcdStagingException e) when (e.Id == EtcdError.SnapshotRenameFailed)
        {
            isSaved = true;
            BackupFiles.Keep(part);
            throw;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unwritable(path, e);
        }
        finally
        {
            if (!isSaved && Directory.Exists(part))
            {
                FileRetry.DeleteFolder(part, recursive: true);
            }
        }
    }

    // Replaces the verified snapshot in the temporary folder with a compressed copy, after it has unpacked and compared that copy.
    private static async Task<EtcdBackup> CompressAsync(
        string part, EtcdBackup backup, EtcdCompression compression, string name, CancellationToken cancellationToken)
    {
        string plain = Path.Combine(part, SnapshotName);
        string packed = plain + SnapshotArchive.ExtensionOf(compression);
        await SnapshotFile.WriteAsync(packed, file => Task.Run(() => Pack(file), cancellationToken), CheckAsync);
        FileRetry.Delete(plain);
        long length = new FileInfo(packed).Length;
        return backup with { Snapshot = backup.Snapshot with { Compression = compression }, CompressedLength = length };

        void Pack(Stream file)
        {
            using FileStream snapshot = File.OpenRead(plain);
            SnapshotArchive.Pack(snapshot, file, compression, name, cancellationToken);
        }

        async Task CheckAsync(string written)
        {
            await using FileStream file = File.OpenRead(written);
            using var hash = SHA256.Create();
            await using (var sink = new CryptoStream(Stream.Null, hash, CryptoStreamMode.Write))
            {
                SnapshotArchive.Unpack(file, sink, cancellationToken);
            }

            if (!Convert.ToHexString(hash.Hash!).Equals(backup.Snapshot.Sha256, StringComparison.OrdinalIgnoreCase))
            {
                throw new IOException("the compressed file does not unpack to the snapshot");
            }
        }
    }

    // If the move to the final path fails, the snapshot is kept, because there may be no chance to take another.
    private static BackupFiles Complete(string part, BackupFiles files, EtcdBackup backup, HostFiles found)
    {
        string name = SnapshotName + SnapshotArchive.ExtensionOf(backup.Snapshot.Compression);
        string snapshot = Path.Combine(part, name);
        string target = files.PathOf(backup.Snapshot.Compression);
        try
        {
            BackupFiles.WriteMetadata(part, backup, found.Ca, found.Manifests);
            RequireNotExists(files);
            FileRetry.MoveFolder(part, files.Folder);
            snapshot = Path.Combine(files.Folder, name);
            FileRetry.Move(snapshot, target);
            return files;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or EtcdStagingException)
        {
            throw SnapshotFile.NotRenamed(snapshot, target, e);
        }
    }

    // A member that has kept data that the others have lost comes first. Healthy members follow, because each has just answered a
    // linearizable read. Among them, the leader has the latest commits.
    private EtcdQuorumMember[] OrderSources(BackedUpCluster cluster)
    {
        ClusterView view = cluster.View;
        EtcdQuorumMember[] usable =
        [
            .. view.Quorum.Members.Where(m => m.Health?.MemberId is not null && sources.Any(s => s.Name == m.Member?.Name))
                .OrderByDescending(m => cluster.HasKeptData(m.Member!))
                .ThenByDescending(m => m.ServingState == EtcdServingState.Serving).ThenByDescending(m => m.IsLeader)
                .ThenByDescending(m => m.Health?.RaftAppliedIndex),
        ];
        if (usable.Length == 0)
        {
            string why = view.StatusRefusal ?? string.Join("; ", view.Quorum.Problems.DefaultIfEmpty("no member reported its status"));
            throw new EtcdClusterException(EtcdError.SnapshotFailed, string.Join(", ", sources), why) { Subject = context.Topology };
        }

        foreach (string alarm in view.Alarms)
        {
            context.Events.Warning(
                $"The etcd alarm {alarm} is active. The alarm will also be active in a cluster restored from this backup.");
        }

        return usable;
    }

    private async Task<EtcdBackup> SaveAsync(
        BackedUpCluster cluster, EtcdQuorumMember[] order, string folder, CancellationToken cancellationToken)
    {
        ClusterView view = cluster.View;

        // Another UID in the key may be the one that other operators use. Only a command that also writes the hosts' records replaces it.
        bool hasOtherKey = cluster.Keys.Values.Any(key => key.Uid is not null && !cluster.History.HasKey(key));
        if (cluster is { Loss: null, Id: { } id } && !hasOtherKey)
        {
            await ClusterRecorder.RecordInEtcdAsync(context, cluster.History, id, cluster.Keys, cancellationToken);
        }

        string path = Path.Combine(folder, SnapshotName);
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
                    await CheckAsync(cluster.HasKeptData(member) ? null : view, member, saved, cancellationToken);
                bool isDifferent = snapshot.HashCheck == EtcdSnapshotHashCheck.Mismatch;

                // Try the next member if the snapshot is damaged, or if its data differs from the others'. The second case needs three
                // healthy members, because fewer cannot form a majority that shows which data is correct.
                bool isAnotherBetter = isDifferent && view.Quorum.Serving > 2;
                bool hasNext = i + 1 < order.Length;
                bool isNextHealthy = hasNext && order[i + 1].ServingState == EtcdServingState.Serving;
                bool isDamaged = snapshot.Findings.Count > 0;
                if ((isDamaged && hasNext) || (isAnotherBetter && isNextHealthy))
                {
                    FileRetry.Delete(path);
                    continue;
                }

                // A member that has missed a restore, or that runs in another cluster, has its own cluster ID.
                string? clusterId = order[i].Health?.ClusterId ?? cluster.Id;
                return Backup(member, time, clusterId, clusterId == cluster.Id ? cluster.Uid : snapshot.ClusterUid, snapshot) with
                {
                    HasLeader = order[i].ServingState == EtcdServingState.Serving,
                    IsAfterDataLoss = cluster.Loss is not null && !cluster.HasKeptData(member),
                };
            }
            catch (Exception e) when (e is EtcdClusterException or EtcdSshException && i + 1 < order.Length)
            {
                context.Events.Warning($"{e.Message} Trying {order[i + 1].Member} instead.");
            }
        }
    }

    private async Task<EtcdBackup> FetchAsync(
        BackedUpCluster cluster, EtcdMember member, ScheduledBackup backup, string folder, CancellationToken cancellationToken)
    {
        string path = Path.Combine(folder, SnapshotName);
        HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
        RemoteFile source = await RemoteFile.OpenAsync(session, backup.Path, cancellationToken);
        void Report(long received)
            => context.Events.Progress(member, $"{EtcdHealthText.Size(received)} of {EtcdHealthText.Size(source.Length)}");
        string? sha256 = null;
        await SnapshotFile.WriteAsync(
            path, async file => sha256 = await source.DownloadAsync(file, Report, cancellationToken), _ => Task.CompletedTask);
        context.Events.Progress(member, "Checking the snapshot");

        // Members that have lost data, or that were restored since, would call a good backup different.
        bool isComparable = cluster.Loss is null && backup.ClusterId == cluster.Id;
        EtcdSnapshot snapshot = await CheckAsync(
            isComparable ? cluster.View : null, member, SnapshotVerifier.Read(path, cancellationToken), cancellationToken);
        if (snapshot.Sha256 != sha256)
        {
            throw new EtcdClusterException(
                EtcdError.SnapshotCorrupt, member, "the checksum of the downloaded copy does not match the file on the host");
        }

        string? uid = backup.Uid ?? snapshot.ClusterUid ?? (backup.ClusterId == cluster.Id ? cluster.Uid : null);
        return Backup(member, backup.Time, backup.ClusterId, uid, snapshot) with
        {
            HasLeader = backup.HasLeader,
            IsAfterDataLoss = backup.IsAfterDataLoss,
        };
    }

    /// <param name="view">The members to compare the snapshot with; null for none.</param>
    private async Task<EtcdSnapshot> CheckAsync(
        ClusterView? view, EtcdMember member, EtcdSnapshot read, CancellationToken cancellationToken)
    {
        EtcdSnapshot snapshot = view is null ? read
            : await SnapshotVerifier.CompareAsync(context.Etcd, view, read, context.Events.Warning, cancellationToken);
        if (snapshot.HashCheck == EtcdSnapshotHashCheck.Mismatch)
        {
            context.Events.Warning(
                $"The data of {member} differs from that of other members, so its backup is not marked as verified.");
        }

        if (snapshot.Findings is [{ } damage, ..])
        {
            context.Events.Warning($"The data of {member} is damaged: {damage}.");
        }

        return snapshot;
    }

    private EtcdBackup Backup(EtcdMember source, DateTimeOffset time, string? clusterId, string? uid, EtcdSnapshot snapshot) => new()
    {
        Path = SnapshotName,
        Cluster = context.Topology.ToString(),
        ClusterId = clusterId,
        ClusterUid = uid,
        Time = time,
        Source = source.Name,
        Snapshot = snapshot with { Path = SnapshotName },
        Topology = context.Topology with { ClusterId = context.Topology.ClusterId ?? clusterId, ClusterUid = uid },
    };

    // An unreachable host is only a warning, so that the backup is still taken.
    private async Task<HostFiles> ObserveHostsAsync(CancellationToken cancellationToken)
    {
        var found = new HostFiles();
        RunEvents warningEvents = context.Events with
        {
            HostFailed = (member, error) => context.Events.Warning($"The manifest of {member} is not in the backup: {error.Message}"),
        };
        await context.With(warningEvents).ForEachHostAsync(context.Topology.Members, async (member, token) =>
        {
            string caPath = member.PathOf(context.Topology, KubeadmCertificates.CaCertificateFile);
            HostSession session = await context.Hosts.OpenAsync(member, token);
            HostQuery<IReadOnlyDictionary<string, string>> texts = MemberFacts.TextsOf([MemberSteps.ManifestPath, caPath]);
            HostAnswer answer = await session.QueryAsync([texts, KubeletFacts.Query, ClusterRecord.Query, ScheduledBackup.Query], token);
            found.Answers.Add((member, answer));
            if (answer.Of(texts).TryGetValue(caPath, out string? ca))
            {
                found.Ca = ca;
            }

            if (answer.Of(texts).TryGetValue(MemberSteps.ManifestPath, out string? manifest))
            {
                found.Manifests[member.Name] = manifest;
                if (ManifestDifference.ImageOf(manifest) is { } image)
                {
                    string? digest = (await ImagePuller.DigestAsync(session, image, answer.Of(KubeletFacts.Query), token))?.Digest;
                    found.Images[member.Name] = new EtcdBackupImage(member.Name, image, digest);
                }
            }
        }, cancellationToken);
        return found;
    }

    private static void RequireNotExists(BackupFiles files)
    {
        if (files.Exist)
        {
            throw Unwritable(files.SnapshotPath, new IOException("a backup with this name already exists"));
        }
    }

    private static EtcdStagingException Unwritable(string path, Exception e)
        => new(e, EtcdError.SnapshotUnwritable, path, e.Message) { Subject = path };

    private sealed class HostFiles
    {
        public string? Ca { get; set; }

        public ConcurrentBag<(EtcdMember, HostAnswer)> Answers { get; } = [];
        public ConcurrentDictionary<string, string> Manifests { get; } = new(StringComparer.Ordinal);
        public ConcurrentDictionary<string, EtcdBackupImage> Images { get; } = new(StringComparer.Ordinal);
    }
}
