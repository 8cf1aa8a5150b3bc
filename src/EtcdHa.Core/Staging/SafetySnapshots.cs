using System.Globalization;
using System.Text.RegularExpressions;

namespace EtcdHa.Core.Staging;

/// <summary>The snapshots that commands save into the staging folder before a risky change. They hold every secret of the
/// cluster.</summary>
internal sealed partial class SafetySnapshots(StagingFolder folder)
{
    /// <summary>If only one snapshot were kept, retrying a failed upgrade would delete the one from before the first attempt.</summary>
    public const int Kept = 3;

    private const string AfterBreak = "-after-break.db";
    private const string BeforeUpgrade = "-before-upgrade.db";

    /// <summary>Where the printed undo of a rollback puts an old database. The host keeps the original. No member has this name.</summary>
    public string UndoFolder => Path.Combine(folder.Path, ".undo");

    /// <summary>Returns the paths of the fully downloaded snapshots, newest first.</summary>
    public IReadOnlyList<string> List() => [.. Files().Where(path => Path.GetExtension(path) == ".db").Reverse()];

    /// <summary>Returns the snapshots that are not marked with <see cref="MarkAfterBreak"/>, newest first.</summary>
    public IEnumerable<string> WithoutBreak() => List().Where(path => !IsAfterBreak(path));

    /// <summary>Renames a snapshot that may lack data which the cluster had before, and returns the new path.</summary>
    public static string MarkAfterBreak(string path) => Mark(path, AfterBreak);

    /// <summary>Renames the first snapshot of an upgrade, so that it is kept until the next upgrade. Returns the new path.</summary>
    public static string MarkBeforeUpgrade(string path) => Mark(path, BeforeUpgrade);

    /// <summary>Returns the path for a new snapshot, and writes the staging folder's .gitignore.</summary>
    public string Prepare(DateTimeOffset now)
    {
        folder.Files.WriteGitIgnore();
        string name = string.Create(CultureInfo.InvariantCulture, $"snapshot-{now.UtcDateTime:yyyyMMdd'T'HHmmss'Z'}.db");
        return Path.Combine(folder.Path, name);
    }

    /// <summary>Deletes safety snapshots until <see cref="Kept"/> remain: first those from after a break, then the oldest.</summary>
    /// <remarks>The first snapshot of the last upgrade is kept in addition.</remarks>
    /// <param name="verified">The snapshot that was just saved and verified. This snapshot is kept regardless of its timestamp.</param>
    /// <param name="inUse">A snapshot that is being restored. It is kept in addition.</param>
    /// <returns>The deleted files.</returns>
    public IReadOnlyList<string> Prune(string verified, string? inUse = null)
    {
        string? beforeUpgrade = List().FirstOrDefault(path => path.EndsWith(BeforeUpgrade, StringComparison.Ordinal));
        string?[] spared = [verified, inUse, beforeUpgrade];
        IEnumerable<string> others = List().ExceptBy(spared.Select(Path.GetFileName), Path.GetFileName);
        return [.. others.OrderBy(IsAfterBreak).Skip(Kept - 1).SelectMany(folder.Files.Delete)];
    }

    /// <summary>Deletes all other snapshots, including partly downloaded ones, and <see cref="UndoFolder"/>.</summary>
    /// <returns>The deleted files.</returns>
    public IReadOnlyList<string> Remove(IEnumerable<string> kept)
        => [.. Files().Except(kept).SelectMany(folder.Files.Delete), .. RemoveTree(UndoFolder)];

    private string[] RemoveTree(string path)
    {
        string[] inner = [.. folder.Files.Folders(path).SelectMany(RemoveTree)];
        string[] removed = [.. inner, .. folder.Files.Entries(path).SelectMany(folder.Files.Delete)];
        return folder.Files.DeleteEmptyFolder(path) ? [.. removed, path] : removed;
    }

    private static string Mark(string path, string suffix)
    {
        string marked = Path.ChangeExtension(path, null) + suffix;
        FileRetry.Move(path, marked, overwrite: true);
        return marked;
    }

    private static bool IsAfterBreak(string path) => path.EndsWith(AfterBreak, StringComparison.Ordinal);

    private IEnumerable<string> Files() => folder.Files.Entries(folder.Path).Where(path => Name().IsMatch(Path.GetFileName(path)));

    [GeneratedRegex(
        @"\Asnapshot-[0-9]{8}T[0-9]{6}Z(-after-break|-before-upgrade)?\.db(\.[0-9a-f]{32}\.part)?\z", RegexOptions.CultureInvariant)]
    private static partial Regex Name();
}
