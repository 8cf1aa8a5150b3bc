using System.Security.Cryptography;
using System.Text;

namespace EtcdHa.Core.Staging;

/// <summary>
/// Reads and writes files in a folder that holds private keys. Symbolic links are never followed, because a link could expose a key to
/// other users or redirect a write to an unrelated file. Every file is created with its final permissions under a temporary name, and is
/// then renamed atomically. Files are not synced to disk, so a file may be empty after a power loss. The next cmdlet that reads such a file
/// reports the problem.
/// </summary>
/// <param name="isIgnoredByGit">Whether to call <see cref="WriteGitIgnore"/> before any file is written.</param>
internal sealed class StagingFiles(string root, bool isIgnoredByGit = false)
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode Readable = Private | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
    private const UnixFileMode PrivateFolder = Private | UnixFileMode.UserExecute;
    private const UnixFileMode NotOwner = (UnixFileMode)0x3F;

    /// <summary>
    /// One cmdlet may read the journal while another writes to it. Windows allows this only if the reader shares write access.
    /// </summary>
    public const FileShare Shared = FileShare.ReadWrite | FileShare.Delete;

    // The wildcard after "key" covers the temporary file of an interrupted write.
    private static readonly string[] SecretNames = ["/pki/etcd/*.key*", "/*/pki/**/*.key*", GitIgnore.SafetySnapshotNames];

    // The first of several parallel writes decides whether the folder was empty.
    private static readonly Lock GitIgnoreLock = new();

    public string GitIgnorePath => Path.Combine(root, GitIgnore.FileName);

    /// <summary>Hides a new folder from git. In a folder that has other files, hides only the keys and the snapshots.</summary>
    public void WriteGitIgnore() => Guard(root, () =>
    {
        lock (GitIgnoreLock)
        {
            CreateFolder(root);
            bool isNew = Directory.EnumerateFileSystemEntries(root)
                .All(entry => Path.GetFileName(entry) is StagingLock.FileName or WorkstationJournal.FileName);
            GitIgnore.Add(root, isNew ? [GitIgnore.Everything] : SecretNames);
            return true;
        }
    });

    /// <summary>Deletes the .gitignore only if EtcdHa wrote it, and it hides nothing anymore. Returns the deleted paths.</summary>
    public IReadOnlyList<string> DeleteGitIgnore()
    {
        bool isAlone = Entries(root).All(entry => Path.GetFileName(entry) is GitIgnore.FileName or StagingLock.FileName);
        return isAlone && ReadText(GitIgnorePath) == $"{GitIgnore.Header}{GitIgnore.Everything}\n" ? Delete(GitIgnorePath) : [];
    }

    /// <summary>Returns a file's bytes; null if the file does not exist.</summary>
    public byte[]? Read(string path) => Guard(path, () =>
    {
        if (!FileExists(path))
        {
            return null;
        }

        using FileStream file = new(path, FileMode.Open, FileAccess.Read, Shared, bufferSize: 0);
        byte[] content = new byte[file.Length];
        file.ReadExactly(content);
        return content;
    });

    /// <summary>Returns a file's text; null if the file does not exist.</summary>
    public string? ReadText(string path) => Read(path) is { } bytes ? Encoding.UTF8.GetString(bytes) : null;

    /// <summary>Reads a file that the operator may have saved in an editor; null if the file does not exist.</summary>
    /// <inheritdoc cref="SmallFile.ReadText" path="/exception"/>
    public string? ReadEditable(string path) => Guard(path, () => FileExists(path) ? SmallFile.ReadText(path) : null);

    public bool Exists(string path) => Guard(path, () => FileExists(path));

    /// <summary>Writes non-secret text as UTF-8 without BOM.</summary>
    public EtcdChange WriteText(string path, string text, bool replace = true)
        => Write(path, Encoding.UTF8.GetBytes(text), secret: false, replace);

    /// <summary>Writes a file, unless the file already has the given content.</summary>
    /// <param name="secret">True to create the file with mode 0600, false for mode 0644. The umask applies to both modes.</param>
    /// <param name="replace">Whether to overwrite an existing file with different content. If false, such a file causes an error.</param>
    public EtcdChange Write(string path, ReadOnlySpan<byte> content, bool secret, bool replace)
    {
        byte[]? existing = Read(path);
        bool isSame = existing is not null && content.SequenceEqual(existing);
        if (secret)
        {
            CryptographicOperations.ZeroMemory(existing);
        }

        if (isSame)
        {
            return EtcdChange.Unchanged;
        }

        if (existing is not null && !replace)
        {
            throw new EtcdStagingException(EtcdError.StagingWriteConflict, path);
        }

        if (isIgnoredByGit)
        {
            WriteGitIgnore();
        }

        WriteAtomically(path, content, secret, replace);
        return existing is null ? EtcdChange.Created : EtcdChange.Updated;
    }

    /// <summary>Removes all group and other permissions from a key file.</summary>
    public void Protect(string path) => Guard(path, () =>
    {
        if (!FileExists(path))
        {
            return false;
        }

        if (OperatingSystem.IsWindows())
        {
            WindowsAccess.Protect(path);
        }
        else if ((File.GetUnixFileMode(path) & NotOwner) != 0)
        {
            File.SetUnixFileMode(path, Private);
        }

        return true;
    });

    /// <summary>Deletes a file and the temporary files from interrupted writes of that file. Returns the deleted paths.</summary>
    public IReadOnlyList<string> Delete(string path) => Guard<IReadOnlyList<string>>(path, () =>
    {
        string folder = Path.GetDirectoryName(path)!;
        CheckFolders(folder);
        if (!Directory.Exists(folder))
        {
            return [];
        }

        var withHidden = new EnumerationOptions { AttributesToSkip = 0 };
        List<string> deleted = [.. Directory.EnumerateFiles(folder, TemporaryPattern(path), withHidden)];
        if (IsFile(path))
        {
            deleted.Add(path);
        }

        foreach (string file in deleted)
        {
            FileRetry.Delete(file);
        }

        return deleted;
    });

    /// <summary>Moves a file or a subfolder into another folder, which is created for its owner only.</summary>
    public void MoveInto(string path, string folder) => Guard(path, () =>
    {
        CheckFolders(Path.GetDirectoryName(path)!);
        new StagingFiles(folder).WriteGitIgnore();
        Directory.Move(path, Path.Combine(folder, Path.GetFileName(path)));
        return true;
    });

    /// <summary>Lists the direct subfolders of a folder, excluding links. The list is empty if the folder does not exist.</summary>
    public IReadOnlyList<string> Folders(string path) => Guard<IReadOnlyList<string>>(path, () =>
    {
        CheckFolders(path);
        return Directory.Exists(path)
            ? [.. Directory.EnumerateDirectories(path).Where(d => new DirectoryInfo(d).LinkTarget is null).Order(StringComparer.Ordinal)]
            : [];
    });

    /// <summary>Lists the files and folders directly in a folder. The list is empty if the folder does not exist.</summary>
    public IReadOnlyList<string> Entries(string path) => Guard<IReadOnlyList<string>>(path, () =>
    {
        CheckFolders(path);
        return Directory.Exists(path) ? [.. Directory.EnumerateFileSystemEntries(path).Order(StringComparer.Ordinal)] : [];
    });

    /// <summary>Deletes a folder if it exists and is empty.</summary>
    public bool DeleteEmptyFolder(string path) => Guard(path, () =>
    {
        CheckFolders(path);
        if (!Directory.Exists(path) || Directory.EnumerateFileSystemEntries(path).Any())
        {
            return false;
        }

        FileRetry.DeleteFolder(path, recursive: false);
        return true;
    });

    /// <summary>
    /// Opens a file that is modified in place, such as a journal or a lock file. A missing file is created for its owner only.
    /// </summary>
    /// <exception cref="IOException">Another process has locked the file. All other failures throw
    /// <see cref="EtcdStagingException"/>.</exception>
    public FileStream Open(string path, FileShare share, FileOptions how = FileOptions.None)
    {
        Exists(path);
        try
        {
            CreateFolder(Path.GetDirectoryName(path)!);
            return Open(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, share, Private, how);
        }
        catch (Exception e) when (e is UnauthorizedAccessException or IOException && !IsInUse(e))
        {
            throw Failed(path, e);
        }
    }

    /// <summary>Creates a file that only its owner can read, and opens the file for writing.</summary>
    public static FileStream CreatePrivate(string path) => OperatingSystem.IsWindows()
        ? WindowsAccess.CreateFile(path)
        : Open(path, FileMode.CreateNew, FileAccess.Write, FileShare.None, Private);

    /// <summary>Opens or creates a file that is no secret, and locks it.</summary>
    public static FileStream OpenToEdit(string path) => Open(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, Readable);

    /// <summary>Creates a folder that only its owner can open. Missing parent folders get the default permissions.</summary>
    public static void CreatePrivateFolder(string folder)
    {
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(Path.GetDirectoryName(folder)!);
            WindowsAccess.CreateFolder(folder);
            return;
        }

        Directory.CreateDirectory(folder, PrivateFolder);
    }

    /// <summary>The error is ERROR_SHARING_VIOLATION or ERROR_LOCK_VIOLATION on Windows, and EWOULDBLOCK on other systems.</summary>
    public static bool IsInUse(Exception e)
    {
        if (e is not IOException)
        {
            return false;
        }

        if (OperatingSystem.IsWindows())
        {
            return (e.HResult & 0xFFFF) is 32 or 33;
        }

        return e.HResult == (OperatingSystem.IsLinux() ? 11 : 35);
    }

    private void WriteAtomically(string path, ReadOnlySpan<byte> content, bool secret, bool overwrite)
    {
        string folder = Path.GetDirectoryName(path)!;
        string temporary = Path.Combine(
            folder, TemporaryPattern(path).Replace("*", Convert.ToHexString(RandomNumberGenerator.GetBytes(8)), StringComparison.Ordinal));
        try
        {
            CreateFolder(folder);
            using (FileStream stream = secret
                ? CreatePrivate(temporary)
                : Open(temporary, FileMode.CreateNew, FileAccess.Write, FileShare.None, Readable))
            {
                stream.Write(content);
            }

            if (overwrite || !HardLink.TryCreate(temporary, path))
            {
                FileRetry.Move(temporary, path, overwrite);
            }
        }
        catch (IOException) when (!overwrite && File.Exists(path))
        {
            throw new EtcdStagingException(EtcdError.StagingWriteConflict, path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Failed(path, e);
        }
        finally
        {
            FileRetry.TryDelete(temporary);
        }
    }

    // Opens the file without buffering, because a buffer could keep a copy of a private key in memory.
    private static FileStream Open(
        string path, FileMode how, FileAccess access, FileShare share, UnixFileMode mode, FileOptions options = FileOptions.None)
    {
        FileStreamOptions all = new() { Mode = how, Access = access, Share = share, Options = options, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            all.UnixCreateMode = mode;
        }

        return new FileStream(path, all);
    }

    private void CreateFolder(string folder)
    {
        if (Directory.Exists(folder))
        {
            return;
        }

        // Create each missing folder separately, because .NET applies the permissions only to the last folder of a nested path.
        string parent = Path.GetDirectoryName(folder)!;
        if (folder != root)
        {
            CreateFolder(parent);
        }

        CreatePrivateFolder(folder);
    }

    // Throws if the root, or an existing folder below it on the path, is a symbolic link or a file.
    private void CheckFolders(string last)
    {
        string folder = root;
        CheckFolder(folder);
        CheckOthersCannotWrite();
        foreach (string part in Path.GetRelativePath(root, last).Split(Path.DirectorySeparatorChar).Where(p => p != "."))
        {
            folder = Path.Combine(folder, part);
            CheckFolder(folder);
        }
    }

    private void CheckOthersCannotWrite()
    {
        if (OperatingSystem.IsWindows() || !Directory.Exists(root))
        {
            return;
        }

        UnixFileMode mode = File.GetUnixFileMode(root);
        if (mode.HasFlag(UnixFileMode.OtherWrite))
        {
            throw new EtcdStagingException(EtcdError.StagingFolderWorldWritable, root);
        }

        if (!OperatingSystem.IsLinux() || FolderOwner.Of(root) is not var (user, group))
        {
            return;
        }

        if (!FolderOwner.IsOwnUser(user))
        {
            throw new EtcdStagingException(EtcdError.StagingFolderOwnerMismatch, root, user);
        }

        if (mode.HasFlag(UnixFileMode.GroupWrite) && !FolderOwner.IsOwnGroup(group))
        {
            throw new EtcdStagingException(EtcdError.StagingFolderGroupWritable, root, group);
        }
    }

    private static void CheckFolder(string folder)
    {
        if (IsFolder(folder) == false)
        {
            throw new EtcdStagingException(EtcdError.StagingPathIsFile, folder);
        }
    }

    private bool FileExists(string path)
    {
        CheckFolders(Path.GetDirectoryName(path)!);
        return IsFile(path);
    }

    private static bool IsFile(string path) => IsFolder(path) switch
    {
        true => throw new EtcdStagingException(EtcdError.StagingPathIsFolder, path),
        false => true,
        null => false,
    };

    // Null if the path does not exist. This runs for every parent of every file, so it makes only one file system call.
    private static bool? IsFolder(string path)
    {
        FileInfo info = new(path);
        FileAttributes found = info.Attributes;
        if ((int)found == -1)
        {
            return null;
        }

        if (found.HasFlag(FileAttributes.ReparsePoint) && info.LinkTarget is not null)
        {
            throw new EtcdStagingException(EtcdError.StagingPathIsLink, path);
        }

        return found.HasFlag(FileAttributes.Directory);
    }

    private static string TemporaryPattern(string path) => $".{Path.GetFileName(path)}.*.tmp";

    private static T Guard<T>(string path, Func<T> action)
    {
        try
        {
            return action();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Failed(path, e);
        }
    }

    private static EtcdStagingException Failed(string path, Exception e)
        => new(e, e is UnauthorizedAccessException ? EtcdError.StagingAccessDenied : EtcdError.StagingAccessFailed, path, e.Message)
        {
            Subject = path,
        };
}
