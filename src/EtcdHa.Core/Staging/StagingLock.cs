using EtcdHa.Core.Host.Locks;

namespace EtcdHa.Core.Staging;

/// <summary>The lock of a staging folder: a file that one process holds open. The system gives it back when the process ends, however it
/// ends, so it never has to expire. Who holds it stands in the folder's journal. The file goes with the lock; only a process that was
/// killed leaves it.</summary>
internal sealed class StagingLock : IDisposable
{
    public const string FileName = "run.lock";

    private readonly FileStream _file;

    private StagingLock(FileStream file) => _file = file;

    /// <summary>False where the file system knows no locks, as many network shares: another run is not noticed then.</summary>
    public bool IsExclusive => !CanOpen(_file.Name);

    /// <exception cref="EtcdLockException"><c>StagingLocked</c>: another process holds it.</exception>
    /// <exception cref="EtcdStagingException">The file system does not allow it.</exception>
    public static StagingLock Take(string stagingPath)
    {
        if (TryTake(stagingPath) is { } taken)
        {
            return taken;
        }

        EtcdRunJournal? holder = WorkstationJournal.Read(stagingPath).FirstOrDefault(r => r.State == EtcdRunState.Running);
        string who = holder is null ? "another process" : RunText.Who(holder);
        throw new EtcdLockException(EtcdError.StagingLocked, stagingPath, who) { Subject = stagingPath, Holder = holder };
    }

    /// <returns>The lock; null when another process holds it.</returns>
    /// <exception cref="EtcdStagingException">The file system does not allow it.</exception>
    public static StagingLock? TryTake(string stagingPath)
    {
        try
        {
            // With this option .NET deletes the file before it gives the lock back, and opens it anew when it was deleted before it had the
            // lock: nobody holds a lock on a file that is no longer there.
            string path = Path.Combine(stagingPath, FileName);
            return new StagingLock(new StagingFiles(stagingPath).Open(path, FileShare.None, FileOptions.DeleteOnClose));
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>Whether a process holds the lock of a staging folder. Writes nothing.</summary>
    public static bool IsHeld(string stagingPath)
    {
        string path = Path.Combine(stagingPath, FileName);
        return File.Exists(path) && !CanOpen(path);
    }

    /// <summary>Takes away a folder that was made for the lock alone, when it holds nothing else.</summary>
    public static void RemoveFolder(string stagingPath)
    {
        try
        {
            Directory.Delete(stagingPath);
        }
        catch (IOException)
        {
            // Somebody else uses it by now.
        }
    }

    public void Dispose() => _file.Dispose();

    private static bool CanOpen(string path)
    {
        try
        {
            using FileStream file = new(path, FileMode.Open, FileAccess.Read, StagingFiles.Shared);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return !StagingFiles.IsHeld(e);
        }
    }
}
