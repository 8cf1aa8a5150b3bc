namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>Enumerates the fields of a protobuf message. Unlike the library's parser, it neither copies nor throws.</summary>
internal ref struct ProtobufReader(ReadOnlySpan<byte> message)
{
    private const int WireVarint = 0;
    private const int WireBytes = 2;

    private readonly ReadOnlySpan<byte> _message = message;
    private int _position;

    public int Field { get; private set; }

    /// <summary>The value of an integer, or the declared length of any other field.</summary>
    public long Number { get; private set; }

    /// <summary>Empty for an integer.</summary>
    public ReadOnlySpan<byte> Bytes { get; private set; }

    /// <summary>The position of <see cref="Bytes"/> in the message.</summary>
    public int Start { get; private set; }

    /// <summary>Whether the enumeration has ended before the end of the message.</summary>
    public bool IsMalformed { get; private set; }

    public static bool IsValid(ReadOnlySpan<byte> message) => !Find(message, field: 0).IsMalformed;

    /// <summary>Returns a reader at the first field with this number. If there is none, its number is 0 and it has no bytes.</summary>
    public static ProtobufReader Find(ReadOnlySpan<byte> message, int field)
    {
        ProtobufReader reader = new(message);
        while (reader.Next())
        {
            if (reader.Field == field)
            {
                return reader;
            }
        }

        return new([]) { IsMalformed = reader.IsMalformed };
    }

    /// <summary>After a field that is cut off, returns false, but still has that field's number, length and position.</summary>
    public bool Next()
    {
        if (IsMalformed || _position == _message.Length)
        {
            return false;
        }

        ulong tag = ReadVarint();
        Field = (int)Math.Min(tag >> 3, int.MaxValue);
        Number = (long)ReadVarint();
        Start = _position;
        long length = (tag & 7) switch { WireVarint => 0, WireBytes => Number, _ => -1 };
        IsMalformed |= Field == 0 || length < 0 || length > _message.Length - _position;
        Bytes = IsMalformed ? [] : _message.Slice(_position, (int)length);
        _position += Bytes.Length;
        return !IsMalformed;
    }

    private ulong ReadVarint()
    {
        ulong value = 0;
        for (int shift = 0; shift < 64 && _position < _message.Length; shift += 7)
        {
            byte next = _message[_position++];
            value |= (ulong)(next & 0x7f) << shift;
            if (next < 0x80)
            {
                return value;
            }
        }

        IsMalformed = true;
        return 0;
    }
}
