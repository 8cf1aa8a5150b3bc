using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>Reads an etcd database in place on a host, whether or not etcd is running. Only a few pages are transferred.</summary>
internal static class HostDatabase
{
    public static string PathOf(EtcdTopology topology) => UnixPath.Join(topology.DataDirectory, "member/snap/db");

    /// <summary>Returns a query for whether the database has <see cref="ClusterUid.Key"/>. Null means that it is unreadable.</summary>
    public static HostQuery<bool?> HasUidKeyQuery(EtcdTopology topology) => new(
        $"code=0; LC_ALL=C grep -qaF {ClusterUid.Key} {PosixShell.Quote(PathOf(topology))} || code=$?; echo \"uid-key|$code\"",
        answer => answer.Value("uid-key") switch { "0" => true, "1" => false, _ => null });

    /// <summary>Reads the revision, the Raft index and the Raft term.</summary>
    /// <returns>Null if the database is missing or damaged, or if the host stopped responding.</returns>
    public static Task<DataPosition?> PositionAsync(ClusterHosts hosts, EtcdMember member, string path, CancellationToken cancellationToken)
        => ReadAsync<DataPosition?>(hosts, member, path, file => SnapshotContent.ReadPosition(file, cancellationToken), cancellationToken);

    /// <inheritdoc cref="PositionAsync" path="/returns"/>
    public static Task<StoredMembers?> MembersAsync(
        ClusterHosts hosts, EtcdMember member, string path, CancellationToken cancellationToken)
        => ReadAsync(hosts, member, path, file => SnapshotContent.ReadMembers(file, cancellationToken), cancellationToken);

    /// <summary>Reads the oldest minor version of etcd that can run the data.</summary>
    /// <inheritdoc cref="PositionAsync" path="/returns"/>
    public static async Task<int?> MinorAsync(ClusterHosts hosts, EtcdMember member, string path, CancellationToken cancellationToken)
        => EtcdImage.MinorOf(
            await ReadAsync(hosts, member, path, file => SnapshotContent.ReadVersion(file, cancellationToken), cancellationToken));

    /// <summary>Reads the size that counts toward the quota, in bytes. The file is larger, because bbolt allocates space ahead.</summary>
    /// <inheritdoc cref="PositionAsync" path="/returns"/>
    public static Task<long?> SizeAsync(ClusterHosts hosts, EtcdMember member, string path, CancellationToken cancellationToken)
        => ReadAsync<long?>(hosts, member, path, file => new BoltDatabase(file, cancellationToken).Length, cancellationToken);

    /// <summary>Reads the revision, the Raft index and the members, without verifying the file; null if it is unreadable.</summary>
    public static Task<EtcdSnapshot?> OutlineAsync(ClusterHosts hosts, EtcdMember member, string path, CancellationToken cancellationToken)
    {
        return ReadAsync(hosts, member, path, Read, cancellationToken);

        EtcdSnapshot Read(Stream file)
        {
            DataPosition position = SnapshotContent.ReadPosition(file, cancellationToken);
            return new()
            {
                Path = path,
                Length = file.Length,
                Sha256 = "",
                Revision = position.Revision,
                ConsistentIndex = position.Index,
                Members = SnapshotContent.ReadMembers(file, cancellationToken).Current,
            };
        }
    }

    /// <summary>Returns the damage in the few pages that hold the revision; null if they are valid, or could not be read.</summary>
    public static Task<string?> DamageAsync(RemoteFile database, CancellationToken cancellationToken)
    {
        return ReadAsync(() => Task.FromResult(database), Read, cancellationToken);

        string? Read(Stream file)
        {
            try
            {
                _ = SnapshotContent.ReadPosition(file, cancellationToken);
                return null;
            }
            catch (SnapshotDamageException e)
            {
                return e.Message;
            }
        }
    }

    private static Task<T?> ReadAsync<T>(
        ClusterHosts hosts, EtcdMember member, string path, Func<Stream, T> read, CancellationToken cancellationToken)
    {
        return ReadAsync(OpenAsync, read, cancellationToken);

        async Task<RemoteFile> OpenAsync()
            => await RemoteFile.OpenAsync(await hosts.OpenAsync(member, cancellationToken), path, cancellationToken);
    }

    private static async Task<T?> ReadAsync<T>(Func<Task<RemoteFile>> open, Func<Stream, T> read, CancellationToken cancellationToken)
    {
        try
        {
            await using var file = new Pages(await open(), cancellationToken);

            // A dedicated thread, because each read blocks until the host has sent the data.
            return await Task.Factory.StartNew(() => read(file), cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
        catch (Exception e) when (e is EtcdHaException or SnapshotDamageException or IOException)
        {
            return default;
        }
    }

    private sealed class Pages(RemoteFile file, CancellationToken cancellationToken) : Stream
    {
        // Large enough for the first read to include both bbolt meta pages, whatever the page size.
        private const int ChunkLength = 128 << 10;

        private (long Start, ReadOnlyMemory<byte> Bytes) _piece = (-1, default);

        public override bool CanRead => true;
        public override bool CanSeek => true;
        public override bool CanWrite => false;
        public override long Length => file.Length;
        public override long Position { get; set; }

        public override int Read(byte[] buffer, int offset, int count)
        {
            int skipped = (int)(Position % ChunkLength);
            long start = Position - skipped;
            if (_piece.Start != start)
            {
                _piece = (start, file.ReadAsync(start, ChunkLength, cancellationToken).GetAwaiter().GetResult());
            }

            // A read error on the host only shortens the answer, and must not be taken for a truncated database.
            if (_piece.Bytes.Length < Math.Min(ChunkLength, Length - start))
            {
                throw new IOException("the host has sent only a part of the file");
            }

            ReadOnlySpan<byte> rest = _piece.Bytes.Span[Math.Min(skipped, _piece.Bytes.Length)..];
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
    }
}
