using System.Text;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.HostKeys;

/// <summary>Reads known_hosts files from disk, and appends the keys of new hosts.</summary>
internal static class KnownHostsStore
{
    /// <summary>In bytes; enough for about 150,000 hosts.</summary>
    public const int MaximumLength = 16 << 20;

    private const string KrlMagic = "SSHKRL\n\0";
    private const UnixFileMode PrivateFile = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode PrivateFolder = PrivateFile | UnixFileMode.UserExecute;
    private const int LockAttempts = 200;
    private static readonly TimeSpan LockPause = TimeSpan.FromMilliseconds(25);

    // Another process has locked the file: EAGAIN on Linux (11) and macOS (35), and ERROR_SHARING_VIOLATION on Windows (32).
    private static readonly int[] TakenErrors = [11, 35, 32];

    /// <summary>
    /// Loads the files for verifying a target's host key: the revoked keys, and known_hosts unless a fingerprint is pinned.
    /// </summary>
    /// <exception cref="EtcdSshHostKeyException"><c>SshKnownHostsUnreadable</c>: a file exists but cannot be read or exceeds 16 MiB. The
    /// file is not skipped, because it might revoke a key. <c>SshRevokedKeysInvalid</c>: a list of revoked keys is missing or
    /// invalid.</exception>
    /// <exception cref="EtcdSshConfigException">The KnownHostsCommand has failed.</exception>
    public static KnownHosts Load(ResolvedSshTarget target, CancellationToken cancellationToken)
    {
        KnownHostsCommand? command = target.KnownHostsCommand is null ? null : new(target, cancellationToken);

        // Run the command now, so that its failure leaves no connection open.
        command?.EntriesOf(target.KnownHostsName.Text, null, null);
        return new KnownHosts(
        [
            .. target.HostKeyPolicy == EtcdHostKeyPolicy.Pinned ? [] : target.KnownHostsFiles.Select(LoadKnown).OfType<KnownHostsFile>(),
            .. target.RevokedHostKeysFiles.Select(LoadRevoked),
        ])
        {
            Command = command,
        };
    }

    /// <summary>
    /// Locks and rereads the file before appending, because another process may have added a key for the same host. ssh ignores the lock,
    /// so a key that it adds at the same moment is not detected.
    /// </summary>
    /// <param name="path">May be a link. A missing file is created with mode 0600, and a missing folder with 0700.</param>
    /// <returns>Trusted if the key is now in the file; otherwise the verdict of the conflicting entry that another process added.</returns>
    /// <exception cref="EtcdSshHostKeyException"><c>SshKnownHostsUnwritable</c>.</exception>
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
                // Some users set known_hosts to /dev/null, which is not seekable.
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
            // OpenSSH cannot read UTF-16 either. Without this check, the error would advise adding a key that is already in the file.
            string text = ReadFile(path);
            if (text is ['\xFF', '\xFE', ..] or ['\xFE', '\xFF', ..])
            {
                throw new EtcdSshHostKeyException(EtcdError.SshKnownHostsEncodingUnsupported, path) { Subject = path };
            }

            return KnownHostsFile.Parse(path, text is ['\xEF', '\xBB', '\xBF', .. var rest] ? rest : text);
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
            if (text.StartsWith(KrlMagic, StringComparison.Ordinal))
            {
                throw Unusable(null, "the file is a key revocation list (KRL) from 'ssh-keygen -k'");
            }

            if (badLine > 0)
            {
                throw Unusable(null, FormattableString.Invariant($"line {badLine} is not a public key"));
            }

            return file;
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
        // The file is locked, even for readers, while another connection appends a key.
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
        if (folder is null || Directory.Exists(folder))
        {
            return;
        }

        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(folder);
        }
        else
        {
            Directory.CreateDirectory(folder, PrivateFolder);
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

    // Opening a locked file fails instead of waiting. The lock of FileShare.None is advisory on Unix and mandatory on Windows.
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
