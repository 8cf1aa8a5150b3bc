using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Backup;

/// <summary>Where the files of a backup are: the snapshot <c>NAME.db</c> and, beside it, the folder <c>NAME.cluster</c> with
/// <c>backup.json</c>, <c>topology.yaml</c>, <c>ca.crt</c> and <c>manifests/MEMBER.yaml</c>. There is no key among them, but snapshots hold
/// the cluster's secrets, and manifests may.</summary>
/// <param name="snapshotPath">The snapshot, absolute.</param>
internal sealed class BackupFiles(string snapshotPath)
{
    public const string SnapshotExtension = ".db";
    private const string FolderExtension = ".cluster";
    private const string PartExtension = ".cluster.part";
    private const string KeepMarker = ".keep";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        IgnoreReadOnlyProperties = true,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new JsonStringEnumConverter() },
    };

    public string SnapshotPath => snapshotPath;

    public string Folder { get; } = Path.ChangeExtension(snapshotPath, FolderExtension);

    public string EncryptedPath => snapshotPath + EtcdBackup.EncryptedExtension;

    public bool Exist => File.Exists(snapshotPath) || Directory.Exists(Folder);

    /// <summary>The files of a new backup, by a name that says whose it is, when it was taken, and up to which revision:
    /// <c>prod-2026-12-23T041731Z-r1234</c>. Another one of the same second ends in <c>-2</c>.</summary>
    public static BackupFiles NewIn(string folder, EtcdBackup backup)
    {
        string cluster = string.Concat(backup.Cluster.Select(c => char.IsLetterOrDigit(c) || c is '.' or '_' ? c : '-')).TrimStart('.');
        string name = PortableName.Of(string.Create(
            CultureInfo.InvariantCulture, $"{cluster}-{backup.Time.UtcDateTime:yyyy-MM-dd'T'HHmmss'Z'}-r{backup.Revision}"));
        var files = new BackupFiles(Path.Combine(folder, name + SnapshotExtension));
        for (int i = 2; files.Exist; i++)
        {
            files = new BackupFiles(Path.Combine(folder, $"{name}-{i}{SnapshotExtension}"));
        }

        return files;
    }

    /// <summary>The backups of a folder, newest first.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingAccessFailed</c>.</exception>
    public static IReadOnlyList<EtcdBackup> FindIn(string folder) =>
    [
        .. Folders(folder, "*" + FolderExtension).Select(f => new BackupFiles(Path.ChangeExtension(f, SnapshotExtension)).Read())
            .OfType<EtcdBackup>().OrderByDescending(b => (b.Time, b.Revision)),
    ];

    /// <summary>What backups that were interrupted left in a folder a day ago or earlier.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingAccessFailed</c>.</exception>
    public static IReadOnlyList<string> FindLeftovers(string folder, DateTimeOffset now)
        => [.. Folders(folder, $".*{PartExtension}").Where(f => Directory.GetLastWriteTimeUtc(f) < now.UtcDateTime.AddDays(-1))
            .Where(f => !File.Exists(Path.Combine(f, KeepMarker)))];

    /// <summary>Excludes a temporary folder from <see cref="FindLeftovers"/>, because it holds a complete snapshot.</summary>
    public static void Keep(string part)
    {
        try
        {
            File.WriteAllBytes(Path.Combine(part, KeepMarker), []);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The caller's error tells the user where the snapshot is, so it must not be replaced by this one.
        }
    }

    /// <summary>A path for a backup that is being made.</summary>
    public static string NewPart(string folder) => Path.Combine(folder, $".{Guid.NewGuid():N}{PartExtension}");

    /// <summary>Writes what belongs beside a snapshot.</summary>
    /// <param name="folder">Where; it becomes <see cref="Folder"/>.</param>
    /// <param name="ca">The CA's certificate; null: no host told it.</param>
    /// <param name="manifests">Texts by member.</param>
    /// <exception cref="EtcdStagingException">It cannot be written.</exception>
    public static void Describe(string folder, EtcdBackup backup, string? ca, IReadOnlyDictionary<string, string> manifests)
    {
        var files = new StagingFiles(folder);
        WriteRecord(folder, backup);
        files.WriteText(TopologyIn(folder), TopologyFile.Write(backup.Topology!));
        if (ca is not null)
        {
            files.WriteText(CaIn(folder), ca);
        }

        foreach ((string member, string manifest) in manifests)
        {
            files.WriteText(ManifestIn(folder, member), manifest);
        }
    }

    /// <summary>Reads it; null when there is no backup.</summary>
    public EtcdBackup? Read()
    {
        string? path = new[] { snapshotPath, EncryptedPath }.FirstOrDefault(File.Exists);
        if (path is null || ReadRecord() is not { } backup)
        {
            return null;
        }

        EtcdTopology? topology = ReadTopology();
        string[] expected =
        [
            TopologyIn(Folder), CaIn(Folder),
            .. topology is null ? [] : topology.Members.Select(m => ManifestIn(Folder, m.Name)),
        ];
        long length = new FileInfo(path).Length;
        bool hasChanged = path == snapshotPath ? length != backup.Length : !CanHold(length, backup);
        EtcdSnapshotFinding[] findings = hasChanged
            ? [new(EtcdSnapshotFault.Truncated, $"it has {length} bytes, and had {backup.Length}")] : [.. backup.Snapshot.Findings];
        return backup with
        {
            Path = path,
            Snapshot = backup.Snapshot with { Path = path, Findings = findings },
            Topology = topology,
            MissingFiles = [.. expected.Where(f => !File.Exists(f))],
        };
    }

    /// <summary>Records the hash of the encrypted file, so that it can be verified without a key. Does nothing for a snapshot that is not
    /// part of a backup.</summary>
    /// <exception cref="EtcdStagingException">The record cannot be written.</exception>
    public void RecordEncrypted()
    {
        if (ReadRecord() is { } backup && File.Exists(EncryptedPath))
        {
            WriteRecord(Folder, backup with { EncryptedSha256 = Guard(EncryptedPath, Sha256Of) });
        }
    }

    /// <summary>Whether a backup's data is still what etcd wrote. An encrypted backup must have its recorded hash; without a recorded hash
    /// it cannot be verified.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingAccessFailed</c>.</exception>
    public static bool IsComplete(EtcdBackup backup, CancellationToken cancellationToken) => Guard(backup.Path, path =>
    {
        if (backup.IsEncrypted)
        {
            return backup.EncryptedSha256 is { } recorded && recorded == Sha256Of(path);
        }

        using FileStream file = File.OpenRead(path);
        return SnapshotReader.Read(file, path, cancellationToken).Integrity == EtcdSnapshotIntegrity.Verified;
    });

    /// <summary>Deletes a backup with all that belongs to it, the data first.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingAccessFailed</c>.</exception>
    public static void Delete(EtcdBackup backup) => Guard(backup.Path, path =>
    {
        string snapshot = backup.IsEncrypted ? path[..^EtcdBackup.EncryptedExtension.Length] : path;
        var files = new BackupFiles(snapshot);
        FileRetry.Delete(files.SnapshotPath);
        FileRetry.Delete(files.EncryptedPath);
        return DeleteFolder(files.Folder);
    });

    /// <summary>Deletes what an interrupted backup left.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingAccessFailed</c>.</exception>
    public static void Delete(string leftover) => Guard(leftover, DeleteFolder);

    private static void WriteRecord(string folder, EtcdBackup backup)
        => new StagingFiles(folder).WriteText(RecordIn(folder), JsonSerializer.Serialize(backup with { Topology = null }, Json) + "\n");

    private static string Sha256Of(string path)
    {
        using FileStream file = File.OpenRead(path);
        return Convert.ToHexString(SHA256.HashData(file)).ToLowerInvariant();
    }

    // CMS is always longer than its content.
    private static bool CanHold(long encryptedLength, EtcdBackup backup) => encryptedLength > backup.Length;

    private static bool DeleteFolder(string folder)
    {
        FileRetry.DeleteFolder(folder, recursive: true);
        return true;
    }

    private static string[] Folders(string folder, string pattern) => Guard(
        folder, f => Directory.GetDirectories(f, pattern, new EnumerationOptions { AttributesToSkip = FileAttributes.ReparsePoint }));

    private static T Guard<T>(string path, Func<string, T> work)
    {
        try
        {
            return work(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EtcdStagingException(e, EtcdError.StagingAccessFailed, path, e.Message) { Subject = path };
        }
    }

    private static string RecordIn(string folder) => Path.Combine(folder, "backup.json");
    private static string TopologyIn(string folder) => Path.Combine(folder, "topology.yaml");
    private static string CaIn(string folder) => Path.Combine(folder, "ca.crt");
    private static string ManifestIn(string folder, string member) => Path.Combine(folder, "manifests", PortableName.Of(member) + ".yaml");

    private EtcdBackup? ReadRecord()
    {
        try
        {
            return JsonSerializer.Deserialize<EtcdBackup>(File.ReadAllText(RecordIn(Folder)), Json);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            return null;
        }
    }

    private EtcdTopology? ReadTopology()
    {
        try
        {
            return TopologyRules.Validate(TopologyFile.Read(File.ReadAllText(TopologyIn(Folder)), TopologyIn(Folder))).Topology;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or EtcdTopologyException)
        {
            return null;
        }
    }
}
