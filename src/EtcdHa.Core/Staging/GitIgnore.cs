using System.IO.Enumeration;
using System.Text;

namespace EtcdHa.Core.Staging;

/// <summary>
/// Keeps snapshots and private keys out of git. It does not look for a repository first, because the operator may run <c>git init</c>
/// later. It only appends to a file, and never throws, because a backup matters more.
/// </summary>
internal static class GitIgnore
{
    public const string FileName = ".gitignore";

    /// <summary>The pattern for a folder that holds only EtcdHa's files.</summary>
    public const string Everything = "*";

    /// <summary>The pattern for the names of <see cref="SafetySnapshots"/>.</summary>
    public const string SafetySnapshotNames = "/snapshot-????????T??????Z*";

    public const string Header = "# Written by EtcdHa. This folder holds private keys and snapshots.\n";

    private const int MaxLength = 16 << 20;

    // One pattern covers all names of a kind, so that a nightly job does not change the operator's file every night.
    private static readonly string[] GeneratedNames =
        [SafetySnapshotNames, "/*-????-??-??T??????Z-r*", $"/*.{new string('?', 32)}.part"];

    // The files of several members, and the backups of several clusters, are written in parallel.
    private static readonly Lock Writing = new();

    /// <summary>Makes git ignore one file. Call this method before the file exists.</summary>
    public static void AddFile(string path)
    {
        string name = Path.GetFileName(path);
        string? generated =
            GeneratedNames.FirstOrDefault(pattern => FileSystemName.MatchesSimpleExpression(pattern.AsSpan(1), name, ignoreCase: false));
        Add(Path.GetDirectoryName(path)!, generated ?? "/" + Escape(name));
    }

    /// <summary>
    /// Adds the patterns that the folder's .gitignore lacks. The repository's own list gets them too, because git stash, checkout and clean
    /// discard an uncommitted .gitignore.
    /// </summary>
    /// <param name="patterns"><see cref="Everything"/>, or patterns that start with a slash.</param>
    public static void Add(string folder, params string[] patterns)
    {
        lock (Writing)
        {
            bool isAdded = TryAppend(Path.Combine(folder, FileName), patterns);
            if (FindRepository(folder) is not { } root)
            {
                return;
            }

            string relative = Path.GetRelativePath(root, folder);
            IEnumerable<string> parents = relative.Split(Path.DirectorySeparatorChar).Where(name => name != ".");
            string prefix = string.Concat(parents.Select(name => "/" + Escape(name)));
            string[] fromRoot = [.. patterns.Select(pattern => $"{prefix}/{pattern.TrimStart('/')}")];
            string info = Path.Combine(root, ".git", "info");
            if (!isAdded)
            {
                TryAppend(Path.Combine(root, FileName), fromRoot);
            }

            // A .gitignore that hides everything also hides itself, and so lasts.
            bool mayBeDiscarded = !isAdded || !patterns.Contains(Everything);
            if (mayBeDiscarded && IsPlainFolder(Path.GetDirectoryName(info)!) && IsPlainFolder(info))
            {
                TryAppend(Path.Combine(info, "exclude"), fromRoot);
            }
        }
    }

    private static string? FindRepository(string? folder)
    {
        while (folder is not null && !Path.Exists(Path.Combine(folder, ".git")))
        {
            folder = Path.GetDirectoryName(folder);
        }

        return folder;
    }

    private static bool IsPlainFolder(string path) => new DirectoryInfo(path) is { Exists: true, LinkTarget: null };

    private static bool TryAppend(string path, string[] patterns)
    {
        try
        {
            // git ignores a link, and a link in the backup storage could lead to any file of the workstation.
            FileInfo file = new(path);
            if (file.LinkTarget is not null || file is { Exists: true, Length: > MaxLength })
            {
                return false;
            }

            // A pipe, which would never end, has the length 0.
            string text = file is { Exists: true, Length: > 0 } ? FileRetry.Read(path, File.ReadAllText) : "";
            string[] lines = text.Split('\n', StringSplitOptions.TrimEntries);
            string[] missing = [.. patterns.Where(pattern => !IsInEffect(pattern, lines))];
            if (missing.Length > 0)
            {
                string start = (text.Length == 0 || text.EndsWith('\n') ? "" : "\n") + (lines.Contains(Header.TrimEnd()) ? "" : Header);
                FileRetry.Run(() => Append(path, $"{start}{string.Join('\n', missing)}\n"), StagingFiles.IsInUse, Thread.Sleep);
            }

            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return false;
        }
    }

    // The last matching line decides, so any later exception may undo a pattern.
    private static bool IsInEffect(string pattern, string[] lines)
        => lines.Reverse().TakeWhile(line => !line.StartsWith('!')).Any(line => line == pattern || line == Everything);

    private static void Append(string path, string text)
    {
        using FileStream file = StagingFiles.OpenToEdit(path);
        file.Seek(0, SeekOrigin.End);
        file.Write(Encoding.UTF8.GetBytes(text));
    }

    private static string Escape(string name) => string.Concat(name.Select(c => c switch
    {
        '\\' or '*' or '?' or '[' or ' ' => $"\\{c}",
        '\n' or '\r' => "?",
        _ => c.ToString(),
    }));
}
