using System.Globalization;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>
/// A database on a host as a stream. The host follows the tree itself, and sends the usual pages with the file's length. That saves a round
/// trip for each level, during which a running etcd would also reuse the pages. A read of any other part blocks until the host has sent it.
/// </summary>
internal sealed class DatabasePages(RemoteFile file, List<DatabasePages.Part> parts, CancellationToken cancellationToken) : Stream
{
    // Large enough for the first read to include both bbolt meta pages, whatever the page size.
    private const int ChunkLength = 128 << 10;

    // The host decides how many pages its database claims to need. A real one needs about ten parts.
    private const int MaxParts = 64;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    public override bool CanRead => true;
    public override bool CanSeek => true;
    public override bool CanWrite => false;
    public override long Length => file.Length;
    public override long Position { get; set; }

    /// <summary>Opens databases in one round trip.</summary>
    /// <returns>A stream for each path; null if the file is missing.</returns>
    public static async Task<DatabasePages?[]> OpenAsync(
        HostSession session, IReadOnlyList<string> paths, CancellationToken cancellationToken)
    {
        // The pages may hold secrets, so this is no HostQuery, whose output errors quote.
        string script = ShellScript.Load("database-pages.sh")
            + string.Concat(paths.Select((path, i) => $"database_pages {i} {PosixShell.Quote(path)}\n"));
        RemoteOutput output = await session.RunAsync("read the member's data", script, Timeout, cancellationToken, repeatable: true);
        RemoteAnswer answer = output.ThrowIfFailed().Answer;
        return [.. paths.Select(Open)];

        DatabasePages? Open(string path, int index)
        {
            if (!long.TryParse(answer.Value($"database-length|{index}"), NumberStyles.None, CultureInfo.InvariantCulture, out long length))
            {
                return null;
            }

            IEnumerable<Part> sent = answer.Rows($"database-part|{index}", 2).Take(MaxParts).Select(Part.Parse).OfType<Part>();
            return new(new(session, path, length), [.. sent], cancellationToken);
        }
    }

    /// <exception cref="IOException">The host has not sent the bytes, or too many parts were read.</exception>
    public override int Read(byte[] buffer, int offset, int count)
    {
        if (count == 0 || Position >= Length)
        {
            return 0;
        }

        Part part = parts.Find(known => known.Contains(Position)) ?? Request();
        ReadOnlySpan<byte> rest = part.Bytes.Span[(int)(Position - part.Start)..];
        count = Math.Min(count, rest.Length);
        rest[..count].CopyTo(buffer.AsSpan(offset));
        Position += count;
        return count;
    }

    public override long Seek(long offset, SeekOrigin origin)
        => Position = offset + origin switch { SeekOrigin.Current => Position, SeekOrigin.End => Length, _ => 0 };

    public override void Flush() => throw new NotSupportedException();
    public override void SetLength(long value) => throw new NotSupportedException();
    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    private Part Request()
    {
        if (parts.Count >= MaxParts)
        {
            throw new IOException("the database needs too many reads");
        }

        long start = Position - (Position % ChunkLength);
        int length = (int)Math.Min(ChunkLength, Length - start);
        ReadOnlyMemory<byte> bytes = file.ReadAsync(start, length, cancellationToken).GetAwaiter().GetResult();

        // A read error on the host only shortens the answer, and must not be taken for a truncated database.
        if (bytes.Length != length)
        {
            throw new IOException("the host has not sent the requested part of the file");
        }

        parts.Add(new(start, bytes));
        return parts[^1];
    }

    /// <param name="Start">The offset in the file.</param>
    internal sealed record Part(long Start, ReadOnlyMemory<byte> Bytes)
    {
        /// <summary>Returns null unless the row is an offset and hex digits.</summary>
        public static Part? Parse(string[] row)
        {
            bool isHex = row[1].Length % 2 == 0 && row[1].All(char.IsAsciiHexDigit);
            return isHex && long.TryParse(row[0], NumberStyles.None, CultureInfo.InvariantCulture, out long start)
                ? new(start, Convert.FromHexString(row[1]))
                : null;
        }

        public bool Contains(long position) => position >= Start && position - Start < Bytes.Length;
    }
}
