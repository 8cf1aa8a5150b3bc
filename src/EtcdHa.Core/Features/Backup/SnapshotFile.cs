using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Backup;

/// <summary>Opens and writes snapshot files. A file is written atomically, only the owner can read it, and git ignores it.</summary>
internal static class SnapshotFile
{
    /// <summary>Opens a file that may come from the backup storage. A pipe or a device, which would never end, is read as empty.</summary>
    public static FileStream OpenRead(string path)
        => new FileInfo(path) is { Exists: true, Length: 0 } ? OpenSnapshot.CreateTemporary(Path.GetTempPath()) : File.OpenRead(path);

    /// <summary>Writes a snapshot to a temporary file, checks that file, and then renames it to its final path.</summary>
    /// <param name="path">The output file. The file must not exist, and its folder must exist.</param>
    /// <param name="check">Receives the path of the temporary file, and throws if the file must be discarded.</param>
    /// <exception cref="EtcdStagingException"><c>SnapshotUnwritable</c>, <c>SnapshotRenameFailed</c>.</exception>
    public static async Task WriteAsync(string path, Func<Stream, Task> write, Func<string, Task> check, bool createsFolder = false)
    {
        string part = $"{path}.{Guid.NewGuid():N}.part";
        try
        {
            if (File.Exists(path))
            {
                throw new IOException("the file already exists");
            }

            if (createsFolder)
            {
                Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            }

            GitIgnore.AddFile(part);
            await WriteOrDeleteAsync(part, write, check);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EtcdStagingException(e, EtcdError.SnapshotUnwritable, path, e.Message) { Subject = path };
        }

        try
        {
            Move(part, path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw NotRenamed(part, path, e);
        }
    }

    /// <summary>Gives a complete snapshot its final path.</summary>
    public static void Move(string temporary, string target)
    {
        GitIgnore.AddFile(target);
        FileRetry.Move(temporary, target);
    }

    /// <summary>The error for a complete snapshot that could not be moved to its final path. Its Subject is the temporary path.</summary>
    public static EtcdStagingException NotRenamed(string temporary, string target, Exception cause)
        => new(cause, EtcdError.SnapshotRenameFailed, temporary, target, cause.Message.TrimEnd('.'));

    private static async Task WriteOrDeleteAsync(string part, Func<Stream, Task> write, Func<string, Task> check)
    {
        try
        {
            await using (FileStream file = StagingFiles.CreatePrivate(part))
            {
                await write(file);
                file.Flush(flushToDisk: true);
            }

            await check(part);
        }
        catch
        {
            FileRetry.TryDelete(part);
            throw;
        }
    }
}
