using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>What a few pages of a database show. A value is null if its pages are damaged or could not be read.</summary>
/// <param name="Minor">The oldest minor version of etcd that can run the data.</param>
/// <param name="Size">The size that counts toward the quota, in bytes. The file is larger, because bbolt allocates space ahead.</param>
internal sealed record DatabaseSummary(DataPosition? Position, StoredMembers? Members, int? Minor, long? Size)
{
    public static DatabaseSummary Unknown { get; } = new(null, null, null, null);
}
