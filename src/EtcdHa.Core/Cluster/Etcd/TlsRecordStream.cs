namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>
/// Wraps a TLS client's network stream, and detects alerts in the server's records. The TLS library's errors are not enough, because
/// OpenSSL, Schannel and Apple's TLS each report an alert differently.
/// </summary>
internal sealed class TlsRecordStream(Stream inner) : Stream
{
    // One byte for the content type, two for the version and two for the length (RFC 8446, section 5.1).
    private const int HeaderLength = 5;
    private const byte ChangeCipherSpec = 20;
    private const byte AlertRecord = 21;
    private const byte Handshake = 22;
    private const byte ApplicationData = 23;

    // A TLS alert is two bytes: a level and a description. When TLS 1.3 encrypts an alert, it adds one byte for the content type and a
    // 16-byte authentication tag.
    private const int AlertLength = 2;
    private const int EncryptedAlertLength = AlertLength + 1 + 16;

    private readonly byte[] _header = new byte[HeaderLength];
    private int _headerBytes;
    private int _bodyBytesLeft;
    private bool _hasRecord;

    /// <summary>True if the server's first bytes are not a TLS record.</summary>
    public bool IsNotTls { get; private set; }

    /// <summary>The last unencrypted TLS alert that the server sent; null if the server sent none.</summary>
    public TlsAlert? Alert { get; private set; }

    /// <summary>
    /// Whether the server's last record looks like an encrypted alert. A normal close looks the same, so this indicates a failure only if
    /// the TLS library has also thrown.
    /// </summary>
    public bool EndsWithEncryptedAlert { get; private set; }

    public bool HasServerHello { get; private set; }

    /// <summary>Whether the client has replied to the server's first handshake messages. The reply includes its certificate.</summary>
    public bool HasClientAnswered { get; private set; }

    /// <summary>True if the server closed the connection, or the connection broke.</summary>
    public bool IsClosed { get; private set; }

    public override bool CanRead => inner.CanRead;
    public override bool CanWrite => inner.CanWrite;
    public override bool CanSeek => false;
    public override long Length => throw new NotSupportedException();
    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    private int BodyLength => (_header[3] << 8) | _header[4];

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            int count = await inner.ReadAsync(buffer, cancellationToken);

            // SslStream reads into an empty buffer to wait for data. That does not mean that the connection was closed.
            IsClosed |= count == 0 && !buffer.IsEmpty;
            Inspect(buffer.Span[..count]);
            return count;
        }
        catch (IOException)
        {
            IsClosed = true;
            throw;
        }
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        HasClientAnswered |= HasServerHello && buffer.Span is [not AlertRecord, ..];
        try
        {
            await inner.WriteAsync(buffer, cancellationToken);
        }
        catch (IOException)
        {
            IsClosed = true;
            throw;
        }
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken)
        => ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken)
        => WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count)
        => ReadAsync(buffer, offset, count, CancellationToken.None).GetAwaiter().GetResult();

    public override void Write(byte[] buffer, int offset, int count)
        => WriteAsync(buffer, offset, count, CancellationToken.None).GetAwaiter().GetResult();

    public override Task FlushAsync(CancellationToken cancellationToken) => inner.FlushAsync(cancellationToken);

    public override void Flush() => inner.Flush();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            inner.Dispose();
        }

        base.Dispose(disposing);
    }

    private void Inspect(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty && !IsNotTls)
        {
            int used = _headerBytes < HeaderLength ? InspectHeader(bytes[0]) : InspectBody(bytes);
            bytes = bytes[used..];
            if (_headerBytes == HeaderLength && _bodyBytesLeft == 0)
            {
                _headerBytes = 0;
                _hasRecord = true;
            }
        }
    }

    private int InspectHeader(byte value)
    {
        IsNotTls = !_hasRecord && (_headerBytes, value) is (0, < ChangeCipherSpec or > ApplicationData) or (1, not 3);
        _header[_headerBytes++] = value;
        if (_headerBytes == HeaderLength)
        {
            _bodyBytesLeft = BodyLength;
            HasServerHello |= _header[0] == Handshake;
            EndsWithEncryptedAlert = (_header[0], BodyLength) is (AlertRecord, > AlertLength) or (ApplicationData, EncryptedAlertLength);
        }

        return 1;
    }

    private int InspectBody(ReadOnlySpan<byte> bytes)
    {
        int used = Math.Min(bytes.Length, _bodyBytesLeft);
        _bodyBytesLeft -= used;
        if (_bodyBytesLeft == 0 && _header[0] == AlertRecord && BodyLength == AlertLength)
        {
            Alert = (TlsAlert)bytes[used - 1];
        }

        return used;
    }
}
