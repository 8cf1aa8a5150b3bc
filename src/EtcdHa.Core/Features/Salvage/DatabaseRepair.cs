using System.IO.Enumeration;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Salvage.Database;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Features.Salvage;

/// <summary>Writes a salvaged backup from a damaged database. It changes neither the database nor its host.</summary>
/// <param name="path">The absolute path of the snapshot file to write, or of a folder.</param>
internal sealed class DatabaseRepair(string path, Action<string> progress, TimeProvider clock)
{
    /// <summary>The keys to leave out. <c>*</c> and <c>?</c> are wildcards.</summary>
    public IReadOnlyList<string> ExcludedKeys { get; init; } = [];

    /// <summary>Which of the clusters in the file to salvage, from 1 for the oldest; null if the operator has not chosen.</summary>
    public int? ClusterNumber { get; init; }

    /// <param name="source">A database, a snapshot or a data directory on the workstation.</param>
    /// <param name="cluster">Only names the backup.</param>
    /// <exception cref="EtcdStagingException"><c>NothingToSalvage</c>, <c>ExcludedKeyNotFound</c>, <c>SnapshotUnreadable</c>,
    /// <c>SalvageSourceHasSeveralClusters</c>, <c>SalvageClusterNotFound</c>, <c>SnapshotUnwritable</c>.</exception>
    public async Task<EtcdDatabaseRepair> SalvageFileAsync(string source, string? cluster, CancellationToken cancellationToken)
    {
        using SalvageSource files = new();
        files.Open(source, cancellationToken);
        return await WriteAsync(files, source, new(), Describe, cancellationToken);

        EtcdBackup Describe(EtcdSnapshot snapshot, string? id) => new()
        {
            Path = snapshot.Path,
            Cluster = cluster ?? string.Join(',', snapshot.Members.Select(member => member.Name).DefaultIfEmpty("unknown").Take(7)),
            ClusterId = id,
            ClusterUid = snapshot.ClusterUid,
            Time = clock.GetUtcNow(),
            Source = source,
            Snapshot = snapshot,
        };
    }

    /// <param name="source">A database or a data directory on the member's host; null for the member's own.</param>
    /// <exception cref="EtcdHaException">See <see cref="SalvageFileAsync"/> and <see cref="SalvageSource.DownloadAsync"/>.</exception>
    public async Task<EtcdDatabaseRepair> SalvageMemberAsync(
        ClusterContext context, EtcdMember member, string? source, CancellationToken cancellationToken)
    {
        EtcdTopology topology = context.Topology;
        BackupInspector inspector = new(context);
        using SalvageSource files = new();
        string database = await files.DownloadAsync(context, member, source, Path.GetTempPath(), cancellationToken);
        bool isOwn = database == HostDatabase.PathOf(topology);
        string name = isOwn ? member.Name : $"{member}:{database}";
        BackupHostFiles found = await inspector.ObserveHostsAsync(cancellationToken);
        return await WriteAsync(files, name, found, Describe, cancellationToken);

        // With the default token, data that was moved aside may be from an earlier cluster with the same ID. Only its key identifies it.
        EtcdBackup Describe(EtcdSnapshot snapshot, string? id)
        {
            string? uid = snapshot.ClusterUid;
            if (isOwn && id is not null && id == topology.ClusterId)
            {
                ClusterRecord[] records = [.. found.Answers.SelectMany(host => host.Item2.Of(ClusterRecord.Query))];
                string? ca = new PlacedCertificate(found.Ca ?? "", default).Document?.Sha256;
                uid = ClusterIdentity.ChooseUid(topology, id, ca, records, [uid]);
            }

            ClusterHistory history = ClusterRecorder.HistoryOf(context, new(uid), ClusterView.NotQueried(topology, ""), [.. found.Answers]);
            return inspector.Describe(member, clock.GetUtcNow(), id, uid, snapshot) with
            {
                Source = name,
                Timeline = id is null ? null : history.At(id).Current?.ToString(),
            };
        }
    }

    private async Task<EtcdDatabaseRepair> WriteAsync(
        SalvageSource files, string name, BackupHostFiles found, Func<EtcdSnapshot, string?, EtcdBackup> describe,
        CancellationToken cancellationToken)
    {
        if (BackupWriter.IsFile(path))
        {
            BackupWriter.RequireNotExists(new(path));
        }

        (DatabaseSalvage salvage, bool isNewestOfSeveral) = Choose(files, name, cancellationToken);
        EtcdBackup backup = await BackupWriter.WriteAsync(path, EtcdCompression.None, found, SaveAsync, cancellationToken);
        return new()
        {
            Backup = backup,
            IsTreeIntact = salvage.IsTreeIntact,
            Types = [.. SalvageText.CountTypes(salvage)],
            Findings = [.. salvage.Findings],
            FindingsPath = Path.Combine(new BackupFiles(backup.Path).Folder, BackupFiles.FindingsName),
            Doubts = [.. salvage.Doubts],
            Warnings = [.. salvage.Warnings()],
        };

        async Task<EtcdBackup> SaveAsync(string folder)
        {
            progress("Writing the salvaged backup");
            string file = Path.Combine(folder, BackupWriter.SnapshotName);
            await SnapshotFile.WriteAsync(file, to => Task.Run(() => salvage.Write(to, cancellationToken)), _ => Task.CompletedTask);

            progress("Checking the salvaged backup");
            await using FileStream saved = File.OpenRead(file);
            EtcdSnapshot written = SnapshotReader.Read(saved, BackupWriter.SnapshotName, cancellationToken);
            if (written.Integrity != EtcdSnapshotIntegrity.Salvaged || written.Keys != salvage.Keys)
            {
                throw new IOException("the new file fails its verification, so the source may have changed while it was read");
            }

            await File.WriteAllLinesAsync(
                Path.Combine(folder, BackupFiles.FindingsName), SalvageText.ToCsv(salvage.Findings), cancellationToken);
            await File.WriteAllLinesAsync(
                Path.Combine(folder, BackupFiles.DoubtsName), SalvageText.ToCsv(salvage.Doubts), cancellationToken);
            EtcdBackup described = describe(written, salvage.ClusterId is { } id ? EtcdIds.Hex(id) : null);
            return described with { IsNewestOfSeveralClusters = isNewestOfSeveral };
        }
    }

    private DatabaseSalvage SelectCluster(IReadOnlyList<DatabaseSalvage> clusters, string name, CancellationToken cancellationToken)
    {
        if (ClusterNumber > clusters.Count)
        {
            throw new EtcdStagingException(EtcdError.SalvageClusterNotFound, name, Plural.Of(clusters.Count, "cluster"), ClusterNumber);
        }

        if (ClusterNumber is not null || clusters.Count == 1)
        {
            return clusters[(ClusterNumber ?? 1) - 1];
        }

        foreach (DatabaseSalvage cluster in clusters)
        {
            cluster.Choose(isExcluded: null, cancellationToken);
        }

        throw new EtcdStagingException(EtcdError.SalvageSourceHasSeveralClusters, name, clusters.Count, SalvageText.ListClusters(clusters));
    }

    private (DatabaseSalvage Salvage, bool IsNewestOfSeveral) Choose(SalvageSource files, string name, CancellationToken cancellationToken)
    {
        HashSet<string> literal = [.. ExcludedKeys];
        string[] patterns = [.. literal.Where(key => key.AsSpan().ContainsAny('*', '?'))];
        HashSet<string> unused = [.. literal];
        IReadOnlyList<DatabaseSalvage> clusters;
        DatabaseSalvage salvage;
        try
        {
            progress("Reading all pages and the write-ahead log");
            clusters = DatabaseSalvage.Read(files.Database, files.Logs, cancellationToken);
            salvage = SelectCluster(clusters, name, cancellationToken);
            salvage.Choose(literal.Count == 0 ? null : IsExcluded, cancellationToken);
        }
        catch (IOException e)
        {
            throw new EtcdStagingException(e, EtcdError.SnapshotUnreadable, name, e.Message);
        }

        if (salvage.Keys == 0)
        {
            throw new EtcdStagingException(EtcdError.NothingToSalvage, name);
        }

        // After a typing error, the backup would still have the object that the operator meant to leave out.
        if (unused.Count > 0)
        {
            throw new EtcdStagingException(EtcdError.ExcludedKeyNotFound, name, string.Join(", ", unused));
        }

        return (salvage, clusters.Count > 1 && ClusterNumber == clusters.Count);

        bool IsExcluded(string key)
        {
            string[] matching = [.. patterns.Where(pattern => FileSystemName.MatchesSimpleExpression(pattern, key, ignoreCase: false))];
            unused.ExceptWith([key, .. matching]);
            return matching.Length > 0 || literal.Contains(key);
        }
    }
}
