namespace EtcdHa.Core.Staging;

/// <summary>File operations that wait up to five seconds for a file that another process has open. On Windows, a virus scanner, a
/// sync client or a metrics collector blocks renaming and deleting for as long as it reads the file.</summary>
internal static class FileRetry
{
    internal const int Attempts = 51;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Renames a file. The file keeps its own permissions.</summary>
    public static void Move(string source, string target, bool overwrite = false) => Run(() => File.Move(source, target, overwrite));

    /// <summary>Renames a file over another one. On Windows, the result may have the permissions of the old file, so do not use this
    /// method for secrets.</summary>
    public static void Replace(string source, string target) => Run(() =>
    {
        try
        {
            File.Move(source, target, overwrite: true);
        }
        catch (UnauthorizedAccessException) when (OperatingSystem.IsWindows() && File.Exists(target))
        {
            // Unlike File.Move, this works while readers allow deletion. Without a backup name, a failure could lose the old file.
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
            // The file stays.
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

    /// <summary>Windows reports an open file as ERROR_ACCESS_DENIED, ERROR_SHARING_VIOLATION, ERROR_LOCK_VIOLATION, ERROR_DIR_NOT_EMPTY
    /// or one of the three errors of ReplaceFile.</summary>
    internal static bool IsInUseOnWindows(Exception e)
        => e is UnauthorizedAccessException || (e is IOException && (e.HResult & 0xFFFF) is 5 or 32 or 33 or 145 or 1175 or 1176 or 1177);

    private static void Run(Action operation) => Run(operation, e => OperatingSystem.IsWindows() && IsInUseOnWindows(e), Thread.Sleep);
}
