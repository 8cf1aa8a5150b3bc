namespace EtcdHa.Core.Staging;

/// <summary>
/// File operations that are retried for up to five seconds if another process has the file open. On Windows, a file cannot be renamed or
/// deleted while a virus scanner, a sync client or a metrics collector is reading it.
/// </summary>
internal static class FileRetry
{
    internal const int Attempts = 51;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Renames a file. The file keeps its own permissions.</summary>
    public static void Move(string source, string target, bool overwrite = false) => Run(() => File.Move(source, target, overwrite));

    /// <summary>On Windows, the file may get the permissions of the file that it replaces, so do not use this for secrets.</summary>
    public static void Replace(string source, string target) => Run(() =>
    {
        try
        {
            File.Move(source, target, overwrite: true);
        }
        catch (UnauthorizedAccessException) when (OperatingSystem.IsWindows() && File.Exists(target))
        {
            // File.Replace works even while a reader has the target open with FileShare.Delete. Without a backup name, a failure could lose
            // the old content.
            string old = source + ".old.tmp";
            File.Replace(source, target, old, ignoreMetadataErrors: true);
            TryDelete(old);
        }
    });

    public static void MoveFolder(string source, string target) => Run(() => Directory.Move(source, target));

    public static void Delete(string path) => Run(() => File.Delete(path));

    public static void DeleteFolder(string path, bool recursive) => Run(() => Directory.Delete(path, recursive));

    /// <summary>Deletes a temporary file. A failure is ignored, so that it does not hide the result of the operation.</summary>
    public static void TryDelete(string path)
    {
        try
        {
            Delete(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A leftover temporary file is harmless.
        }
    }

    public static string Read(string path, Func<string, string> read)
    {
        string text = "";
        Run(() => text = read(path), StagingFiles.IsInUse, Thread.Sleep);
        return text;
    }

    internal static void Run(Action operation, Func<Exception, bool> isInUse, Action<TimeSpan> sleep)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                operation();
                return;
            }
            catch (Exception e) when (attempt < Attempts && isInUse(e))
            {
                sleep(Pause);
            }
        }
    }

    /// <summary>
    /// The codes are ERROR_ACCESS_DENIED, ERROR_SHARING_VIOLATION, ERROR_LOCK_VIOLATION, ERROR_DIR_NOT_EMPTY, and 1175 to 1177 from
    /// ReplaceFile.
    /// </summary>
    internal static bool IsInUseOnWindows(Exception e)
        => e is UnauthorizedAccessException || (e is IOException && (e.HResult & 0xFFFF) is 5 or 32 or 33 or 145 or 1175 or 1176 or 1177);

    private static void Run(Action operation) => Run(operation, e => OperatingSystem.IsWindows() && IsInUseOnWindows(e), Thread.Sleep);
}
