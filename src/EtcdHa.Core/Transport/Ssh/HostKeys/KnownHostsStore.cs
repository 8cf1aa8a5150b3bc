using System.Text;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.HostKeys;

/// <summary>Reads known_hosts files from disk, and appends the keys of new hosts.</summary>
internal static class KnownHostsStore
{
    /// <summary>The maximum size of a known_hosts file in bytes, enough for about 150,000 hosts.</summary>
    public const int MaximumLength = 16 << 20;

    private const string KrlMagic = "SSHKRL\n\0";
    private const UnixFileMode PrivateFile = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode PrivateFolder = PrivateFile | UnixFileMode.UserExecute;
    private const int LockAttempts = 200;
    private static readonly TimeSpan LockPause = TimeSpan.FromMilliseconds(25);

    // The error codes which mean that another process has locked a file: EAGAIN on Linux (11) and macOS (35), and ERROR_SHARING_VIOLATION
    // on Windows (32).
    private static readonly int[] TakenErrors = [11, 35, 32];

    /// <summary>
    /// Loads the files for verifying a target's host key: the revoked keys, and known_hosts unless a fingerprint is pinned.
    /// </summary>
    /// <exception cref="EtcdSshHostKeyException"><c>SshKnownHostsUnreadable</c>: a file exists but cannot be read or exceeds 16 MiB. The
    /// file is not skipped, because it might revoke a key. <c>SshRevokedKeysInvalid</c>: a list of revoked keys is missing or
    /// invalid.</exception>
    public static KnownHosts Load(ResolvedSshTarget target) => new(
    [
        .. target.HostKeyPolicy == EtcdHostKeyPolicy.Pinned ? [] : target.KnownHostsFiles.Select(LoadKnown).OfType<KnownHostsFile>(),
        .. target.RevokedHostKeysFiles.Select(LoadRevoked),
    ]);

    /// <summary>
    /// Appends a host key to a known_hosts file. The method first locks and rereads the file, because another process may have added a key
    /// for the same host since the file was last read. OpenSSH's ssh client ignores the lock, so this method cannot detect a key that ssh
    /// adds at the same moment.
    /// </summary>
    /// <param name="path">The path of the known_hosts file, or of a link to it. A missing file is created with mode 0600. A missing folder
    /// is created with mode 0700.</param>
    /// <returns>The verdict Trusted if the key is now in the file. If another process has added a conflicting entry, the method instead
    /// returns the verdict from checking the key against that entry.</returns>
    /// <exception cref="EtcdSshHostKeyException"><c>SshKnownHostsUnwritable</c>: the key could not be recorded.</exception>
    public static HostKeyVerdict Append(string path, KnownHostsName name, SshHostKey key, bool hashed = false)
    {
        try
        {
            CreateFolder(Path.GetDirectoryName(path));
            using FileStream stream = OpenExclusive(path);
            string text = ReadText(stream, path);
            KnownHostsFile file = KnownHostsFile.Parse(path, text);
            HostKeyVerdict verdict = new KnownHosts([file]).Check(name, key);
            if (verdict.Status != HostKeyStatus.Unknown)
            {
                return verdict;
            }

            string missingEnd = text.Length > 0 && !text.EndsWith('\n') ? "\n" : "";
            string hosts = KnownHostsEntry.HostField(name, hashed);
            if (stream.CanSeek)
            {
                // Move to the end of the known_hosts file only if the file supports seeking. Some users set known_hosts to /dev/null, which
                // is not seekable.
                stream.Seek(0, SeekOrigin.End);
            }

            stream.Write(Encoding.Latin1.GetBytes($"{missingEnd}{hosts} {key}\n"));
            stream.Flush(flushToDisk: stream.CanSeek);
            int line = text.Count(c => c == '\n') + missingEnd.Length + 1;
            return new HostKeyVerdict(HostKeyStatus.Trusted, new KnownHostsEntry(path, line, KnownHostsMarker.None, hosts, key));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            throw new EtcdSshHostKeyException(e, EtcdError.SshKnownHostsUnwritable, path, e.Message) { Subject = path };
        }
    }

    private static KnownHostsFile? LoadKnown(string path)
    {
        try
        {
            // Report an error for a known_hosts file in UTF-16, which OpenSSH cannot read either. Without this error, every host would seem
            // unknown, and the user would be told to add a host key that is already in the file.
            string text = ReadFile(path);
            return text is ['\xFF', '\xFE', ..] or ['\xFE', '\xFF', ..]
                ? throw new EtcdSshHostKeyException(EtcdError.SshKnownHostsEncodingUnsupported, path) { Subject = path }
                : KnownHostsFile.Parse(path, text is ['\xEF', '\xBB', '\xBF', .. var rest] ? rest : text);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EtcdSshHostKeyException(e, EtcdError.SshKnownHostsUnreadable, path, e.Message) { Subject = path };
        }
    }

    private static KnownHostsFile LoadRevoked(string path)
    {
        try
        {
            string text = ReadFile(path);
            KnownHostsFile file = KnownHostsFile.ParseRevoked(path, text, out int badLine);
            return text.StartsWith(KrlMagic, StringComparison.Ordinal)
                ? throw Unusable(null, "the file is a key revocation list (KRL) from 'ssh-keygen -k'")
                : badLine > 0 ? throw Unusable(null, FormattableString.Invariant($"line {badLine} is not a public key"))
                : file;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unusable(e, e.Message.TrimEnd('.'));
        }

        EtcdSshHostKeyException Unusable(Exception? cause, string reason) =>
            new(cause, EtcdError.SshRevokedKeysInvalid, path, reason) { Subject = path };
    }

    private static string ReadFile(string path)
    {
        // Wait until the known_hosts file is free. It is locked, even for readers, while another connection appends a host key.
        using FileStream stream = OpenWhenFree(path, new() { Share = FileShare.ReadWrite | FileShare.Delete });
        return ReadText(stream, path);
    }

    // Reads a known_hosts file as one character per byte, as OpenSSH does. This preserves bytes that are not valid UTF-8.
    private static string ReadText(FileStream stream, string path)
    {
        using StreamReader reader = new(stream, Encoding.Latin1, false, -1, leaveOpen: true);
        return BoundedText.Read(reader, MaximumLength)
            ?? throw new IOException(FormattableString.Invariant($"'{path}' is larger than {MaximumLength >> 20} MiB."));
    }

    private static void CreateFolder(string? folder)
    {
        if (folder is not null && !Directory.Exists(folder))
        {
            _ = OperatingSystem.IsWindows() ? Directory.CreateDirectory(folder) : Directory.CreateDirectory(folder, PrivateFolder);
        }
    }

    private static FileStream OpenExclusive(string path)
    {
        FileStreamOptions options = new() { Mode = FileMode.OpenOrCreate, Access = FileAccess.ReadWrite, Share = FileShare.None };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = PrivateFile;
        }

        return OpenWhenFree(path, options);
    }

    // Opens a file, and retries while another thread or process has the file locked. Retries are needed because opening a locked file fails
    // immediately instead of waiting. The lock comes from FileShare.None, which is advisory on Unix and mandatory on Windows.
    private static FileStream OpenWhenFree(string path, FileStreamOptions options)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return new FileStream(path, options);
            }
            catch (IOException e) when (attempt < LockAttempts && TakenErrors.Contains(e.HResult & 0xFFFF))
            {
                Thread.Sleep(LockPause);
            }
        }
    }
}
