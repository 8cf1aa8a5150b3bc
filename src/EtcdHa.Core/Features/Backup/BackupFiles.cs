using System.Globalization;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Backup;

/// <summary>
/// The files of one backup: the snapshot <c>NAME.db</c> and, next to it, the folder <c>NAME.cluster</c> with <c>backup.json</c>,
/// <c>topology.yaml</c>, <c>ca.crt</c> and <c>manifests/MEMBER.yaml</c>. A backup includes no private key file, but the snapshot contains
/// the cluster's secrets, and the manifests may contain secrets too. An attacker may have written all of these files.
/// </summary>
/// <param name="snapshotPath">The absolute path of the snapshot, with or without the extensions for compression and encryption.</param>
internal sealed partial class BackupFiles(string snapshotPath)
{
    public const string SnapshotExtension = ".db";

    /// <summary>The file in <see cref="Folder"/> with the findings of a salvage.</summary>
    public const string FindingsName = "findings.csv";

    /// <summary>The file in <see cref="Folder"/> with the keys that a salvage only counts.</summary>
    public const string DoubtsName = "doubts.csv";

    private const string FolderExtension = ".cluster";
    private const string PartExtension = ".cluster.part";
    private const string KeepMarker = ".keep";
    private const int MaxTextLength = 1 << 20;

    /// <summary>The path of the snapshot without compression and encryption.</summary>
    public string SnapshotPath { get; } = SnapshotEnding().Replace(snapshotPath, SnapshotExtension);

    public string Folder => Path.ChangeExtension(SnapshotPath, FolderExtension);

    public bool Exist => Variants.Any(File.Exists) || Directory.Exists(Folder);

    /// <summary>The path of the saved CA certificate. The file may be missing.</summary>
    public string CaCertificatePath => CaIn(Folder);

    // The possible paths of the snapshot, with the unencrypted ones first.
    private IEnumerable<string> Variants =>
        from encryption in (string[])["", EtcdBackup.EncryptedExtension]
        from compression in Enum.GetValues<EtcdCompression>()
        select PathOf(compression) + encryption;

    /// <summary>Returns the compression that a file name such as <c>NAME.db.gz</c> stands for; null if it names no snapshot.</summary>
    public static EtcdCompression? CompressionOf(string path) => Enum.GetValues<EtcdCompression>().Cast<EtcdCompression?>()
        .FirstOrDefault(c => path.EndsWith(SnapshotExtension + SnapshotArchive.ExtensionOf(c!.Value), StringComparison.Ordinal));

    public string PathOf(EtcdCompression compression) => SnapshotPath + SnapshotArchive.ExtensionOf(compression);

    /// <summary>
    /// Names a new backup, such as <c>prod-2026-12-23T041731Z-r1234</c>. A name that is taken gets a suffix such as <c>-2</c>.
    /// </summary>
    public static BackupFiles NewIn(string folder, EtcdBackup backup)
    {
        string cluster = string.Concat(backup.Cluster.Select(c => char.IsLetterOrDigit(c) || c is '.' or '_' ? c : '-')).TrimStart('.');
        string time = BackupNameTime.Format(backup.Time);
        string name = PortableName.Of(string.Create(CultureInfo.InvariantCulture, $"{cluster}-{time}-r{backup.Revision}"));
        name += backup.Snapshot.IsSalvaged ? "-salvaged" : "";
        var files = new BackupFiles(Path.Combine(folder, name + SnapshotExtension));
        for (int i = 2; files.Exist; i++)
        {
            files = new BackupFiles(Path.Combine(folder, $"{name}-{i}{SnapshotExtension}"));
        }

        return files;
    }

    /// <summary>Returns the backups of <see cref="ListIn"/> whose description can be read.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingAccessFailed</c>.</exception>
    public static IReadOnlyList<EtcdBackup> FindIn(string folder) => [.. ListIn(folder).Where(backup => backup.Problem is null)];

    /// <summary>
    /// Returns the backups in a folder, in the order of <see cref="BackupRetention.ByCluster"/>. Those with a
    /// <see cref="EtcdBackup.Problem"/> come last, because scripts take the first backup.
    /// </summary>
    /// <exception cref="EtcdStagingException"><c>StagingAccessFailed</c>.</exception>
    public static IReadOnlyList<EtcdBackup> ListIn(string folder)
    {
        // The path of one backup is as good as a folder with only that backup.
        if (File.Exists(folder))
        {
            return new BackupFiles(folder).Read() is { } named && named.Path == folder ? [named] : [];
        }

        IEnumerable<EtcdBackup?> backups =
            Folders(folder, "*" + FolderExtension).Select(f => new BackupFiles(Path.ChangeExtension(f, SnapshotExtension)).Read());
        EtcdBackup[] inside = [.. backups.OfType<EtcdBackup>().Where(backup => new FileInfo(backup.Path).LinkTarget is null)];
        return
        [
            .. BackupRetention.ByCluster(inside.Where(backup => backup.Problem is null)).SelectMany(cluster => cluster),
            .. inside.Where(backup => backup.Problem is not null).OrderByDescending(backup => backup.Time),
        ];
    }

    /// <summary>Returns the temporary folders that interrupted backups left behind more than a day ago.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingAccessFailed</c>.</exception>
    public static IReadOnlyList<string> FindLeftovers(string folder, DateTimeOffset now)
        => [.. Folders(folder, $".*{PartExtension}").Where(f => Directory.GetLastWriteTimeUtc(f) < now.UtcDateTime.AddDays(-1))
            .Where(f => !File.Exists(Path.Combine(f, KeepMarker)))];

    /// <summary>Hides a temporary folder that holds a complete snapshot from <see cref="FindLeftovers"/>.</summary>
    public static void Keep(string part)
    {
        try
        {
            File.WriteAllBytes(Path.Combine(part, KeepMarker), []);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The caller is about to throw a more useful error, which shows where the snapshot is.
        }
    }

    public static string NewTemporaryFolder(string folder) => Path.Combine(folder, $".{Guid.NewGuid():N}{PartExtension}");

    /// <summary>Writes the files that accompany a snapshot.</summary>
    /// <param name="folder">The temporary folder, which is later renamed to <see cref="Folder"/>.</param>
    /// <param name="ca">Null if the CA certificate could not be read from any host.</param>
    /// <param name="manifests">The manifest texts, by member name.</param>
    /// <exception cref="EtcdStagingException">A file cannot be written.</exception>
    public static void WriteMetadata(
        string folder, EtcdBackup backup, EtcdTopology? topology, string? ca, IReadOnlyDictionary<string, string> manifests)
    {
        var files = new StagingFiles(folder);
        files.WriteText(RecordIn(folder), BackupJson.Write(backup));
        if (topology is not null)
        {
            EtcdTopology saved = topology with { ClusterId = topology.ClusterId ?? backup.ClusterId, ClusterUid = backup.ClusterUid };
            files.WriteText(TopologyIn(folder), TopologyFile.Write(saved));
        }

        if (ca is not null)
        {
            files.WriteText(CaIn(folder), ca);
        }

        foreach ((string member, string manifest) in manifests)
        {
            files.WriteText(ManifestIn(folder, member), manifest);
        }
    }

    /// <summary>Returns the backup that a snapshot is part of; null if there is none, or if its files describe another snapshot.</summary>
    public static EtcdBackup? Of(EtcdSnapshot snapshot) => Describe(snapshot).Backup;

    /// <summary>Adds the backup that a snapshot is part of, or the reason why its description cannot be read.</summary>
    public static SavedSnapshot Describe(EtcdSnapshot snapshot)
    {
        EtcdBackup? backup = new BackupFiles(snapshot.Path).Read();
        bool isOfSnapshot = backup is { Problem: null } && backup.Snapshot.Sha256 == snapshot.Sha256;
        return new(snapshot, isOfSnapshot ? backup : null) { DescriptionProblem = backup?.Problem };
    }

    /// <summary>Returns null if the snapshot or <see cref="Folder"/> is missing.</summary>
    public EtcdBackup? Read()
    {
        string? path = Variants.FirstOrDefault(File.Exists);
        if (path is null || !Directory.Exists(Folder))
        {
            return null;
        }

        if (ReadText(RecordIn(Folder), out string? problem) is not { } json || BackupJson.TryRead(json, out problem) is not { } backup)
        {
            return Undescribed(path, RecordIn(Folder), problem);
        }

        EtcdTopology? topology = null;
        try
        {
            topology = ReadTopology()?.Unconfirmed;
        }
        catch (EtcdHaException e) when (e.Id == EtcdError.TopologyFileNewer)
        {
            return Undescribed(path, TopologyIn(Folder), "is from a newer version of EtcdHa. To use it, update the module");
        }
        catch (EtcdHaException)
        {
            // MissingFiles lists the topology, and a rebuild reports the reason.
        }

        IEnumerable<EtcdMember> staticPods = topology is null || topology.ManagedBy == EtcdManager.Systemd ? [] : topology.Members;
        string[] expected = [CaIn(Folder), .. staticPods.Select(m => ManifestIn(Folder, m.Name))];
        string[] withoutTopology = topology is null ? [TopologyIn(Folder)] : [];
        long length = new FileInfo(path).Length;
        bool isEncrypted = path.EndsWith(EtcdBackup.EncryptedExtension, StringComparison.Ordinal);
        EtcdCompression compression = CompressionOf(isEncrypted ? Path.ChangeExtension(path, null) : path) ?? EtcdCompression.None;

        // The operator may have compressed or unpacked the snapshot. The size of a file that the operator compressed is not recorded.
        bool isSizeKnown = compression == backup.Snapshot.Compression || compression == EtcdCompression.None;
        long compressedLength = isSizeKnown ? backup.Length : length;
        backup = backup with { CompressedLength = compression == EtcdCompression.None ? null : compressedLength };
        bool hasChanged = isSizeKnown && (isEncrypted ? !CanContain(length, backup) : length != backup.Length);
        EtcdSnapshotFinding[] findings = hasChanged
            ? [new(EtcdSnapshotFault.Truncated, $"the file has {length} bytes, but the backup's recorded size is {backup.Length} bytes")]
            : [.. backup.Snapshot.Findings];
        string? id = backup.ClusterId is { } text && EtcdIds.IsHex(text) ? text : null;
        return backup with
        {
            Path = path,
            ClusterId = id,
            ClusterUid = ClusterUid.Parse(backup.ClusterUid),
            Timeline = id is null ? null : Timeline.Parse(backup.Timeline, id).ToString(),
            Snapshot = backup.Snapshot with
            {
                Path = path,
                Findings = findings,
                Compression = compression,
                ClusterUid = ClusterUid.Parse(backup.Snapshot.ClusterUid),
            },
            MemberAddresses = topology?.Members.Select(member => member.Address).ToArray(),
            MissingFiles = [.. withoutTopology, .. expected.Where(f => !File.Exists(f))],
        };
    }

    /// <summary>
    /// Records the SHA-256 of the encrypted snapshot in backup.json, so that the file can be verified without the key. Does nothing if the
    /// snapshot is not part of a backup.
    /// </summary>
    /// <exception cref="EtcdStagingException">backup.json cannot be written.</exception>
    public void RecordEncrypted(string encryptedPath)
    {
        string? json = ReadText(RecordIn(Folder), out _);
        if (json is not null && BackupJson.TryRead(json, out _) is not null && Variants.Contains(encryptedPath))
        {
            new StagingFiles(Folder).WriteText(RecordIn(Folder), BackupJson.WithEncryptedSha256(json, Guard(encryptedPath, Sha256Of)));
        }
    }

    /// <summary>
    /// Verifies the snapshot file. An encrypted file is compared with its recorded SHA-256, and is not intact if none was recorded.
    /// </summary>
    /// <exception cref="EtcdStagingException"><c>StagingAccessFailed</c>.</exception>
    public static bool IsIntact(EtcdBackup backup, CancellationToken cancellationToken) => Guard(backup.Path, path => backup.IsEncrypted
        ? backup.EncryptedSha256 is { } recorded && recorded == Sha256Of(path)
        : SnapshotVerifier.Read(path, cancellationToken).Integrity == EtcdSnapshotIntegrity.Verified);

    /// <summary>Deletes all files of a backup, starting with the snapshot.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingAccessFailed</c>.</exception>
    public static void Delete(EtcdBackup backup) => Guard(backup.Path, path =>
    {
        var files = new BackupFiles(path);
        foreach (string variant in files.Variants)
        {
            FileRetry.Delete(variant);
        }

        return DeleteFolder(files.Folder);
    });

    /// <summary>Deletes the temporary folder of an interrupted backup.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingAccessFailed</c>.</exception>
    public static void Delete(string leftover) => Guard(leftover, DeleteFolder);

    private static string Sha256Of(string path)
    {
        using FileStream file = SnapshotFile.OpenRead(path);
        return Convert.ToHexStringLower(SHA256.HashData(file));
    }

    // CMS encryption always makes a file longer, so a file that is not longer is incomplete.
    private static bool CanContain(long encryptedLength, EtcdBackup backup) => encryptedLength > backup.Length;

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

    [GeneratedRegex(@"\.db(\.gz|\.zst|\.zip)?(\.cms)?\z", RegexOptions.CultureInvariant)]
    private static partial Regex SnapshotEnding();

    [GeneratedRegex(@"\A(?<cluster>.+)-(?<time>[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{6}Z)-r")]
    private static partial Regex GivenName();

    // Only the file's name is left to say whose backup it is, and from when.
    private static EtcdBackup Undescribed(string path, string unreadable, string? problem)
    {
        FileInfo file = new(path);
        GroupCollection name = GivenName().Match(file.Name).Groups;
        return new()
        {
            Path = path,
            Cluster = TerminalText.Line(name["cluster"].Value),
            Time = BackupNameTime.Parse(name["time"].Value) ?? file.LastWriteTimeUtc,
            Source = "",
            Snapshot = new() { Path = path, Length = file.Length, Sha256 = "", IsUnread = true },
            MissingFiles = [unreadable],
            Problem = $"{Path.GetFileName(unreadable)} {problem}",
        };
    }

    /// <summary>Returns null if the saved topology is missing.</summary>
    /// <exception cref="EtcdHaException">The topology is invalid, or from a newer version.</exception>
    public BackupTopology? ReadTopology()
    {
        string path = TopologyIn(Folder);
        return ReadText(path, out _) is null ? null : BackupTopology.Read(WorkstationFile.Read(path), path);
    }

    /// <summary>Returns null if the saved CA file is missing or unusable.</summary>
    public string? ReadCa() => ReadText(CaCertificatePath, out _);

    private string? ReadText(string path, out string? problem)
    {
        try
        {
            problem = ProblemOf(new FileInfo(path));
            return problem is null ? File.ReadAllText(path) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            problem = $"cannot be read: {TerminalText.Line(e.Message.TrimEnd('.'), TerminalText.MaxSentence)}";
            return null;
        }
    }

    // A link could lead to any file of the workstation. A pipe or a device, which would never end, has the length 0.
    private string? ProblemOf(FileInfo file) => file switch
    {
        _ when file.LinkTarget is not null || new DirectoryInfo(Folder).LinkTarget is not null => "is behind a symbolic link",
        { Exists: false } => "is missing",
        { Length: 0 } => "is empty",
        { Length: > MaxTextLength } => "is larger than 1 MiB",
        _ => null,
    };
}
