using System.Text;

namespace EtcdHa.Core.Staging;

/// <summary>
/// Reads and writes files at paths that the operator chooses: topologies, plans, reports and configurations. These files hold no
/// secrets.
/// </summary>
internal static class WorkstationFile
{
    /// <exception cref="EtcdTopologyException"><c>TopologyFileUnreadable</c>: the file does not exist or cannot be read;
    /// <c>FileTooLarge</c>, <c>FileEncodingInvalid</c>.</exception>
    public static string Read(string path) => Find(path) ?? throw Unreadable(new FileNotFoundException("the file does not exist"), path);

    /// <summary>Writes a file atomically, unless the file already has the same content.</summary>
    /// <exception cref="EtcdStagingException"><c>FileAlreadyExists</c>: a different file exists and <paramref name="replace"/> is false;
    /// <c>TopologyFileUnwritable</c>.</exception>
    /// <exception cref="EtcdTopologyException"><c>TopologyFileUnreadable</c>: the existing file cannot be read for comparison.</exception>
    public static EtcdChange Write(string text, string path, bool replace)
    {
        string? existing = replace && !File.Exists(path) ? null : Find(path);
        if (!replace && existing is not null && existing != text)
        {
            throw new EtcdStagingException(EtcdError.FileAlreadyExists, path);
        }

        WriteAtomically(path, text);
        if (existing is null)
        {
            return EtcdChange.Created;
        }

        return existing == text ? EtcdChange.Unchanged : EtcdChange.Updated;
    }

    private static string? Find(string path)
    {
        if (Directory.Exists(path))
        {
            throw Unreadable(new IOException("it is a folder"), path);
        }

        try
        {
            return File.Exists(path) ? FileRetry.Read(path, SmallFile.ReadText) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unreadable(e, path);
        }
    }

    /// <summary>
    /// Writes a text file atomically, by writing a temporary file and renaming it. Does nothing if the file already has this text. If the
    /// path is a symbolic link, the file that it points to is written.
    /// </summary>
    /// <exception cref="EtcdStagingException"><c>TopologyFileUnwritable</c>: the file cannot be written.</exception>
    /// <remarks>
    /// A new file gets its permissions from the umask, because the text is not secret. An existing file keeps its permissions. If
    /// <paramref name="keepEncoding"/> is true, an existing file also keeps its byte order mark.
    /// </remarks>
    public static void WriteAtomically(string path, string text, bool keepEncoding = false) => Replace(
        path,
        target => HasText(target, text),
        (temporary, target) =>
        {
            File.WriteAllText(temporary, text, keepEncoding ? EncodingOf(target) : new UTF8Encoding());
            if (!OperatingSystem.IsWindows() && File.Exists(target))
            {
                File.SetUnixFileMode(temporary, File.GetUnixFileMode(target));
            }
        });

    /// <summary>Like <see cref="WriteAtomically"/>, but only the owner can read the file, also if it replaces another one.</summary>
    public static void WritePrivate(string path, byte[] content) => Replace(
        path,
        _ => false,
        (temporary, _) =>
        {
            using FileStream file = StagingFiles.CreatePrivate(temporary);
            file.Write(content);
            file.Flush(flushToDisk: true);
        });

    // No encoding needs more than four bytes for a character or for its mark, so a longer file need not be read.
    private static bool HasText(string path, string text)
        => File.Exists(path) && new FileInfo(path).Length <= 4L * (text.Length + 1) && FileRetry.Read(path, File.ReadAllText) == text;

    private static void Replace(string path, Func<string, bool> isCurrent, Action<string, string> writeTemporary)
    {
        try
        {
            var file = new FileInfo(path);
            string target = file.LinkTarget is null ? path : file.ResolveLinkTarget(returnFinalTarget: true)!.FullName;
            if (isCurrent(target))
            {
                return;
            }

            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            string temporary = $"{target}.{Guid.NewGuid():N}.tmp";
            try
            {
                writeTemporary(temporary, target);
                FileRetry.Replace(temporary, target);
            }
            finally
            {
                FileRetry.TryDelete(temporary);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EtcdStagingException(e, EtcdError.TopologyFileUnwritable, path, e.Message);
        }
    }

    private static Encoding EncodingOf(string path)
    {
        using var reader = new StreamReader(path, new UTF8Encoding(), detectEncodingFromByteOrderMarks: true);
        reader.Peek();
        return reader.CurrentEncoding;
    }

    private static EtcdTopologyException Unreadable(Exception e, string path) => new(e, EtcdError.TopologyFileUnreadable, path, e.Message);
}
