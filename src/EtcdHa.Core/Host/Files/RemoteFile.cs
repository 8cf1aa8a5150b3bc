using System.Globalization;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Files;

/// <summary>A snapshot file on the workstation or on a host. The file is transferred in chunks, because it may not fit in memory.</summary>
/// <param name="Sha256">The SHA-256 of the whole file, in lower-case hex.</param>
/// <param name="ReadAsync">Reads the requested number of bytes from the given offset. Returns fewer bytes if the file ends first.</param>
internal sealed record RemoteFile(long Length, string Sha256, Func<long, int, CancellationToken, Task<ReadOnlyMemory<byte>>> ReadAsync)
{
    private const int ChunkLength = 8 << 20;

    private static readonly TimeSpan ChunkTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan HashTime = TimeSpan.FromMinutes(10);

    /// <summary>Creates a <see cref="RemoteFile"/> that reads its chunks from a file on the workstation.</summary>
    /// <param name="file">The open file. The caller remains responsible for closing it.</param>
    public static RemoteFile Of(FileStream file, string sha256) => new(file.Length, sha256, async (offset, length, token) =>
    {
        byte[] piece = new byte[Math.Min(length, file.Length - offset)];
        int count = await RandomAccess.ReadAsync(file.SafeFileHandle, piece, offset, token);
        return piece.AsMemory(0, count);
    });

    /// <summary>
    /// Opens a file on a host for reading, and computes its SHA-256 checksum. The caller must ensure that no process still writes to the
    /// file.
    /// </summary>
    public static async Task<RemoteFile> OfAsync(HostSession session, string path, CancellationToken cancellationToken)
    {
        RemoteFile file = await WithoutChecksumAsync(session, path, cancellationToken);
        string script = $"sha256sum < {PosixShell.Quote(path)}\n";
        RemoteOutput answer = await session.RunAsync("read the member's data", script, HashTime, cancellationToken, repeatable: true);
        return answer.ThrowIfFailed().Text is { Length: > 64 } sum ? file with { Sha256 = sum[..64] } : throw answer.Answer.Unreadable();
    }

    /// <summary>
    /// Opens a file on a host so that it can be read in chunks. The file's checksum is not computed, so <see cref="Sha256"/> is empty in
    /// the result.
    /// </summary>
    public static async Task<RemoteFile> WithoutChecksumAsync(HostSession session, string path, CancellationToken cancellationToken)
    {
        string file = PosixShell.Quote(path);
        string script = $"stat -L -c %s -- {file}\n";
        RemoteOutput answer = await session.RunAsync("read the member's data", script, ChunkTimeout, cancellationToken, repeatable: true);
        return long.TryParse(answer.ThrowIfFailed().Text, NumberStyles.AllowTrailingWhite, CultureInfo.InvariantCulture, out long length)
            ? new(length, "", ReadAsync)
            : throw answer.Answer.Unreadable();

        async Task<ReadOnlyMemory<byte>> ReadAsync(long offset, int length, CancellationToken token)
        {
            string read = string.Create(CultureInfo.InvariantCulture, $"tail -c +{offset + 1} -- {file} | head -c {length}\n");
            RemoteOutput piece = await session.RunAsync("read the member's data", read, HashTime, token, repeatable: true);
            return piece.ThrowIfFailed().Output;
        }
    }

    /// <summary>Downloads the snapshot to a local file.</summary>
    /// <param name="progress">Called with the number of bytes transferred so far.</param>
    public async Task DownloadAsync(Stream file, Action<long> progress, CancellationToken cancellationToken)
    {
        for (long offset = 0; offset < Length; offset += ChunkLength)
        {
            progress(offset);
            await file.WriteAsync(await ReadAsync(offset, ChunkLength, cancellationToken), cancellationToken);
        }
    }

    /// <summary>Uploads the snapshot to a host.</summary>
    /// <param name="path">The destination path, already quoted for the shell.</param>
    /// <param name="progress">Called with the number of bytes transferred so far.</param>
    public async Task UploadAsync(HostSession session, string path, Action<long>? progress, CancellationToken cancellationToken)
    {
        for (long offset = 0; offset < Length; offset += ChunkLength)
        {
            ReadOnlyMemory<byte> piece = await ReadAsync(offset, ChunkLength, cancellationToken);

            // On the host, read the uploaded chunk with the head command. EtcdHa's shell function "input" could also read the chunk, but it
            // reads byte by byte and would slow down the upload.
            string append = string.Create(CultureInfo.InvariantCulture, $"""
                truncate -s {offset} -- {path}
                head -c {RemoteShellProtocol.EncodedLength(piece.Length)} <&3 | base64 -d >> {path}

                """).ReplaceLineEndings("\n");
            RemoteOutput answer = await session.RunAsync(
                "upload the snapshot", append, ChunkTimeout, cancellationToken, repeatable: true, piece);
            answer.ThrowIfNotWritten();
            progress?.Invoke(offset + piece.Length);
        }
    }
}
