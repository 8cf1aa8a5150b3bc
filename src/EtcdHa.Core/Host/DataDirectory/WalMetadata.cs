using System.Buffers.Binary;
using System.Numerics;
using Google.Protobuf;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>
/// The IDs at the start of every write-ahead log file. They never change during a member's lifetime. Source: etcd's server/storage/wal
/// (encoder.go and wal.go), walpb.Record, and the fields NodeID and ClusterID of etcdserverpb.Metadata.
/// </summary>
internal readonly record struct WalMetadata(ulong MemberId, ulong ClusterId)
{
    /// <summary>The number of bytes to read. The IDs are in the first two records, which have about 30 bytes each.</summary>
    public const int HeadLength = 256;

    private const int LengthFieldSize = 8;
    private const ulong MetadataType = 1;
    private const ulong CrcType = 4;

    /// <summary>Null if the file is empty, is truncated, fails its checksum, or is not a write-ahead log.</summary>
    public static WalMetadata? Read(ReadOnlySpan<byte> head)
    {
        uint crc = 0;
        while (head.Length >= LengthFieldSize)
        {
            // Each write-ahead log record starts with an 8-byte field. The low 7 bytes hold the record's length. If the sign bit is set,
            // the top byte holds the number of padding bytes.
            ulong field = BinaryPrimitives.ReadUInt64LittleEndian(head);
            ulong length = field & 0x00FF_FFFF_FFFF_FFFF;
            ulong padding = (long)field < 0 ? (field >> 56) & 7 : 0;
            if (length == 0 || length + padding > (ulong)(head.Length - LengthFieldSize))
            {
                return null;
            }

            if (ReadMessage(head.Slice(LengthFieldSize, (int)length)) is not var (type, sum, data))
            {
                return null;
            }

            if (type == MetadataType)
            {
                return Checksum(crc, data) == sum && ReadMessage(data) is ({ } member, { } cluster, [])
                    ? new WalMetadata(member, cluster)
                    : null;
            }

            if (type != CrcType)
            {
                return null;
            }

            crc = (uint)(sum ?? 0);
            head = head[(LengthFieldSize + (int)(length + padding))..];
        }

        return null;
    }

    // CRC-32C (Castagnoli). As in Go's crc32.Update, the seed is the checksum of the preceding data.
    private static uint Checksum(uint seed, byte[] data)
    {
        uint crc = ~seed;
        foreach (byte b in data)
        {
            crc = BitOperations.Crc32C(crc, b);
        }

        return ~crc;
    }

    // Parses a walpb.Record or an etcdserverpb.Metadata. Both have two numeric fields, and Record has a third with bytes. Any other field
    // makes the message invalid.
    private static (ulong? First, ulong? Second, byte[] Data)? ReadMessage(ReadOnlySpan<byte> bytes)
    {
        using var input = new CodedInputStream(bytes.ToArray());
        (ulong? First, ulong? Second, byte[] Data) message = (null, null, []);
        try
        {
            while (input.ReadTag() is uint tag and not 0)
            {
                switch (tag)
                {
                    case 1 << 3: message.First = input.ReadUInt64(); break;
                    case 2 << 3: message.Second = input.ReadUInt64(); break;
                    case (3 << 3) | 2: message.Data = input.ReadBytes().ToByteArray(); break;
                    default: return null;
                }
            }

            return message;
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }
}
