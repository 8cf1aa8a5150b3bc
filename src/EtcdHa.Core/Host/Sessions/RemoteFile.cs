using System.Globalization;
using System.Security.Cryptography;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Sessions;

/// <summary>A large file on a host, such as a snapshot. Transfers are binary, use one SSH channel, and need little memory.</summary>
/// <param name="Length">In bytes.</param>
internal sealed record RemoteFile(HostSession Session, string Path, long Length)
{
    /// <summary>
    /// Defines the shell function <c>sha256</c>, which prints the SHA-256 of its input. It prefers openssl, which uses the processor's
    /// SHA instructions. Many builds of sha256sum do not, and are several times slower.
    /// </summary>
    public const string Sha256Function = """
        sha256() { if openssl dgst -sha256 -r </dev/null >/dev/null 2>&1; then openssl dgst -sha256 -r; else sha256sum; fi | cut -c1-64; }

        """;

    private const int BufferLength = 256 << 10;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan HashTimeout = TimeSpan.FromMinutes(10);

    /// <exception cref="EtcdHostException"><c>RemoteCommandFailed</c>: the file does not exist.</exception>
    public static async Task<RemoteFile> OpenAsync(HostSession session, string path, CancellationToken cancellationToken)
    {
        string script = $"stat -L -c %s -- {PosixShell.Quote(path)}\n";
        RemoteOutput output = await session.RunAsync("read the member's data", script, IdleTimeout, cancellationToken, repeatable: true);
        return long.TryParse(output.ThrowIfFailed().Text, NumberStyles.AllowTrailingWhite, CultureInfo.InvariantCulture, out long length)
            ? new(session, path, length)
            : throw output.Answer.Unreadable();
    }

    /// <summary>
    /// Uploads a file. The host computes the checksum while it receives the data. After a dropped connection, the upload starts again.
    /// </summary>
    /// <param name="file">The local file. Its position is not used, so it can be uploaded to several hosts at once.</param>
    /// <param name="sha256">The SHA-256 of the file, in lower-case hex.</param>
    /// <param name="progress">Receives the number of bytes sent so far.</param>
    /// <exception cref="EtcdHostException"><c>HostDiskFull</c>; <c>RemoteCommandFailed</c>: the checksums differ. The host's file is
    /// deleted in both cases.</exception>
    /// <exception cref="EtcdStagingException"><c>SnapshotUnreadable</c>.</exception>
    public static async Task UploadAsync(
        HostSession session, FileStream file, string sha256, string path, Action<long> progress, CancellationToken cancellationToken)
    {
        // A pipeline hides the exit status of tee, so a failed write appends a byte to the hashed data.
        string script = Sha256Function + $$"""
            file={{PosixShell.Quote(path)}}
            rm -f -- "$file"
            [ "$({ tee -- "$file" <&3 || echo; } | sha256)" = {{PosixShell.Quote(sha256)}} ] && exit
            rm -f -- "$file"
            echo 'the uploaded file does not have the expected checksum' >&2
            exit 74

            """.ReplaceLineEndings("\n");
        byte[] buffer = new byte[BufferLength];
        long sent = 0;
        (await session.StreamAsync("upload the snapshot", IdleTimeout, Begin, cancellationToken)).ThrowIfNotWritten();

        (string, RemoteStream) Begin()
        {
            sent = 0;
            return (script, new() { Read = Read });
        }

        ReadOnlyMemory<byte> Read()
        {
            try
            {
                int count = RandomAccess.Read(file.SafeFileHandle, buffer, sent);
                sent += count;
                if (count > 0)
                {
                    progress(sent);
                }

                return buffer.AsMemory(0, count);
            }
            catch (IOException e)
            {
                throw new EtcdStagingException(e, EtcdError.SnapshotUnreadable, file.Name, e.Message);
            }
        }
    }

    /// <summary>Returns the SHA-256 in lower-case hex, computed on the host.</summary>
    public async Task<string> HashAsync(CancellationToken cancellationToken)
    {
        string script = $"{Sha256Function}sha256 < {PosixShell.Quote(Path)}\n";
        RemoteOutput output = await Session.RunAsync("read the member's data", script, HashTimeout, cancellationToken, repeatable: true);
        return output.ThrowIfFailed().Text is { Length: > 64 } sum ? sum[..64] : throw output.Answer.Unreadable();
    }

    /// <summary>Reads a small part of the file. Returns fewer bytes if the file ends first.</summary>
    public async Task<ReadOnlyMemory<byte>> ReadAsync(long offset, int length, CancellationToken cancellationToken)
    {
        string script = string.Create(CultureInfo.InvariantCulture, $"{From(offset)} | head -c {length}\n");
        return (await Session.RunAsync("read the member's data", script, HashTimeout, cancellationToken, repeatable: true))
            .ThrowIfFailed().Output;
    }

    /// <summary>
    /// Downloads the file. After a dropped connection, the download continues where it stopped. No process may write to the file meanwhile.
    /// </summary>
    /// <param name="progress">Receives the number of bytes received so far.</param>
    /// <exception cref="EtcdClusterException"><c>SnapshotCorrupt</c>: the host has computed another checksum.</exception>
    public async Task DownloadAsync(Stream target, Action<long> progress, CancellationToken cancellationToken)
    {
        long received = 0;
        using var checksum = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var data = new RemoteStream { Write = Write };
        Task<string> hash = HashAsync(cancellationToken);
        Task<RemoteOutput> copy = Session.StreamAsync(
            "download the snapshot", IdleTimeout, () => (From(received) + "\n", data), cancellationToken);
        await Task.WhenAll(copy, hash);
        (await copy).ThrowIfFailed();
        if (!Convert.ToHexString(checksum.GetCurrentHash()).Equals(await hash, StringComparison.OrdinalIgnoreCase))
        {
            throw new EtcdClusterException(
                EtcdError.SnapshotCorrupt, Session.HostName, $"the download and {Path} have different checksums");
        }

        void Write(ReadOnlyMemory<byte> bytes)
        {
            target.Write(bytes.Span);
            checksum.AppendData(bytes.Span);
            received += bytes.Length;
            progress(received);
        }
    }

    private string From(long offset) => string.Create(CultureInfo.InvariantCulture, $"tail -c +{offset + 1} -- {PosixShell.Quote(Path)}");
}
