using System.Buffers.Binary;
using System.Text;

namespace EtcdHa.Core.Transport.Ssh.HostKeys;

/// <summary>
/// A sequential reader for the SSH wire format (RFC 4251, 5). Never throws: each method returns false if too few bytes remain.
/// </summary>
internal ref struct SshWireReader(ReadOnlySpan<byte> bytes)
{
    private readonly int _length = bytes.Length;
    private ReadOnlySpan<byte> _rest = bytes;

    public readonly bool AtEnd => _rest.IsEmpty;
    public readonly int Position => _length - _rest.Length;

    public static byte[] EncodeString(ReadOnlySpan<byte> text)
    {
        byte[] wire = new byte[sizeof(uint) + text.Length];
        BinaryPrimitives.WriteUInt32BigEndian(wire, (uint)text.Length);
        text.CopyTo(wire.AsSpan(sizeof(uint)));
        return wire;
    }

    /// <summary>Decodes each byte as one character (Latin-1).</summary>
    public bool TryReadText(out string text)
    {
        bool isRead = TryReadString(out ReadOnlySpan<byte> bytes);
        text = Encoding.Latin1.GetString(bytes);
        return isRead;
    }

    public bool TryReadString(out ReadOnlySpan<byte> value)
    {
        value = default;
        if (!BinaryPrimitives.TryReadUInt32BigEndian(_rest, out uint length) || length > (uint)(_rest.Length - sizeof(uint)))
        {
            return false;
        }

        value = _rest.Slice(sizeof(uint), (int)length);
        _rest = _rest[(sizeof(uint) + (int)length)..];
        return true;
    }

    public bool TryReadUInt32(out uint value)
    {
        bool read = BinaryPrimitives.TryReadUInt32BigEndian(_rest, out value);
        if (read)
        {
            _rest = _rest[sizeof(uint)..];
        }

        return read;
    }

    public bool TryReadUInt64(out ulong value)
    {
        bool read = BinaryPrimitives.TryReadUInt64BigEndian(_rest, out value);
        if (read)
        {
            _rest = _rest[sizeof(ulong)..];
        }

        return read;
    }
}
