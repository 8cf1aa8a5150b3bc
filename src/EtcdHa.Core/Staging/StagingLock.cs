using EtcdHa.Core.Host.Locks;

namespace EtcdHa.Core.Staging;

/// <summary>
/// The lock of a staging folder: a file that one process holds open. The operating system releases the lock when the process exits for any
/// reason, so the lock needs no expiry. The folder's journal names the holder. The file is deleted on release; only a killed process leaves
/// the file behind.
/// </summary>
internal sealed class StagingLock : IDisposable
{
    public const string FileName = "run.lock";

    private readonly FileStream _file;

    private StagingLock(FileStream file) => _file = file;

    /// <summary>Whether the lock blocks other runs. False on file systems without file locks, such as many network shares.</summary>
    public bool IsExclusive => !CanOpen(_file.Name);

    /// <exception cref="EtcdLockException"><c>StagingLocked</c>: another process holds the lock.</exception>
    /// <exception cref="EtcdStagingException">The lock file cannot be created or opened.</exception>
    public static StagingLock Take(string stagingPath)
    {
        if (TryTake(stagingPath) is { } taken)
        {
            return taken;
        }

        EtcdRunJournal? holder = WorkstationJournal.Read(stagingPath).FirstOrDefault(r => r.State == EtcdRunState.Running);
        string who = holder is null ? "another process" : RunText.Describe(holder);
        throw new EtcdLockException(EtcdError.StagingLocked, stagingPath, who) { Subject = stagingPath, Holder = holder };
    }

    /// <returns>The lock; null when another process holds it.</returns>
    /// <exception cref="EtcdStagingException">The lock file cannot be created or opened.</exception>
    public static StagingLock? TryTake(string stagingPath)
    {
        try
        {
            // With DeleteOnClose, .NET deletes the file before it releases the lock, and reopens a file that was deleted before the lock
            // was acquired. So no process can hold a lock on a deleted file.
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

    /// <summary>Deletes a folder that was created only for the lock, if the folder is empty.</summary>
    public static void RemoveFolder(string stagingPath)
    {
        try
        {
            Directory.Delete(stagingPath);
        }
        catch (IOException)
        {
            // Another process has started to use the folder.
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
