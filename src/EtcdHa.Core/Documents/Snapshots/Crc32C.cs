using System.Buffers.Binary;
using System.Numerics;

namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>CRC-32C (Castagnoli), which etcd uses to hash its data.</summary>
internal struct Crc32C()
{
    private uint _state = uint.MaxValue;

    public readonly uint Value => ~_state;

    /// <param name="seed">The checksum of the preceding data, as in Go's crc32.Update.</param>
    public static uint Of(ReadOnlySpan<byte> data, uint seed = 0)
    {
        var sum = new Crc32C { _state = ~seed };
        sum.Append(data);
        return sum.Value;
    }

    public void Append(ReadOnlySpan<byte> data)
    {
        uint state = _state;
        for (; data.Length >= sizeof(ulong); data = data[sizeof(ulong)..])
        {
            state = BitOperations.Crc32C(state, BinaryPrimitives.ReadUInt64LittleEndian(data));
        }

        foreach (byte one in data)
        {
            state = BitOperations.Crc32C(state, one);
        }

        _state = state;
    }
}
