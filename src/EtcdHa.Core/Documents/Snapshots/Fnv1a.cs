namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>The 64-bit FNV-1a hash.</summary>
internal static class Fnv1a
{
    public static ulong Hash(ReadOnlySpan<byte> data)
    {
        ulong hash = 0xcbf29ce484222325;
        foreach (byte one in data)
        {
            hash = (hash ^ one) * 0x100000001b3;
        }

        return hash;
    }
}
