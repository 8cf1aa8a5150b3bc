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

    /// <summary>
    /// Renames the source file to the target path, replacing any existing target file. On Windows, the renamed file may get the permissions
    /// of the file that it replaced, so do not use this method for secrets.
    /// </summary>
    public static void Replace(string source, string target) => Run(() =>
    {
        try
        {
            File.Move(source, target, overwrite: true);
        }
        catch (UnauthorizedAccessException) when (OperatingSystem.IsWindows() && File.Exists(target))
        {
            // Windows refused to rename over the target file, so fall back to File.Replace. File.Replace works even while a reader has the
            // target open with FileShare.Delete. Give it a backup file name, because a failed File.Replace without a backup could lose the
            // target file's old content.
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
            // Ignore the error: a leftover temporary file must not make the operation fail.
        }
    }

    public static string ReadAllText(string path)
    {
        string text = "";
        Run(() => text = File.ReadAllText(path), StagingFiles.IsHeld, Thread.Sleep);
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
    /// Checks whether an exception on Windows indicates that another process has the file open. Windows reports this as
    /// ERROR_ACCESS_DENIED, ERROR_SHARING_VIOLATION, ERROR_LOCK_VIOLATION or ERROR_DIR_NOT_EMPTY. The ReplaceFile API also uses the error
    /// codes 1175 to 1177.
    /// </summary>
    internal static bool IsInUseOnWindows(Exception e)
        => e is UnauthorizedAccessException || (e is IOException && (e.HResult & 0xFFFF) is 5 or 32 or 33 or 145 or 1175 or 1176 or 1177);

    private static void Run(Action operation) => Run(operation, e => OperatingSystem.IsWindows() && IsInUseOnWindows(e), Thread.Sleep);
}
